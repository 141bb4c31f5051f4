import Loading
import Model
import Report

extension Command {
  static let runbooks = Command(
    name: "runbooks", usage: "[SYSTEM|PROCEDURE]",
    summary: "list the runbooks, also by system or by written procedure", flags: [.json]
  ) { arguments, session in
    let wanted = try arguments.optionalWord(or: "belay runbooks takes one system or one procedure's id")
    let (library, cache) = (session.library, LibraryCache())
    var entries = library.entries()
    if entries.isEmpty { throw Stop.noRunbooks }
    let ofSystem = entries.filter { $0.name.directory == wanted }
    if !ofSystem.isEmpty { entries = ofSystem }
    let all = entries.map { entry in
      RunbookListing(entry: entry, runbook: library.loadRunbook(entry, cache: cache).value?.runbook)
    }
    let listings = all.filter { listing in wanted.map(listing.fits) ?? true }
    if let wanted, listings.isEmpty {
      let words = all.flatMap {
        [$0.entry.name.directory].compactMap(\.self) + ($0.runbook?.covers ?? [])
      }
      throw UsageError(
        "no runbook is of a system \"\(wanted)\", and none covers a procedure of that id"
          + (didYouMean(wanted, among: Set(words).sorted()).map { "; \($0)" } ?? ""))
    }
    for listing in listings { session.print(arguments.has(.json) ? listing.json : listing.text) }
    return .done
  }
}

private struct RunbookListing {
  let entry: RunbookLibrary.Entry
  /// Nil if the runbook cannot be read.
  let runbook: Runbook?

  func fits(_ word: String) -> Bool {
    entry.name.directory == word || runbook?.covers.contains(word) == true
  }

  var text: String {
    guard let runbook else { return "\(entry.name)  invalid: see `belay check \(entry.name)`" }
    let covers = runbook.covers.isEmpty ? "" : "  [\(runbook.covers.commaList)]"
    return "\(entry.name)  \(runbook.summary)\(covers)"
  }

  var json: String {
    jsonLine([
      "format": 1, "name": entry.name, "path": entry.path, "system": entry.name.system, "verb": runbook?.verb,
      "summary": runbook?.summary ?? "", "covers": runbook?.covers ?? [String](),
      "diagnosis": runbook?.isDiagnosis == true, "valid": runbook != nil, "acts": paths { _ in true },
      "irreversible": paths(where: \.isIrreversible),
    ])
  }

  /// The paths of the matching acts, including those inside loops and called runbooks.
  private func paths(where isWanted: (Step) -> Bool) -> Value {
    func paths(_ steps: [Step], under path: String) -> [Value] {
      steps.flatMap { step -> [Value] in
        let own = path + step.id.rawValue
        return switch step.kind {
        case .loop(let loop): paths(loop.steps, under: own + ".")
        case .call(let call): paths(call.runbook.steps, under: own + ".")
        case .run, .builtIn, .query: step.role == .act && isWanted(step) ? [.string(own)] : []
        }
      }
    }
    return .array(paths(runbook?.steps ?? [], under: ""))
  }
}
