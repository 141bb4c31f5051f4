import Loading
import Model
import Platform
import Testing

/// `docs/errors.md` documents every diagnostic, except those of lint, which have their own page. `belay explain` prints
/// both.
@Suite struct ErrorsPageTests {
  /// Finds the codes in the sources: each is the first string of a diagnostic.
  private static func codes(in folder: String) throws -> Set<String> {
    var codes: Set<String> = []
    let makers = [
      "problems.error(", "FileProblem(", "complain(", ".error,", ".warning,", "code:", "refuse(",
    ]
    for file in try sources(Path.join(DocPage.root, folder)) {
      let text = try readTextFile(file).text
      for maker in makers {
        for rest in text.split(separator: maker, omittingEmptySubsequences: false).dropFirst() {
          let begun = rest.drop { $0.isWhitespace }
          guard begun.first == "\"" else { continue }
          let code = begun.dropFirst().prefix { $0 != "\"" }
          let isCode =
            code.contains("-") || ["cycle", "query", "command", "selector", "duration"].contains(code)
          if isCode, code.allSatisfy({ $0.isLowercase || $0 == "-" }) { codes.insert(String(code)) }
        }
      }
    }
    return codes
  }

  private static func sources(_ folder: String) throws -> [String] {
    try listDirectory(folder).flatMap { name -> [String] in
      let path = Path.join(folder, name)
      if fileKind(path) == .directory { return try sources(path) }
      return name.hasSuffix(".swift") ? [path] : []
    }
  }

  @Test func everyIdentifierIsThere() throws {
    let page = try DocPage("docs/errors.md")
    let known = try [
      "Sources/YAML", "Sources/Acts", "Sources/Lint", "Sources/Loading", "Sources/Planning",
      "Sources/CLI/Samples",
    ]
    .reduce(into: Set<String>()) { try $0.formUnion(Self.codes(in: $1)) }
    #expect(known.count > 70, "\(known.sorted())")
    let shown = Explanation.all.flatMap(\.codes)
    #expect(known.subtracting(shown).sorted() == [], "docs/errors.md lacks these")
    // Some codes, such as `missing-at`, are built from a key. For these an executed example must show the code.
    let examples = page.blocks.flatMap { $0.lines.prefix(1) }.joined(separator: "\n")
    let named = page.text.split(separator: "\n").filter { $0.hasPrefix("**`") }
      .flatMap { DocPage.codeSpans(of: $0.dropFirst(2).prefix { $0 != "*" }) }
    #expect(named.filter { !known.contains($0) && !examples.contains($0) } == [], "nothing says these")
  }

  @Test func belayExplainsWhatThePagesSay() throws {
    let pages = try ["docs/errors.md", "docs/lint.md"].map { try DocPage($0).text }.joined(separator: "\n")
    for explanation in Explanation.all {
      #expect(pages.contains(explanation.markdown), "build again: \(explanation.codes)")
    }
  }
}
