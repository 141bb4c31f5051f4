import Model
import Platform
import Testing

/// Every fenced block of the documentation is executed. The words after its opening fence say how;
/// the first word is the language for syntax colours.
///
///     yaml inventory        loads without a finding; the page's first one is the cluster of all its examples
///     yaml system           loads without a finding
///     yaml inputs           goes under `inputs:`; the page's first one has the inputs of all its steps, each with the
///                           value from its comment `# given VALUE`
///     yaml runbook          loads, checks and plans without a finding; without nodes it is run by the real program too
///     yaml runbook exits 5  … and ends with this exit code
///     yaml steps            goes under `steps:`; loads, checks and plans without a finding
///     yaml steps refused    … but a guard refuses the plan
///     yaml findings         goes under `findings:`, after the steps of the block before
///     yaml wrong            steps that get exactly the diagnostics that their first line says: `# check says: CODE, CODE`;
///                           `yaml wrong inputs` and the like for others
///     yaml workflow         a CI file: its commands run in their order, as the CI service does it
///     yaml selectors        lines `at: SELECTOR  # n1, n2` or `# wrong CODE`
///     text plan             every line appears in the plan of the block before, in this order; `…` leaves some out
///     text output           the same in what the block before printed
///     ANY file PATH         a file of the nodes or a template of the system, for the blocks after it
///     ANY result PATH       what the plan of the steps before makes of that file
///     text parse            `parse: …`, `---` and an output; the next `json` block is the parsed value
///     text ssh_config       `ssh` reads it, and finds a bastion for a node
///     sh quoting            lines `COMMAND  # [arg] [arg]` as real shells see them, `# value: "…"` for `${value}`
///     jq                    lines `QUERY  # VALUE, VALUE`, `# error: …`, `# refused: …` or `# nothing`; before them
///                           `# input: VALUE` and `# $name: VALUE`. The jq program must agree
///     json                  what the block before printed or was parsed as
///     json settings         JSON for another program
///     sh                    run by a shell that finds `belay`; `sh exits N` if not 0
///     console, text usage   every command and flag in them exists
@Suite struct ExamplesTests {
  /// Every page with examples, except those that have tests of their own.
  static let pages: [String] = {
    let others = [
      "docs/ARCHITECTURE.md",  // a drawing
      "docs/journal-format.md",  // JournalTests.FormatTests
      "docs/lint.md",  // LoadingTests.LintPageTests
    ]
    let names = (try? listDirectory(Path.join(DocPage.root, "docs"))) ?? []
    return (["README.md"] + names.filter { $0.hasSuffix(".md") }.sorted().map { "docs/\($0)" }).filter {
      !others.contains($0) && (try? DocPage($0).blocks.isEmpty) != true
    }
  }()

  @Test func thereArePages() { #expect(Self.pages.count > 15) }

  @Test(arguments: pages) func everyExampleIsTrue(name: String) async throws {
    let page = try DocPage(name)
    var runner = try ExampleRunner(page)
    for block in page.blocks {
      do {
        let isKnown = try await runner.execute(block)
        if !isKnown { Issue.record("\(block): unknown kind of block") }
      } catch {
        Issue.record("\(block): \(error)")
      }
    }
    runner.queries.expectAgreementOfJQ()
  }

  @Test func unknownBlocksAreNoticed() async throws {
    var runner = try ExampleRunner(DocPage("docs/runbook.md"))
    for words in [[], ["yaml"], ["text"], ["python"], ["yaml", "stepz"]] {
      let block = DocBlock(page: "x", line: 1, words: words, lines: ["a: 1"])
      #expect(try await runner.execute(block) == false, "\(words)")
    }
  }

  /// Tests the example runner itself: it must notice each kind of wrong example.
  @Test(arguments: [
    ("yaml steps", "a:\n  diagnose: t\n  at: leader\n  run: echo ${nobody}\n"),
    ("yaml steps", "a: { diagnose: t, at: leader, run: sleep 600 }\n"),
    ("yaml steps", "a: { diagnose: t, at: spares & zone-a, run: 'true' }\n"),
    ("yaml wrong", "# check says: missing-rollback\na: { diagnose: t, at: leader, run: 'true' }\n"),
    ("yaml wrong", "# check says: missing-rollback\na: { act: t, at: leader, rum: 'true' }\n"),
    ("yaml wrong", "a: { act: t, at: leader, rum: 'true' }\n"),
    ("yaml selectors", "at: members   # n1, n2\n"), ("yaml inputs", "a: { type: flag, help: h }\n"),
    ("text plan", "nothing like this\n"), ("text output", "…\n"), ("json", "{}\n"), ("jq", "# nothing\n"),
    ("jq", "1 + 1   # 3\n"), ("jq", "1 +   # 3\n"), ("jq", "error(\"a\")   # error: b\n"),
    ("sh quoting", "# value: \"a b\"\nshow ${value}   # [a] [b]\n"), ("sh", "false\n"),
    ("text usage", "belay plan --colour\n"), ("console", "$ belay plam x\n"),
    ("yaml runbook", "runbook: x\nsummary: s\nsteps: { a: { diagnose: t, at: controller, run: 'false' } }\n"),
  ])
  func aFalseExampleIsNoticed(info: String, text: String) async throws {
    let page = try DocPage("docs/runbook.md")
    var runner = try ExampleRunner(page)
    for block in page.blocks where ["inventory", "inputs"].contains(block.kind) {
      _ = try await runner.execute(block)
    }
    let lines = text.split(separator: "\n").map(String.init)
    let block = DocBlock(
      page: "x", line: 50, words: info.split(separator: " ").map(String.init), lines: lines)
    await #expect(throws: FalseExample.self) {
      _ = try await runner.execute(block)
    }
  }
}

/// Examples whose stated result is wrong.
struct FalseExample: Error, CustomStringConvertible {
  let description: String
  init(_ description: String) { self.description = description }
}
