import Glibc
import Model
import SSH
import TestSupport
import Testing
import Transport

extension SSHTests {
  /// Too few descriptors, and commands that do not end.
  @Suite struct LimitTests {
    @Test(arguments: [Client.libssh, .tunnel, .openSSH])
    func reachesMoreNodesThanItHasDescriptors(client: Client) async throws {
      let count = client == .libssh ? 60 : client == .tunnel ? 30 : 16
      let hasBastion = client == .tunnel
      let server = try SSHDFixture(addressCount: count)
      let arguments = client == .openSSH ? server.clientArguments : []
      let words = [server.user, server.identityFile, server.knownHostsFile] + server.addresses
      let reaper = FixtureProcess.reapForgottenChildren()
      defer { reaper.cancel() }
      await #expect(processExitsWith: .success) {
        [
          words = words as [String], port = server.port as Int, hasBastion = hasBastion as Bool,
          arguments = arguments as [String]
        ] in
        var limit = rlimit(rlim_cur: 48, rlim_max: 48)
        guard unsafe setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { exit(2) }
        let addresses = words.dropFirst(3)
        var endpoints = addresses.map { address in
          SSHEndpoint(
            node: NodeName(address), host: address, port: port, user: words[0], identityFiles: [words[1]],
            useAgent: false, knownHostsFiles: [words[2]], connectTimeout: .seconds(60))
        }
        let route = hasBastion ? [endpoints[0]] : []
        for index in endpoints.indices { endpoints[index].route = route }
        for index in endpoints.indices where !arguments.isEmpty {
          (endpoints[index].client, endpoints[index].clientConfig) = (.openssh, "none")
          endpoints[index].clientArguments = arguments
        }
        let transport = SSHTransport(endpoints: endpoints)
        // Twice: in the second round, most connections have been closed for others.
        for _ in 0..<2 {
          let answers = try await withThrowingTaskGroup(of: Bool.self) { group in
            for address in addresses {
              group.addTask {
                try await transport.run(
                  CommandRequest(node: NodeName(address), command: "sleep 0.1; echo in")
                )
                .stdout.text == "in\n"
              }
            }
            return try await group.reduce(into: [Bool]()) { $0.append($1) }
          }
          guard answers.count == addresses.count, answers.allSatisfy(\.self) else { exit(3) }
        }
        await transport.close()
        exit(0)
      }
    }

    @Test("a node ends a command that belay has given up on, with its children", arguments: [false, true])
    func endsOnNode(connectionIsLost: Bool) async throws {
      let server = try SSHDFixture()
      let transport = server.transport()
      let file = server.directory + "/processes"
      let command = "(trap '' TERM; exec sleep 60) & echo $! > \(file); sleep 60 & echo $! >> \(file); wait"
      async let result = transport.run(command, timeout: .milliseconds(1500), endsOnNode: true)
      let hasBegun = await eventually {
        ((try? FixtureFiles.read(file)) ?? "").split(separator: "\n").count == 2
      }
      #expect(hasBegun)
      if connectionIsLost { server.cutConnections() }
      guard case .unknown = try await result.exit else { throw FixtureError("it ended") }
      let processes = try FixtureFiles.read(file).split(separator: "\n").compactMap { pid_t($0) }
      #expect(processes.count == 2)
      var hasEnded = false
      for _ in 0..<5 where !hasEnded {
        hasEnded = await eventually { processes.allSatisfy { !isRunning($0) } }
      }
      #expect(hasEnded)
    }

    @Test func aCommandWithALimitOnItsNodeIsReadAsEver() async throws {
      let server = try SSHDFixture()
      let transport = server.transport()
      let result = try await transport.run(
        "cat; echo \"it's $((1+1))\" # a remark", stdin: Array("in\n".utf8), endsOnNode: true)
      #expect(result.exit == .status(0))
      #expect(result.stdout.text == "in\nit's 2\n")
      #expect(try await transport.run("echo no >&2; exit 7", endsOnNode: true).exit == .status(7))
      #expect(try await transport.run("exit 124", endsOnNode: true).exit == .status(124))
    }
  }
}

private func isRunning(_ process: pid_t) -> Bool {
  guard let text = try? FixtureFiles.read("/proc/\(process)/stat"), let end = text.lastIndex(of: ")") else {
    return false
  }
  return !text[end...].hasPrefix(") Z")
}
