import Model
import SSH
import TestSupport
import Testing
import Transport

/// Serialized, because each test starts processes and some measure time.
@Suite(.serialized, .enabled(if: SSHDFixture.obstacle == nil)) struct SSHTests {}

extension SSHDFixture {
  /// Node `n1` is the first address, and so on.
  func endpoint(_ number: Int = 1, _ change: (inout SSHEndpoint) -> Void = { _ in }) -> SSHEndpoint {
    var endpoint = SSHEndpoint(
      node: NodeName("n\(number)"), host: addresses[number - 1], port: port, user: user,
      identityFiles: [identityFile], useAgent: false, knownHostsFiles: [knownHostsFile])
    change(&endpoint)
    return endpoint
  }

  /// The part of an ssh_config that gives this server a name.
  func configuration(as name: String) -> String {
    """
    Host \(name)
      HostName \(addresses[0])
      Port \(port)
      UserKnownHostsFile \(knownHostsFile)
      IdentityFile \(identityFile)

    """
  }

  func transport(_ change: (inout SSHEndpoint) -> Void = { _ in }) -> SSHTransport {
    SSHTransport(endpoints: (1...addresses.count).map { endpoint($0, change) })
  }
}

/// All ways to a node must behave alike. `far`: libssh, with channels opened ahead. `tunnel`: libssh, with the
/// server as its own bastion.
enum Client: CaseIterable { case libssh, far, tunnel, openSSH }

extension SSHDFixture {
  /// The settings of an inventory as arguments of `ssh`.
  var clientArguments: [String] {
    [
      "-p", "\(port)", "-l", user, "-i", identityFile, "-o", "IdentitiesOnly=yes",
      "-o", "UserKnownHostsFile=\(knownHostsFile)", "-o", "GlobalKnownHostsFile=none",
    ]
  }

  func transport(_ client: Client, _ change: (inout SSHEndpoint) -> Void = { _ in }) -> SSHTransport {
    transport { endpoint in
      if client == .openSSH {
        endpoint.client = .openssh
        endpoint.clientArguments = clientArguments
        endpoint.clientConfig = "none"
      }
      if client == .far { endpoint.farAway = .zero }
      if client == .tunnel { endpoint.route = [self.endpoint()] }
      change(&endpoint)
    }
  }
}

extension SSHTransport {
  func run(
    _ command: String, on number: Int = 1, stdin: [UInt8] = [], timeout: Duration = .seconds(20),
    outputLimit: Int = 1 << 20, endsOnNode: Bool = false
  ) async throws(TransportFailure) -> CommandResult {
    try await run(
      CommandRequest(
        node: NodeName("n\(number)"), command: command, stdin: stdin, timeout: timeout,
        outputLimit: outputLimit, endsOnNode: endsOnNode))
  }
}

/// Polls until another process has done something.
func eventually(_ condition: () -> Bool) async -> Bool {
  for _ in 0..<300 {
    if condition() { return true }
    try? await Task.sleep(for: .milliseconds(10))
  }
  return false
}

func failure(of transport: SSHTransport) async -> TransportFailure? {
  await #expect(throws: TransportFailure.self) { try await transport.run("echo must not run") }
}
