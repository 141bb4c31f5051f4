import Lab
import Model
import Platform
import TestSupport
import Testing

/// A system for which some assumptions of its contract do not hold, and how belay's commands end there.
struct Contrary: Sendable, CustomTestStringConvertible {
  enum Move: Sendable {
    /// belay, with these words and `--yes`. `{leader}` and the like are those of the stage.
    case run(String, exit: Int = 0, says: String = "every verification passed", confirm: String? = nil)
    case diagnose(String, says: String, not: String)
    /// The remedy that the README names: variables of the inventory, for one node or for all.
    case set(String, for: String? = nil)
    case shell(String, on: String = "n1")
    /// A command on each member; then all of them must serve.
    case restart(String)
  }

  var without: [String]
  var stage: ProcedureStage
  var moves: [Move]

  var testDescription: String { "without \(without.joined(separator: " "))" }

  func play() async throws {
    guard TableShare.selects(without), TableShare.contains(testDescription) else { return }
    let lab = try StandInLab.lab
    var belay = try await stage.begin(lab)
    let names = try await stage.names(lab, belay)
    try await lab.standIn("n1", "fault \(testDescription)")
    for move in moves {
      switch move {
      case .run(let line, let exit, let text, let phrase):
        let named = names.reduce(line) { $0.replacing("{\($1.key)}", with: $1.value) }
        let words = named.split(separator: " ").map(String.init) + (phrase.map { ["--confirm", $0] } ?? [])
        let result = try await belay.run(words + ["--yes"])
        let isRight = result.exit == exit && result.plain.contains(text)
        try #require(isRight, "belay \(named): expected exit \(exit) and \"\(text)\": \(result)")
      case .diagnose(let line, let text, let wrong):
        let result = try await belay.run(["diagnose"] + line.split(separator: " ").map(String.init))
        #expect(result.plain.contains(text) && !result.plain.contains(wrong), "\(result)")
      case .set(let variables, let node):
        let path = try #require(belay.inventory)
        let inventory = try FixtureFiles.read(path).replacing(#/ (n\d): .*vars: \{/#) { line in
          node == nil || node == String(line.1) ? "\(line.0) \(variables), " : String(line.0)
        }
        belay.inventory = try belay.scratch.write(inventory, to: "contrary.yaml")
      case .shell(let command, let node): _ = try await lab.output(node, command)
      case .restart(let command):
        for command in [command, "timeout 30 sh -c 'until standin ready; do sleep 0.2; done'"] {
          for node in lab.members { _ = try await lab.output(node.name, command) }
        }
      }
    }
    // Some tests only heal the lab, and expect its usual members.
    try await lab.reset()
  }
}

extension EndToEndTests.CoverageTests {
  @Test(arguments: ["chainfire", "flaredb", "stemedb", "ledger"])
  func everyAssumptionIsTestedWithItsOpposite(_ system: String) throws {
    let tables: [String: [Contrary]] = [
      "chainfire": Contrary.chainfire + Contrary.chainfireWithTLS,
      "flaredb": Contrary.flareDB + Contrary.flareDBWithTLS,
      "stemedb": Contrary.stemeDB, "ledger": Contrary.ledger,
    ]
    let path = Path.join(BelayProgram.packageRoot, "lab/standins/\(system).contract.json")
    let assumptions = try #require(JSONReader.parse(FixtureFiles.read(path))["assumptions"]?.objectValue)
    #expect(Set(assumptions.entries.map(\.key)) == Set(tables[system, default: []].flatMap(\.without)))
  }
}

extension EndToEndTests.ChainfireTests.TableTests {
  @Test(.timeLimit(.minutes(10)), arguments: Contrary.chainfire)
  func assumptionsMayBeWrong(_ contrary: Contrary) async throws { try await contrary.play() }
}

extension EndToEndTests.ChainfireTLSTests.TableTests {
  @Test(.timeLimit(.minutes(10)), arguments: Contrary.chainfireWithTLS)
  func assumptionsMayBeWrong(_ contrary: Contrary) async throws { try await contrary.play() }
}

extension EndToEndTests.FlareDB.TableTests {
  @Test(.timeLimit(.minutes(10)), arguments: Contrary.flareDB)
  func assumptionsMayBeWrong(_ contrary: Contrary) async throws { try await contrary.play() }
}

extension EndToEndTests.FlareDBAsItIs.TableTests {
  @Test(.timeLimit(.minutes(10)), arguments: Contrary.flareDBWithTLS)
  func assumptionsMayBeWrong(_ contrary: Contrary) async throws { try await contrary.play() }
}

extension EndToEndTests.StemeDBTests.TableTests {
  @Test(.timeLimit(.minutes(10)), arguments: Contrary.stemeDB)
  func assumptionsMayBeWrong(_ contrary: Contrary) async throws { try await contrary.play() }
}

extension EndToEndTests.OnLedger.TableTests {
  @Test(.timeLimit(.minutes(10)), arguments: Contrary.ledger)
  func assumptionsMayBeWrong(_ contrary: Contrary) async throws { try await contrary.play() }
}
