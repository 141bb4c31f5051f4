import Loading
import Model
import Report

extension Command {
  static let explain = Command(
    name: "explain", usage: "[CODE]",
    summary: "explain a finding of `belay check`; without CODE, list all", flags: []
  ) { arguments, session in
    guard let code = try arguments.optionalWord(or: "belay explain takes one code") else {
      let rows = Explanation.all.flatMap { entry in entry.codes.map { ($0, entry.summary) } }
      session.print(twoColumns(rows))
      return .done
    }
    let found = Explanation.all.filter { $0.codes.contains(code) }
    guard !found.isEmpty else {
      let near = didYouMean(code, among: Explanation.all.flatMap(\.codes))
      throw UsageError(
        "there is no code \"\(code)\"\(near.map { "; \($0)" } ?? ""); `belay explain` lists them"
      )
    }
    session.print(found.map { "\(code): \($0.text)" }.joined(separator: "\n\n"))
    return .done
  }
}
