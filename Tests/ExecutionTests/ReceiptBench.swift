@testable import Execution
import Model
import Platform
import TestSupport
import Transport

/// Runs one act on a node whose real shell runs belay's script.
protocol ReceiptBench {}

extension ReceiptBench {
  static var shells: [LocalShell.Kind] { LocalShell.Kind.allCases.filter(\.isInstalled) }
  var receipt: Receipt { Receipt(run: RunID("r1"), name: "join.0") }
  var place: String { ".local/state/belay/receipts/r1/join.0" }

  func run(
    _ command: String, in machine: LocalShell, stdin: String = "", timeoutSeconds: Int = 10
  ) async throws -> (state: Receipt.State, stdout: String, stderr: String) {
    let text = receipt.runCommand(
      command, timeoutSeconds: timeoutSeconds, inputSize: stdin.utf8.count)
    return try await send(text, to: machine, stdin: stdin)
  }

  /// After the answer `never`, no request up to this attempt can start. By default, that closes none.
  func ask(_ machine: LocalShell, attempt: Int = 0) async throws -> Receipt.State {
    try await send(Receipt(run: receipt.run, name: receipt.name, attempt: attempt).askCommand, to: machine)
      .state
  }

  func send(_ text: String, to machine: LocalShell, stdin: String = "") async throws
    -> (state: Receipt.State, stdout: String, stderr: String)
  {
    let result = try await machine.run(text, stdin: Array(stdin.utf8), outputLimit: 4 << 20)
    let (state, stdout) = Receipt.read(CommandResult(result))
    return (state, stdout.text, result.stderr.text)
  }
}
