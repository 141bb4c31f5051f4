@testable import Planning
import Execution
import Journal
import Model
import Platform
import TestSupport
import Testing

@testable import Report

/// The pages of recorded runs.
@Suite struct RunPageTests {
  private static let names = ["cluster", "leader", "owed", "resumed"]

  private func replay(_ name: String) throws -> RunLog.Replay {
    let path = Path.normalized("../../JournalTests/Fixtures/v1/\(name).jsonl", from: #filePath)
    return try RunLog.replay(try JournalReader.read(path).records)
  }

  private func page(_ name: String) throws -> RunPage {
    RunPage(try replay(name), journal: [("journal", "sound"), ("found", "<b>nothing</b>")])
  }

  @Test func aRolledBackRunSaysWhatFailedAndWhatWasUndone() throws {
    let page = try page("cluster")
    #expect(page.state == "rolled back" && page.tone == .warning && page.undone == ["halt"])
    #expect(page.steps.map(\.outcome) == ["undone", "failed"])
    #expect(page.steps[0].facts.map(\.label) == ["guard"] && page.next == nil && page.left.isEmpty)
    #expect(page.timeline.rows.map(\.step.rawValue) == ["halt", "check"])
    #expect(page.timeline.rows[0].bars.map(\.style) == ["ok", "undone"])
    for row in page.timeline.rows {
      for bar in row.bars { #expect(0 <= bar.from && bar.from < bar.to && bar.to <= 1000) }
    }
    #expect(page.membership.first?.after == "before the run")
  }

  @Test func whatIsLeftToDoComesWithItsCommand() throws {
    let page = try page("owed")
    #expect(page.tone == .error && page.next?.hasPrefix("belay rollback ") == true)
    #expect(page.left.map(\.command) == ["exit 3"])
    #expect(page.steps.first { $0.step.id.rawValue == "odd" }?.outcome == "done, still to undo")
  }

  /// The time between two processes of belay does not count as run time.
  @Test func aResumedRunLeavesItsPausesOut() throws {
    let page = try page("resumed")
    #expect(page.timeline.breaks.count == 2 && page.timeline.took.contains("3 times begun"))
    #expect(page.steps.last?.outcome == "skipped")
    #expect(page.approvals.contains { $0.label == "sure" && $0.text.hasPrefix("approved by ") })
  }

  @Test(arguments: names) func foreignTextIsNeitherMarkupNorControl(name: String) throws {
    let page = try page(name)
    let html = RunHTML(page).text
    #expect(
      html.hasPrefix("<!DOCTYPE html>") && html.contains("&lt;b&gt;nothing") && !html.contains("<b>nothing"))
    let markdown = RunMarkdown(page).text
    #expect(markdown.hasPrefix("## Run: ") && !markdown.contains("<b>nothing"))
    for text in [html, markdown] { #expect(!text.contains("\u{1B}") && !text.contains("\u{202E}")) }
  }

  /// A node joins, another one fails, and then a third.
  private static let changes = [
    (0, 3, 0, 1), (250, 3, 1, 1), (500, 4, 0, 1), (520, 4, 0, 0), (800, 4, 0, -1),
  ]
  .map { place, voters, learners, tolerates in
    RunPage.Change(
      time: "10:00:00", place: place, after: "join",
      standing: TimelineEntry(
        step: nil, voters: (0..<voters).map { "n\($0)" }, learners: (0..<learners).map { "l\($0)" },
        quorum: voters / 2 + 1, tolerates: tolerates))
  }

  @Test func membershipIsAPictureThatAlsoSaysWhatItShows() throws {
    let picture = try #require(MembershipSVG(Self.changes)).text
    #expect(
      picture.contains(
        "aria-label=\"Healthy voters during the run: 3 of 3 with a quorum of 2 at first, "
          + "2 of 4 with a quorum of 3 at the end, and never fewer than 2."), "\(picture)")
    // Four voters are 64 high, and two of them are not enough for a quorum.
    #expect(picture.contains("<rect class=\"failed\" x=\"73.6%\" y=\"48\" width=\"26.4%\" height=\"32\"/>"))
    #expect(picture.contains("<rect class=\"learner\" x=\"23.0%\" y=\"16\" width=\"23.0%\" height=\"16\"/>"))
    #expect(picture.contains(">3–4</text>") && picture.contains(">5</text>"), "\(picture)")
    #expect(MembershipSVG(Array(Self.changes.prefix(1))) == nil, "nothing changed")
    var page = try page("owed")
    page.membership = Self.changes
    #expect(RunHTML(page).text.contains("<td>5. 10:00:00 <code>join</code></td>"))
  }

  /// Wide and narrow, light and dark.
  @Test func fitsAPhoneAndADesk() async throws {
    let browser = try HeadlessBrowser()
    let scratch = ScratchDirectory()
    var page = try page("owed")
    page.membership = Self.changes
    let path = try scratch.write(RunHTML(page).text, to: "run.html")
    for (width, isDark) in [(400, false), (400, true), (768, true), (1400, false)] {
      let look = try browser.look(at: path, width: width, isDark: isDark)
      #expect(look.scrollWidth == width && look.height > 500, "\(width): \(look.scrollWidth)")
      #expect(look.requests == [] && look.complaints == [] && look.barriers == [], "\(look.barriers)")
    }
  }

  @Test func runsAreMetricsThatPrometheusAccepts() async throws {
    let text = RunMetrics(try Self.names.map { RunRow(try replay($0)) }).text
    let labels = #"cluster="c",runbook="mini/test""#
    #expect(text.contains("belay_runs{\(labels),state=\"done\"} 1.0"), "\(text)")
    #expect(text.contains("belay_runs{\(labels),state=\"rolled back\"} 1.0"), "\(text)")
    #expect(text.contains("belay_last_run_duration_seconds{\(labels)} 0."), "\(text)")
    let check = Subprocess("promtool", ["check", "metrics"], stdin: Array("\(text)\n".utf8))
    let result = try await check.run()
    #expect(result.isSuccess, "\(result.stderr.text)\n\(text)")
  }

  /// Three processes worked on this run. Each sends its own part of the trace.
  @Test func aResumedRunIsOneTrace() throws {
    let run = try replay("resumed")
    let starts = run.events.indices.filter { if case .resumed = run.events[$0].event { true } else { false } }
    let parts = try ([0] + starts).map { earlier in
      let json = try #require(RunTrace(run, after: earlier, service: "belay").json)
      let all = try JSONReader.parse(Array(json.utf8))["resourceSpans"]?.arrayValue?.first
      return try #require(all?["scopeSpans"]?.arrayValue?.first?["spans"]?.arrayValue)
    }
    #expect(Set(parts.joined().map { $0["traceId"]?.stringValue }).count == 1)
    #expect(parts.map { $0[0]["spanId"]?.stringValue?.count } == [16, 16, 16])
    #expect(parts[0][0]["parentSpanId"] == nil && parts[1][0]["parentSpanId"] == parts[0][0]["spanId"])
    #expect(parts[0].count > parts[2].count, "the first acts belong to the first part")
    #expect(
      parts.allSatisfy { part in part.dropFirst().allSatisfy { $0["parentSpanId"] == part[0]["spanId"] } })
    #expect(RunTrace(run, after: run.events.count, service: "belay").json == nil)
  }

  @Test func runsAreATableWithTheStateFirst() throws {
    let runs = try Self.names.map(replay)
    let now = Timestamp(
      millisecondsSince1970: (runs[0].events.last?.time.millisecondsSince1970 ?? 0) + 7_300_000)
    let rows = runs.map { RunRow($0) }
    let table = RunsTable(rows, at: now, width: 200).text.split(separator: "\n")
    #expect(table[0].hasPrefix("RUN ") && table[1].hasPrefix("run-1 "), "\(table)")
    #expect(table[1].contains("rolled back ") && table[1].contains(" mini/test  2 h ago"), "\(table)")
    #expect(table[3].contains("not rolled back, 1 to undo"))
    #expect(RunsTable(rows, at: now, width: 60).text.split(separator: "\n").allSatisfy { $0.count <= 60 })
    #expect(RunsTable(rows, at: now, width: nil).text.hasPrefix("run-1 "), "a program gets no heading")
    // The store of a team keeps rows as JSON.
    for row in rows { #expect(RunRow(row.run, json: row.json) == row) }
  }
}
