package import Model

/// An act on one node, with its values filled in.
package protocol PlannedAct: Sendable {
  /// The files and services that belay inspects to plan the act.
  var probes: [Probe] { get }
  /// Their state after the act. Later acts on this node are planned on it.
  var stateAfter: [Probe: ProbeResult] { get }

  /// True if the act is allowed only on nodes outside the cluster.
  var isRefusedOnMembers: Bool { get }
  func prepare(in site: ActSite) throws -> PreparedCommand

  /// Whether the act may start or stop this unit.
  func starts(_ unit: String) -> Bool
  func stops(_ unit: String) -> Bool

  /// It must work even if the act ended halfway.
  func prepareUndo(in site: ActSite) throws -> PreparedCommand
  /// The unit that the undo stops, because the act has started it.
  var unitStoppedByUndo: String? { get }
  /// Whether the undo starts a unit, because the act has stopped it.
  var undoStartsAUnit: Bool { get }
  /// The command that deletes the act's backup after a successful run or a complete rollback; nil if the node keeps it.
  func cleanUpCommand(in site: ActSite) -> String?
  /// Why the act cannot be undone without that backup; nil if it can.
  var reasonToNeedBackup: String? { get }
  /// The file that belay inspects before it undoes the act of an ended run.
  var probeBeforeUndo: Probe? { get }
  /// Why that undo would overwrite a later change; nil if it would not.
  func changeSinceTheRun(_ now: ProbeResult) -> String?

  var display: String { get }
  var undoDisplay: String { get }
  /// How many bytes the act sends, if its progress is worth showing.
  var transferSize: Int? { get }
  /// Nil if belay has not inspected the node.
  var before: StateBefore? { get }
  /// A side effect for the warnings of the plan.
  var warning: String? { get }
  /// Why a saved plan is stale, if this act is the reason.
  func difference(to fresh: Self, in step: StepID) -> String?
}

extension PlannedAct {
  package var probes: [Probe] { [] }
  package var stateAfter: [Probe: ProbeResult] { [:] }
  package var isRefusedOnMembers: Bool { false }
  package func cleanUpCommand(in site: ActSite) -> String? { nil }
  package func starts(_ unit: String) -> Bool { false }
  package func stops(_ unit: String) -> Bool { false }
  package var unitStoppedByUndo: String? { nil }
  package var undoStartsAUnit: Bool { false }
  package var reasonToNeedBackup: String? { nil }
  package var probeBeforeUndo: Probe? { nil }
  package func changeSinceTheRun(_ now: ProbeResult) -> String? { nil }
  package var transferSize: Int? { nil }
  package var before: StateBefore? { nil }
  package var warning: String? { nil }

  package func difference(toAny fresh: (any PlannedAct)?, in step: StepID) -> String? {
    (fresh as? Self).flatMap { difference(to: $0, in: step) }
  }
}

/// The state that an act will find on its node, in words.
package struct StateBefore {
  package var text: String
  package var isNothingToDo = false
  /// Whether an earlier act of the plan causes this state.
  package var isForecast = false
}

/// The command that an act or an undo sends to its node.
package struct PreparedCommand: Sendable {
  /// The text for the journal and the terminal.
  package var display: String
  package var command: String
  package var stdin: [UInt8] = []
}

/// The run, as an act on one node sees it.
package struct ActSite: Sendable {
  /// The node may have deleted its backup since the run ended, and others may have changed the node. So an undo checks first.
  package struct EndedRun: Sendable {
    /// The act is known to have succeeded.
    var wasDone: Bool
    /// The run succeeded, and its nodes then deleted their backups.
    var areBackupsDeleted: Bool

    package init(wasDone: Bool, areBackupsDeleted: Bool) {
      (self.wasDone, self.areBackupsDeleted) = (wasDone, areBackupsDeleted)
    }
  }

  var run: RunID
  var task: String
  var secrets: [String: Secret]
  package var values: (any LateValues)?
  /// Reads a file on the controller.
  package var readFile: (@Sendable (String) throws -> [UInt8])?
  /// Nil until the run has ended.
  package var ended: EndedRun?

  package init(run: RunID, task: String, secrets: [String: Secret] = [:]) {
    (self.run, self.task, self.secrets) = (run, task, secrets)
  }
}

package struct MissingValue: Error, CustomStringConvertible {
  package var description: String

  package init(description: String) { self.description = description }
}
