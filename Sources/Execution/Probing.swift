package import Acts
import Model
import Platform
package import Transport

extension CommandTransport {
  /// `user`: the `become:` of the act that needs the answer.
  package func look(at target: NodeProbe, for user: String? = nil) async -> ProbeResult {
    do {
      if case .local(let path) = target.probe { return .local(FileDigest(of: try readFileToCopy(path))) }
      let result = try await run(
        CommandRequest(node: target.node, command: target.probe.command, rootFor: user))
      return result.problem.map { .failed(reason: $0) } ?? target.probe.result(of: result.stdout.bytes)
    } catch {
      return .failed(reason: (error as? TransportFailure)?.message ?? "\(error)")
    }
  }
}

/// The size is limited because belay holds the whole file in memory, once for each node.
func readFileToCopy(_ path: String) throws -> [UInt8] { try readFile(path, limit: 64 << 20) }
