import Report
import Loading
import Model

extension Command {
  static let explain = Command(
    name: "explain", usage: "[CODE]",
    summary: "what a finding of `belay check` means, with an example; without CODE, list all", flags: []
  ) { arguments, session in
    guard arguments.positionals.count < 2 else { throw UsageError("belay explain takes one code") }
    guard let code = arguments.positionals.first else {
      let rows = Explanation.all.flatMap { entry in entry.codes.map { ($0, entry.summary) } }
      let width = rows.map(\.0.count).max() ?? 0
      for (code, summary) in rows {
        session.print("\(code.padding(to: width))  \(summary)")
      }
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
