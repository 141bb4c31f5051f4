import Model
import Report

extension Flag {
  static let confirm = Flag(
    name: "confirm", value: "PHRASE", isRepeatable: true,
    help: "the phrase that confirms an act which deletes data; --yes does not confirm it")
}

extension Session {
  /// Returns the confirmation phrases after the operator has given each of them, at the terminal or with `--confirm`.
  /// `danger` says what may happen, as the end of a sentence.
  func confirmDanger(
    _ phrases: [String], _ arguments: Arguments, danger: String = "this run deletes data"
  ) throws -> [String] {
    let given = arguments.values(.confirm)
    if let odd = given.first(where: { !phrases.contains($0) }) {
      let near = suggestion(for: odd, among: phrases) ?? phrases.first
      throw Stop(
        .usage, "--confirm \"\(odd)\" is not a phrase of this plan; nothing was changed",
        help: near.map { "the phrase is: --confirm \(shellWord($0))" } ?? "leave it out")
    }
    let open = phrases.filter { !given.contains($0) }
    guard open.isEmpty || canAsk else {
      throw Stop(
        .refused, "not confirmed: \(danger); nothing was changed", details: open,
        help: "add " + open.map { "--confirm \(shellWord($0))" }.joined(separator: " "))
    }
    for phrase in open {
      say(paint("Careful: \(danger).", .error) + " To confirm, type: \(visible(phrase))")
      guard askLine(">") == phrase else {
        throw Stop(.refused, "that is not the phrase; not applied, nothing was changed")
      }
    }
    return phrases
  }
}
