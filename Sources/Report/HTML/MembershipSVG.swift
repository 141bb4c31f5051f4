import Planning

/// Draws how many voters were healthy during the run, and how many a quorum needed. Positions across are in percent, so
/// the drawing fits any width and its text keeps its size.
struct MembershipSVG {
  private let changes: [RunPage.Change]
  /// The height of one member.
  private let unit: Int
  private let floor: Int
  private let hasVotes: Bool

  /// Nil if nothing changed.
  init?(_ changes: [RunPage.Change]) {
    guard changes.count > 1 else { return nil }
    self.changes = changes
    let most = changes.map { $0.standing.voters.count + $0.standing.learners.count }.max() ?? 0
    unit = min(16, max(2, 160 / max(1, most)))
    floor = 16 + most * unit
    hasVotes = changes.contains { $0.standing.quorum > 0 }
  }

  var text: String {
    let lines = stride(from: floor - unit, to: 16, by: -unit).map { height in
      "<line class=\"grid\" x1=\"0\" x2=\"100%\" y1=\"\(height)\" y2=\"\(height)\"/>\n"
    }
    return
      "<svg class=\"members\" width=\"100%\" height=\"\(floor)\" role=\"img\" aria-label=\"\(description)\">\n"
      + changes.indices.map(blocks).joined() + lines.joined() + changes.indices.map(quorum).joined() + numbers
      + "</svg>\n<p class=\"soft key\">\(key)</p>\n"
  }

  /// In tenths of a percent. The state at the end has some room, too.
  private func start(_ index: Int) -> Int {
    index < changes.count ? changes[index].place * 92 / 100 : 1000
  }

  private func percent(_ tenths: Int) -> String { "\(tenths / 10).\(tenths % 10)%" }

  private func blocks(_ index: Int) -> String {
    let (standing, from, to) = (changes[index].standing, start(index), start(index + 1))
    var height = 0
    func block(_ count: Int, _ style: String) -> String {
      guard count > 0, to > from else { return "" }
      height += count
      return "<rect class=\"\(style)\" x=\"\(percent(from))\" y=\"\(floor - height * unit)\""
        + " width=\"\(percent(to - from))\" height=\"\(count * unit)\"/>\n"
    }
    return block(standing.healthy, standing.tolerates < 0 ? "failed" : "ok")
      + block(standing.voters.count - standing.healthy, "open") + block(standing.learners.count, "learner")
  }

  private func quorum(_ index: Int) -> String {
    let (from, to, height) = (start(index), start(index + 1), floor - changes[index].standing.quorum * unit)
    guard hasVotes, to > from else { return "" }
    let line = " x1=\"\(percent(from))\" x2=\"\(percent(to))\" y1=\"\(height)\" y2=\"\(height)\"/>"
    // On the colour of the page, it can be seen across every colour.
    return "<line class=\"band\"\(line)<line class=\"quorum\"\(line)\n"
  }

  /// Each change has the number of its row in the table. Changes that are close together share a label.
  private var numbers: String {
    var groups: [ClosedRange<Int>] = []
    for index in changes.indices {
      if let last = groups.last, start(index) - start(last.lowerBound) < 60 {
        groups[groups.count - 1] = last.lowerBound...index
      } else {
        groups.append(index...index)
      }
    }
    return groups.map { group in
      let label =
        group.count == 1 ? "\(group.lowerBound + 1)" : "\(group.lowerBound + 1)–\(group.upperBound + 1)"
      let place = percent(start(group.lowerBound))
      return "<line class=\"edge\" x1=\"\(place)\" x2=\"\(place)\" y1=\"0\" y2=\"\(floor)\"/>"
        + "<text class=\"kind\" x=\"\(place)\" dx=\"4\" y=\"11\">\(label)</text>\n"
    }.joined()
  }

  private var key: String {
    let member = hasVotes ? "voter" : "member"
    var parts = ["<i class=\"ok\"></i>healthy \(member)"]
    if changes.contains(where: { $0.standing.tolerates < 0 }) {
      parts.append("<i class=\"failed\"></i>healthy, but without a quorum")
    }
    if changes.contains(where: { $0.standing.healthy < $0.standing.voters.count }) {
      parts.append("<i class=\"open\"></i>\(member) that is down")
    }
    if changes.contains(where: { !$0.standing.learners.isEmpty }) {
      parts.append("<i class=\"learner\"></i>learner")
    }
    if hasVotes { parts.append("<i class=\"quorum\"></i>quorum") }
    return parts.joined(separator: " ")
  }

  /// For a screen reader. The table says the rest.
  private var description: String {
    let member = hasVotes ? "voters" : "members"
    func state(_ standing: TimelineEntry) -> String {
      "\(standing.healthy) of \(standing.voters.count)"
        + (hasVotes ? " with a quorum of \(standing.quorum)" : "")
    }
    let least = changes.map(\.standing.healthy).min() ?? 0
    return "Healthy \(member) during the run: \(state(changes[0].standing)) at first, "
      + "\(state(changes[changes.count - 1].standing)) at the end, and never fewer than \(least)."
      + " The table below has each change."
  }
}

extension TimelineEntry {
  fileprivate var healthy: Int { quorum + tolerates }
}
