import Model
import Synchronization
import Testing
import Transport

@testable import SSH

@Suite struct PasswordsTests {
  /// Each row has the operator's answers, the passwords of five nodes, and the numbers of accepted and wrong tries.
  /// The last answer repeats, like that of `BELAY_SUDO_PASSWORD`.
  static let table: [(typed: [String?], right: String, accepted: Int, wrong: Int)] = [
    (["a"], "aaaaa", 5, 0),
    (["x", "a"], "aaaaa", 5, 1),
    (["x", "y", "a"], "aaaaa", 5, 2),
    (["x", "y", "z", "a"], "aaaaa", 0, 3),
    (["x"], "aaaaa", 0, 2),
    (["x", "y"], "aaaaa", 0, 2),
    ([nil], "aaaaa", 0, 0),
    (["a"], "baaaa", 4, 1),
    (["a"], "aaaab", 4, 1),
  ]

  @Test(arguments: table)
  func aWrongPasswordIsNotTriedOnEveryNode(typed: [String?], right: String, accepted: Int, wrong: Int)
    async throws
  {
    let answers = Mutex(typed)
    let passwords = Passwords { _ in answers.withLock { $0.count > 1 ? $0.removeFirst() : $0[0] } }
    let counts = Mutex((accepted: 0, wrong: 0))
    @Sendable func trial(_ text: String, on own: Character) async -> Passwords.Outcome {
      try? await Task.sleep(for: .milliseconds(10))
      counts.withLock { if text == "\(own)" { $0.accepted += 1 } else { $0.wrong += 1 } }
      return text == "\(own)" ? .accepted(text) : .wrong
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (number, own) in right.enumerated() {
        group.addTask { @Sendable in
          _ = try await passwords.answer("password:", on: NodeName("n\(number)")) { await trial($0, on: own) }
        }
      }
      try await group.waitForAll()
    }
    #expect(counts.withLock { $0 } == (accepted, wrong))
  }

  /// The first node has a password of its own, or sudo gives no answer.
  @Test(arguments: [true, false]) func oneNodeProvesNothingForTheOthers(isAnswered: Bool) async {
    let passwords = Passwords { _ in "local" }
    let tries = Mutex(0)
    for number in 1...9 {
      let node = NodeName("n\(number)")
      _ = try? await passwords.answer("password:", on: node) { (text) throws(TransportFailure) in
        if number == 1 { return .accepted(text) }
        tries.withLock { $0 += 1 }
        guard isAnswered else { throw TransportFailure(node: node, kind: .broken, message: "no answer") }
        return .wrong
      }
    }
    #expect(tries.withLock { $0 } == (isAnswered ? 2 : 3))
  }
}
