import Model
import Synchronization
import Transport

/// Tries a login again if the server hung up before its greeting. sshd does that while too many others log in
/// (MaxStartups).
final class LoginRetries: Sendable {
  /// Nodes that hung up in every try last time. A port forwarding to a dead node does that, and must not delay every
  /// observation of the cluster.
  private let alwaysHungUp = Mutex<Set<NodeName>>([])

  func run<Answer>(
    on node: NodeName, _ logIn: () async throws(TransportFailure) -> Answer
  ) async throws(TransportFailure) -> Answer {
    var pauses = alwaysHungUp.withLock { $0.contains(node) } ? [] : [50, 100, 200, 400, 800, 1600][...]
    while true {
      do {
        let answer = try await logIn()
        alwaysHungUp.withLock { _ = $0.remove(node) }
        return answer
      } catch {
        guard error.mayBeOverloaded, !Task.isCancelled else { throw error }
        guard let pause = pauses.popFirst() else {
          alwaysHungUp.withLock { _ = $0.insert(node) }
          throw error
        }
        // Without the random part, the same logins would meet again.
        try? await Task.sleep(for: .milliseconds(pause + .random(in: 0...pause)))
      }
    }
  }
}

extension SSHEndpoint {
  func hungUp(_ message: String) -> TransportFailure {
    var failure = failure(
      .broken, message,
      help:
        "sshd hangs up if too many logins run at once: raise its MaxStartups, or lower --forks. Its log tells"
    )
    failure.mayBeOverloaded = true
    return failure
  }
}
