import Model
import Transport

/// The passwords for `sudo` and `su`. One password is for all nodes.
///
/// A directory server may add up the wrong passwords on all nodes, and lock the login after three. So only one node at a
/// time tries a password, until two nodes have accepted it. One node alone may have a password of its own.
actor Passwords {
  enum Outcome {
    case accepted(String)
    /// The login may not become that user, with any password.
    case forbidden
    case wrong
    case missing
    /// This node has not tried the password, because it failed on these others.
    case notTried(failedOn: [NodeName])
  }

  typealias Trial = @Sendable (String) async throws(TransportFailure) -> Outcome

  private struct Password {
    var text: String?
    var acceptedOn: Set<NodeName> = []
    var triesLeft = 3
    var failedOn: [NodeName] = []

    mutating func fail(on node: NodeName) {
      triesLeft -= 1
      failedOn.append(node)
    }
  }

  private let ask: @Sendable (String) async -> String?
  private let turn = Slots(1)
  /// The key is the question.
  private var passwords: [String: Password] = [:]

  init(ask: @escaping @Sendable (String) async -> String?) { self.ask = ask }

  func answer(_ question: String, on node: NodeName, _ trial: Trial) async throws(TransportFailure) -> Outcome
  {
    let outcome = try await turn.holdingOne { () throws(TransportFailure) in
      try await prove(question, on: node, trial)
    }
    if let outcome { return outcome }
    guard let text = passwords[question]?.text else { return .missing }
    return try await trial(text)
  }

  /// Nil if the password needs no more proof, or if there is none.
  private func prove(_ question: String, on node: NodeName, _ trial: Trial) async throws(TransportFailure)
    -> Outcome?
  {
    var password = if let known = passwords[question] { known } else { Password(text: await ask(question)) }
    defer { passwords[question] = password }
    while let text = password.text, password.acceptedOn.count < 2, !password.acceptedOn.contains(node) {
      guard password.triesLeft > 0 else { return .notTried(failedOn: password.failedOn.withoutRepetitions) }
      do throws(TransportFailure) {
        let outcome = try await trial(text)
        if case .accepted = outcome { password.acceptedOn.insert(node) }
        guard case .wrong = outcome else { return outcome }
      } catch {
        // sudo gave no answer, but it may have got the password.
        if error.kind == .broken { password.fail(on: node) }
        throw error
      }
      password.fail(on: node)
      guard password.triesLeft > 0, let next = await ask("wrong on \(node); \(question)"), !next.isEmpty,
        next != text
      else {
        // Perhaps only this node has another password. So it may fail on one more node.
        password.triesLeft = password.failedOn.count == 1 ? 1 : 0
        return .wrong
      }
      (password.text, password.acceptedOn) = (next, [])
    }
    return nil
  }
}
