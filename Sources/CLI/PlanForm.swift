import Execution
import Journal
import Model
import Planning
import Platform
import Report

/// The output format of a plan.
enum PlanForm: String {
  case text, markdown, html, json

  static let flags: [Flag] = [.json, .markdown, .html]

  init(_ arguments: Arguments) throws {
    let given = PlanForm.flags.filter(arguments.has)
    guard given.count < 2 else {
      throw UsageError("give one of \(given.map { "--\($0.name)" }.joined(separator: " and ")), not both")
    }
    self = given.first.flatMap { PlanForm(rawValue: $0.name) } ?? .text
  }
}

extension Flag {
  static let markdown = Flag(name: "markdown", help: "as Markdown, for a pull request or a ticket")
  static let html = Flag(name: "html", help: "as one HTML file that needs nothing else")
}

extension Plan {
  func page(digest: String) -> PlanPage {
    PlanPage(self, PlanReview(self, digest: digest, past: RunStore().durations(of: self)))
  }

  /// `isVerbose`: with every command, undo and file; otherwise as text on one screen.
  func shown(_ form: PlanForm, digest: String, paint: Paint, isVerbose: Bool = true) throws -> String {
    let page = page(digest: digest)
    switch form {
    case .text:
      let text = PlanText(page, paint: paint)
      return isVerbose ? text.text : text.brief
    case .markdown: return PlanMarkdown(page).text
    case .html: return PlanHTML(page).text
    case .json: return try page.review.json(of: self)
    }
  }
}

extension RunStore {
  /// How long the plan's steps took in earlier runs of its runbook. Skips journals that cannot be read.
  func durations(of plan: Plan) -> [[StepID: Double]] {
    let (runLimit, journalLimit, sizeLimit) = (20, 40, 8 << 20)
    var found: [[StepID: Double]] = []
    for run in Self.local.runs().suffix(journalLimit).reversed() where found.count < runLimit {
      let path = Self.local.journal(of: run)
      guard let size = try? fileSize(path), size <= sizeLimit, let replay = try? replay(path),
        replay.start.plan.runbook == plan.runbook
      else { continue }
      let durations = replay.stepDurations
      if !durations.isEmpty { found.append(durations) }
    }
    return found
  }
}
