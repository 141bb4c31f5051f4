import Model
import TestSupport
import Testing

@testable import CLI

/// Reference pages are generated from the code, or compared with it.
@Suite struct ReferencePagesTests {
  @Test func everyCommandAndFlagIsThere() {
    #expect(GeneratedPage.problem("docs/commands.md", text: Self.commands) == nil)
  }

  private static var commands: String {
    var page = """
      # Commands and flags

      `belay help COMMAND` prints the same. Runbooks add commands of their own, such as `belay add-node NODE`: these are *verbs*, and `belay runbooks` lists them. A verb
      has the flags of `belay run`.

      | command | | flags |
      |---|---|---|

      """
    for command in Command.all {
      let flags = command.flags.map { "`--\($0.name)`" }.joined(separator: " ")
      page +=
        "| `belay \(cell("\(command.name) \(command.usage)"))` | \(cell(command.summary)) | \(flags) |\n"
    }
    page += "\n## Flags\n\n| flag | |\n|---|---|\n"
    var seen: Set<String> = []
    for flag in Command.all.flatMap(\.flags) + Flag.common + [.help]
    where seen.insert(flag.usage + flag.help).inserted {
      // Some flags have another meaning in some commands.
      let users = Command.all.filter { $0.flags.contains { $0.name == flag.name } }
      let own = users.filter { $0.flags.contains { $0.name == flag.name && $0.help == flag.help } }
      let place = own.count < users.count && own.count == 1 ? "`\(own[0].name)`: " : ""
      page += "| `\(cell(flag.usage))` | \(place)\(cell(flag.help)) |\n"
    }
    return page
  }

  private static func cell(_ text: String) -> String {
    String(text.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed()).replacing("|", with: "\\|")
  }

  @Test func everyExitCodeIsThere() throws {
    let page = try DocPage("docs/environment.md")
    for code in (0...255).compactMap(ExitCode.init(rawValue:)) {
      #expect(
        page.text.contains("\n| \(code.rawValue) | "),
        "docs/environment.md says nothing of exit code \(code.rawValue)")
    }
  }
}
