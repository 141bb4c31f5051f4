import Expressions
import Model

/// Checks the syntax and the names of queries, commands and texts.
struct ExpressionChecker {
  let report: (Diagnostic) -> Void
  /// The problem with a path such as `node.address`, without its position; nil if the path is valid.
  let judge: ([String], Spelling) -> Diagnostic?

  /// Computing a position takes linear time, so limit the number of problems in one text.
  private static let problemLimit = 100

  func checkQuery(_ text: ScalarText?) {
    guard let text else { return }
    do throws(QueryError) {
      let query = try Query.compile(text.text)
      // Only a warning: the files of an earlier run must still load for its rollback.
      for range in query.comparedDefaults.prefix(Self.problemLimit) {
        report(
          Diagnostic(
            .warning, "compared-default", "this compares only the default, not the value before `//`",
            at: text.location(atByte: range.lowerBound, length: range.count),
            help: "add brackets: `(a // b) == c`"))
      }
      for use in query.variables {
        guard let problem = judge([use.name] + use.path, .variable) else { continue }
        report(problem.at(text.location(atByte: use.offset, length: use.length)))
      }
    } catch {
      let place = text.location(atByte: error.offset, length: error.length)
      report(Diagnostic(.error, "bad-query", error.message, at: place, help: error.help))
    }
  }

  func checkCommand(_ text: ScalarText?) {
    guard let text else { return }
    let (template, problems) = ShellTemplate.parse(text.text)
    let uses = template.parts.compactMap { part -> ReferenceUse? in
      guard case .reference(let use) = part else { return nil }
      return (use.reference, use.offset, use.length)
    }
    check(uses, problems, in: text)
  }

  func checkText(_ text: ScalarText?) {
    guard let text else { return }
    let (template, problems) = TextTemplate.parse(text.text)
    check(uses(in: template), problems, in: text)
  }

  private func check(_ uses: [ReferenceUse], _ problems: [TemplateProblem], in text: ScalarText) {
    for problem in problems.prefix(Self.problemLimit) {
      let place = text.location(atByte: problem.offset, length: problem.length)
      report(Diagnostic(.error, "bad-reference", problem.message, at: place, help: problem.help))
    }
    var reported = 0
    for use in uses where reported < Self.problemLimit {
      guard let problem = judge(use.reference.path, .reference) else { continue }
      report(problem.at(text.location(atByte: use.offset, length: use.length)))
      reported += 1
    }
  }
}

typealias ReferenceUse = (reference: Reference, offset: Int, length: Int)

private func uses(in template: TextTemplate) -> [ReferenceUse] {
  template.parts.compactMap { part in
    guard case .reference(let reference, let offset, let length) = part else { return nil }
    return (reference, offset, length)
  }
}

extension ScalarText {
  var referenceUses: [ReferenceUse] { uses(in: TextTemplate.parse(text).template) }
}

enum Spelling {
  case reference, variable

  func write(_ name: String) -> String { self == .reference ? "${\(name)}" : "$\(name)" }
}

/// The problem with an unknown name such as `${nod}` or `$nod`; `names` are the valid ones.
func unknownName(_ root: String, _ spelling: Spelling, among names: [String]) -> Diagnostic {
  let near = didYouMean(root, among: names, write: spelling.write)
  return Diagnostic(
    .error, spelling == .reference ? "unknown-name" : "unknown-variable",
    "there is no \(spelling.write(root)) here",
    help: near ?? "known here: \(names.map(spelling.write).joined(separator: ", "))")
}

/// `isSure`: the inventory is loaded, so the field cannot be one of its variables.
func unknownField(_ field: String?, of system: SystemName, among known: [String], isSure: Bool) -> Diagnostic?
{
  guard let field, !known.contains(field) else { return nil }
  return Diagnostic(
    isSure ? .error : .warning, "unknown-field",
    "a node of \(system) has no \(quoted(field))\(isSure ? "" : ", unless the inventory gives it one")",
    help: didYouMean(field, among: known)
      ?? "a node has \(known.joined(separator: ", ")); the system's \"node:\" and the inventory's \"vars:\" add to it"
  )
}

/// A step with outputs also has `nodes`.
func unknownOutput(_ name: String?, of step: String, among known: [String], help: String? = nil)
  -> Diagnostic?
{
  guard let name, !known.contains(name), name != "nodes" || known.isEmpty else { return nil }
  return Diagnostic(
    .error, "unknown-output", "the step \(step) has no output \(quoted(name))",
    help: didYouMean(name, among: known) ?? help)
}
