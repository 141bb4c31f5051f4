import Model
package import Platform

/// Runs as a table, one line each. What matters most comes first, because a narrow terminal cuts the end.
package struct RunsTable {
  let heading: [String]
  let rows: [[String]]
  private let width: Int?

  /// `width`: of the terminal; nil if the output goes to a file or a program, which gets no heading either.
  package init(heading: [String], rows: [[String]], width: Int?) {
    (self.heading, self.rows, self.width) = (heading, rows.map { $0.map(visible) }, width)
  }

  package init(_ runs: [RunRow], at now: Timestamp, width: Int?) {
    self.init(
      heading: ["run", "state", "cluster", "runbook", "started", "took", "by"],
      rows: runs.map { Self.row($0, now) },
      width: width)
  }

  private static func row(_ run: RunRow, _ now: Timestamp) -> [String] {
    [
      run.run.rawValue, run.state + (run.undoCount > 0 ? ", \(run.undoCount) to undo" : ""),
      run.cluster?.rawValue ?? "-", run.runbook.rawValue,
      run.started.map { "\(age(seconds(from: $0, to: now))) ago" } ?? "-",
      run.seconds.map(roughly) ?? "-", run.operatorName,
    ]
  }

  /// In one unit, such as `3 min`.
  private static func age(_ seconds: Double) -> String {
    let units = [(86_400.0, "d"), (3600, "h"), (60, "min")]
    let unit = units.first { seconds >= $0.0 } ?? (1, "s")
    return "\(Int(max(0, seconds) / unit.0)) \(unit.1)"
  }

  package var text: String {
    let rows = (width == nil ? [] : [heading.map { $0.uppercased() }]) + rows
    let widths = (rows.first ?? []).indices.map { column in rows.map { columns(of: $0[column]) }.max() ?? 0 }
    return rows.map { row in
      let line = zip(row.dropLast(), widths).map { $0.padding(to: $1) } + row.suffix(1)
      let text = line.joined(separator: "  ")
      return width.map { cut(text, to: $0) } ?? text
    }.joined(separator: "\n")
  }
}

package func seconds(from start: Timestamp, to end: Timestamp) -> Double {
  Double(end.millisecondsSince1970 - start.millisecondsSince1970) / 1000
}
