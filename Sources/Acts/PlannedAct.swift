package import Model

/// An act on one node, with its values filled in. Its commands run under a receipt.
package protocol PlannedAct: Sendable {
  /// What belay looks at to plan the act.
  var probes: [Probe] { get }
  /// What later acts on this node will find.
  var leaves: [Probe: ProbeResult] { get }

  var isRefusedOnMembers: Bool { get }
  func order(in site: ActSite) throws -> NodeOrder

  /// It must work even if the act ended halfway.
  func undo(in site: ActSite) throws -> NodeOrder
  /// Deletes the act's backup after a successful run or a complete rollback; nil if the node keeps it.
  func forgetCommand(in site: ActSite) -> String?
  /// Why the act cannot be undone without that backup; nil if it can.
  var lossAfterwards: String? { get }

  var display: String { get }
  var undoDisplay: String { get }
  /// Nil if belay has not looked.
  var before: StateBefore? { get }
  /// Why a saved plan is stale, if this act is the reason.
  func change(to fresh: Self, in step: StepID) -> String?
}

extension PlannedAct {
  package var probes: [Probe] { [] }
  package var leaves: [Probe: ProbeResult] { [:] }
  package var isRefusedOnMembers: Bool { false }
  package func forgetCommand(in site: ActSite) -> String? { nil }
  package var lossAfterwards: String? { nil }
  package var before: StateBefore? { nil }

  package func change(toAny fresh: (any PlannedAct)?, in step: StepID) -> String? {
    (fresh as? Self).flatMap { change(to: $0, in: step) }
  }
}

/// What an act will find on its node, in words.
package struct StateBefore {
  package var text: String
  package var isNothingToDo = false
  /// Whether an earlier act of the plan causes this state.
  package var isForecast = false
}

/// What an act or an undo sends to its node.
package struct NodeOrder: Sendable {
  /// The text for the journal and the terminal.
  package var display: String
  package var command: String
  package var stdin: [UInt8] = []
}

/// The run, as an act on one node sees it.
package struct ActSite: Sendable {
  /// The node may have deleted its backup since, and others may have changed the node. So an undo checks first.
  package struct EndedRun: Sendable {
    /// The act is known to have succeeded.
    var wasDone: Bool
    /// The run succeeded, and its nodes then deleted their backups.
    var isForgotten: Bool

    package init(wasDone: Bool, isForgotten: Bool) {
      (self.wasDone, self.isForgotten) = (wasDone, isForgotten)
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
