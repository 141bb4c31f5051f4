@testable import Execution
import Model
import Platform
import TestSupport
import Testing
import Transport

/// Compares the script with `LockNode`.
extension LockScriptTests {
  @Test(
    "the lock script behaves like the model that the race tests use",
    arguments: [.sh, .busybox].filter(shells.contains))
  func script(_ kind: LocalShell.Kind) async throws {
    try await Campaign("a node's lock under \(kind)", ci: 4, soak: 500).run { one in
      let cluster = try Cluster3(kind)
      var model = LockNode()
      for step in 0..<12 {
        let token = Int.random(
          in: max(0, model.record.token - 1)...(model.record.token + 1), using: &one.random)
        let run = RunID(["A", "B"].randomElement(using: &one.random) ?? "")
        let fence = Fence(cluster: ClusterName("c"), token: token)
        let note = LockNote(by: ["x", "y"].randomElement(using: &one.random) ?? "")
        switch Int.random(in: 0..<4, using: &one.random) {
        case 0:
          let over = Int.random(in: max(0, token - 2)...token, using: &one.random)
          model.take(token, run: run, over: over, note: note)
          try await agree(
            one,
            LockScript.take(fence, run: run, over: over, leaseSeconds: 9, note: note), cluster, model)
        case 1:
          model.giveBack(token, run: run, note: note)
          try await agree(one, LockScript.giveBack(fence, run: run, note: note), cluster, model)
        case 2:
          model.release(token, run: run)
          try await agree(one, LockScript.release(fence, run: run), cluster, model)
        default:
          let receipt = Receipt(run: run, name: "act.\(step)")
          let answer = try await cluster.transport().run(
            CommandRequest(
              node: NodeName("n1"), command: receipt.runCommand("true", timeoutSeconds: 9, fence: fence)))
          let known = model.record
          let expected: Receipt.State =
            model.admits(token, run: run)
            ? .done(exit: 0) : .outranked(token: known.token, run: known.run?.rawValue ?? "")
          try one.expect(
            Receipt.read(answer).state == expected, "\(Receipt.read(answer).state), not \(expected)")
        }
      }
      return "agreed"
    }
  }

  private func agree(
    _ one: Campaign.Case, _ command: String, _ cluster: Cluster3, _ model: LockNode
  ) async throws {
    let result = try await cluster.transport().run(CommandRequest(node: NodeName("n1"), command: command))
    let record = try LockScript.answer(result).get()
    try one.expect(
      record.token == model.record.token && record.run == model.record.run
        && record.note == model.record.note,
      "\(command): \(record), not \(model.record)")
  }
}
