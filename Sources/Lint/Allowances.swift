import Model
import YAML

/// `# belay: allow RULE because REASON`: the author accepts a lint warning. The comment applies to the step, question
/// or node that it is in or directly above.
struct Allowances {
  private struct Allowance {
    var rule: String
    var location: SourceLocation
    var span: Int
    var isUsed = false
  }

  private var allowances: [Allowance] = []
  /// The first lines of the steps, questions and nodes, ascending.
  private let starts: [Int]
  private(set) var problems: [Diagnostic] = []

  /// `starts`: the first lines of the steps. `shellComments`: comments inside commands, which YAML treats as text.
  init(in file: SourceFile, starts: [Int], shellComments: [(text: String, location: SourceLocation)]) {
    self.starts = starts.sorted()
    guard file.text.contains(Self.marker) else { return }
    let written = (file.path.hasSuffix(".sh") ? [] : yamlComments(in: file)) + shellComments
    for comment in written where comment.text.contains(Self.marker) {
      read(comment.text, comment.location, file)
    }
  }

  private static let marker = "belay: allow"

  private mutating func read(_ text: String, _ place: SourceLocation, _ file: SourceFile) {
    let body = text.drop { $0 == "#" || $0 == " " }
    guard body.hasPrefix(Self.marker) else { return }
    let rest = body.dropFirst(Self.marker.count)
    let parts = rest.split(separator: " because ", maxSplits: 1, omittingEmptySubsequences: false)
    let reason = parts.count > 1 ? parts[1].drop { $0 == " " } : ""
    let rules = parts[0].split { $0 == " " || $0 == "," }.map(String.init).filter { $0 != "because" }
    var location = place
    location.length = text.unicodeScalars.count
    guard !rules.isEmpty else {
      return complain("this comment allows nothing: it names no rule", at: location)
    }
    guard !reason.isEmpty else {
      return complain("this comment does not say why \(rules[0]) is allowed here", at: location)
    }
    for rule in rules {
      guard LintRule.all.contains(where: { $0.id == rule }) else {
        let help = didYouMean(rule, among: LintRule.all.map(\.id)) ?? "`belay explain` lists them"
        complain("there is no rule \(quoted(rule))", at: location, help: help)
        continue
      }
      allowances.append(.init(rule: rule, location: location, span: span(ofComment: place.line, in: file)))
    }
  }

  private mutating func complain(_ message: String, at location: SourceLocation, help: String? = nil) {
    let form = "write `# belay: allow RULE because …`, with the reason that you would give a colleague"
    problems.append(Diagnostic(.error, "bad-allow", message, at: location, help: help ?? form))
  }

  /// A comment on its own line belongs to the step below.
  private func span(ofComment line: Int, in file: SourceFile) -> Int {
    var next = line
    while let text = file.line(next), text.drop(while: { $0 == " " }).first == "#" { next += 1 }
    return span(of: starts.contains(next) ? next : line)
  }

  /// The index of the step that contains a line; -1 before the first.
  private func span(of line: Int) -> Int { starts.firstIndex(after: line) - 1 }

  /// Whether the author accepts this warning.
  mutating func allow(_ diagnostic: Diagnostic) -> Bool {
    guard !allowances.isEmpty, let line = diagnostic.location?.line else { return false }
    let span = span(of: line)
    var isAllowed = false
    for index in allowances.indices
    where allowances[index].rule == diagnostic.code && allowances[index].span == span {
      allowances[index].isUsed = true
      isAllowed = true
    }
    return isAllowed
  }

  /// Comments that match no warning, because the code has changed or they are in the wrong place.
  var unused: [Diagnostic] {
    allowances.filter { !$0.isUsed }.map { allowance in
      Diagnostic(
        .warning, "unused-allow", "nothing here breaks the rule \(allowance.rule)", at: allowance.location,
        help: "remove the comment, or put it directly above the step it is meant for")
    }
  }
}
