import Model
import Platform

/// Runs as metrics, for the textfile collector of Prometheus' node exporter.
package struct RunMetrics {
  private var lines: [String] = []

  /// `runs`: oldest first.
  package init(_ runs: [RunRow]) {
    let groups = Dictionary(grouping: runs) { run in
      Self.label("cluster", run.cluster?.rawValue ?? "") + "," + Self.label("runbook", run.runbook.rawValue)
    }.sorted { $0.key < $1.key }
    let states = groups.flatMap { labels, runs in
      Dictionary(grouping: runs) { Self.label("state", Self.state(of: $0)) }
        .map { ("\(labels),\($0.key)", Double($0.value.count)) }.sorted { $0.0 < $1.0 }
    }
    add("belay_runs", "Runs that this machine has recorded.", states)
    add(
      "belay_runs_unfinished", "Runs with pending acts or undos.",
      groups.map { ($0.key, Double($0.value.count { $0.hasPendingWork })) })
    add(
      "belay_last_run_timestamp_seconds", "When the last run began.",
      groups.compactMap { labels, runs in
        runs.last?.started.map { (labels, Double($0.millisecondsSince1970) / 1000) }
      })
    add(
      "belay_last_run_duration_seconds", "How long the last run took.",
      groups.compactMap { labels, runs in runs.last?.seconds.map { (labels, $0) } })
  }

  package var text: String { lines.joined(separator: "\n") }

  private mutating func add(_ name: String, _ help: String, _ samples: [(labels: String, value: Double)]) {
    lines += ["# HELP \(name) \(help)", "# TYPE \(name) gauge"]
    lines += samples.map { "\(name){\($0.labels)} \($0.value)" }
  }

  /// Only a few states, because each becomes a time series.
  private static func state(of run: RunRow) -> String { run.hasEnded ? run.state : "not ended" }

  private static func label(_ name: String, _ value: String) -> String {
    let value = value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n")
    return "\(name)=\"\(value)\""
  }
}
