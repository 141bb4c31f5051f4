package import Execution
package import Model
import Planning
package import Platform

/// One run in a list. The store of a team keeps it with the run, so a list needs no journals.
package struct RunRow: Hashable, Sendable {
  package var run: RunID
  package var state: String
  package var cluster: ClusterName?
  package var runbook: RunbookName
  package var started: Timestamp?
  package var seconds: Double?
  package var operatorName: String
  package var hasEnded: Bool
  /// Whether the run left something to do.
  package var hasPendingWork: Bool
  /// How many undos are pending.
  package var undoCount: Int

  package init(_ replay: RunLog.Replay) {
    let machine = replay.machine
    run = replay.start.run
    state = machine.stateText
    cluster = machine.plan.cluster
    runbook = machine.plan.runbook
    started = replay.events.first?.time
    seconds = replay.seconds
    operatorName = replay.start.operatorName
    hasEnded = machine.exitCode != nil
    hasPendingWork = machine.hasPendingWork
    undoCount = hasPendingWork ? machine.pendingWork.count { $0.kind == .undo || $0.kind == .unknown } : 0
  }

  /// Nil if the text does not come from `json`, or from a belay that writes other rows.
  package init?(_ run: RunID, json: String) {
    guard let row = try? JSONReader.parse(json), row["row"]?.intValue == Self.version,
      let state = row["state"]?.stringValue, let runbook = row["runbook"]?.stringValue,
      let by = row["by"]?.stringValue, let undoCount = row["undos"]?.intValue
    else { return nil }
    self.run = run
    self.state = state
    cluster = row["cluster"]?.stringValue.map { ClusterName($0) }
    self.runbook = RunbookName(runbook)
    started = row["started"]?.stringValue.flatMap { Timestamp($0) }
    seconds = row["milliseconds"]?.intValue.map { Double($0) / 1000 }
    operatorName = by
    hasEnded = row["ended"] == true
    hasPendingWork = row["owing"] == true
    self.undoCount = undoCount
  }

  private static let version = 2

  package var json: String {
    jsonLine([
      "row": Self.version, "state": state, "cluster": cluster, "runbook": runbook,
      "started": started?.description, "milliseconds": seconds.map { ($0 * 1000).rounded() },
      "by": operatorName, "ended": hasEnded, "owing": hasPendingWork, "undos": undoCount,
    ])
  }
}

/// Chooses runs by their rows.
package struct RunFilter: Sendable {
  package var cluster: String?
  /// The beginning of the state.
  package var state: String?
  package var hasPendingWork: Bool

  package init(cluster: String? = nil, state: String? = nil, hasPendingWork: Bool = false) {
    (self.cluster, self.state, self.hasPendingWork) = (cluster, state?.lowercased(), hasPendingWork)
  }

  package func matches(_ row: RunRow) -> Bool {
    (cluster == nil || row.cluster?.rawValue == cluster) && row.state.hasPrefix(state ?? "")
      && (row.hasPendingWork || !hasPendingWork)
  }

  /// The same for a store: texts that are in `json` exactly if the row matches.
  package var marks: [String] {
    [
      cluster.map { "\"cluster\":\(Value.string($0).json())" },
      state.map { "\"state\":\(Value.string($0).json().dropLast())" },
      hasPendingWork ? "\"owing\":true" : nil,
    ].compactMap(\.self)
  }
}
