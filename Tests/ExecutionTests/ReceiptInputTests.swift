import Execution
import Model
import Platform
import TestSupport
import Testing
import Transport

/// A node's behaviour if only a part of an act's standard input arrives.
@Suite struct ReceiptInputTests: ReceiptBench {
  private let command = "wc -c >> acts"
  private let wanted = 100_000

  @Test("guarantee 3: an act starts only with all of its standard input", arguments: shells)
  func cutOff(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    for arrived in [0, 1, 32_758, wanted - 1] {
      let state = try await send(
        receipt.runCommand(command, timeoutSeconds: 9, inputSize: wanted), to: machine,
        stdin: String(repeating: "x", count: arrived)
      ).state
      guard case .notStarted(let reason) = state else { throw FixtureError("\(arrived) bytes: \(state)") }
      #expect(reason.contains("\(arrived) of \(wanted) bytes"))
    }
    #expect(machine.text("acts") == nil)
    #expect(try await ask(machine) == .never)
    #expect(
      try await run(command, in: machine, stdin: String(repeating: "x", count: wanted)).state
        == .done(exit: 0))
    #expect(machine.text("acts")?.contains("\(wanted)") == true)
    let left = try await machine.run("ls .local/state/belay/receipts/r1").stdout.text
    #expect(!left.contains(".in"), "standard input may hold a secret: \(left)")
  }

  @Test(
    "guarantee 3: a connection that hangs in the middle of the input does not block a request for the outcome",
    arguments: shells)
  func hanging(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    let act = receipt.runCommand(command, timeoutSeconds: 9, inputSize: 4)
    let slow = Task {
      try await machine.run(
        "{ printf ab; touch half; until [ -e go ]; do sleep 0.05; done; printf cd; } | \(act)")
    }
    for _ in 0..<500 where machine.text("half") == nil { try await Task.sleep(for: .milliseconds(20)) }
    #expect(try await ask(machine, attempt: 1) == .never)
    _ = try await machine.run("touch go")
    #expect(Receipt.read(CommandResult(try await slow.value)).state == .never)
    #expect(machine.text("acts") == nil)
  }
}
