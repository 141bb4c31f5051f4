import Model
import Platform
import TestSupport
import Testing
import Transport

@testable import SSH

extension SSHTests {
  /// sshd gives each command to the user's login shell. ForceCommand puts another real shell in that place.
  @Suite struct LoginShellTests {
    static let shells = ["dash", "bash", "zsh", "fish", "tcsh"].filter { isProgram("/usr/bin/\($0)") }

    private func server(running command: String) throws -> SSHDFixture {
      try SSHDFixture(settings: ["ForceCommand \(command)"])
    }

    @Test("guarantee 11: a command arrives unchanged in every login shell", arguments: shells)
    func commandIsUnchanged(shell: String) async throws {
      let server = try server(running: "exec \(shell) -c \"$SSH_ORIGINAL_COMMAND\"")
      let ascii = String(decoding: UInt8(1)...127, as: UTF8.self)
      let text = ascii + #" c\\d \' !! !$ $HOME {a,b} ~ (x) ü 日本"# + "\r\n\n\\\n'\n!\n"
      let canBecome = Host.isRoot && isProgram("/usr/bin/sudo")
      for user in canBecome ? [nil, "nobody"] : [nil] {
        let transport = server.transport { $0.become = user }
        for endsOnNode in [false, true] {
          let result = try await transport.run(
            "printf %s \(shellQuoted(text))\ncat\nexit 7", stdin: Array("in".utf8), endsOnNode: endsOnNode)
          #expect(result.exit == .status(7) && result.stdout.text == text + "in", "\(result)")
        }
      }
    }

    @Test(arguments: [Client.libssh, .openSSH]) func aGreetingIsNotPartOfTheOutput(client: Client)
      async throws
    {
      let server = try server(running: "printf 'Welcome\\nto prod'; exec sh -c \"$SSH_ORIGINAL_COMMAND\"")
      let result = try await server.transport(client).run("echo abcdef", outputLimit: 4)
      #expect(result.stdout == CapturedOutput(bytes: Array("abcd".utf8), total: 7))
    }

    @Test(arguments: [Client.libssh, .openSSH])
    func anErrorOfAStartupFileIsNotOneOfTheCommand(client: Client) async throws {
      let server = try server(running: "cat /no/motd; exec sh -c \"$SSH_ORIGINAL_COMMAND\"")
      let result = try await server.transport(client).run("echo own >&2")
      #expect(result.stderr == CapturedOutput(bytes: Array("own\n".utf8), total: 4))
    }

    @Test func aCommandThatIsTooLongIsRefusedBeforeItIsSent() async throws {
      let server = try SSHDFixture()
      let transport = server.transport()
      let lines = String(repeating: ": 'a'\n", count: 4000)
      #expect(try await transport.run(lines + "echo in", endsOnNode: true).stdout.text == "in\n")
      let failure = await #expect(throws: TransportFailure.self) {
        try await transport.run(String(repeating: lines, count: 8))
      }
      #expect(failure?.message.hasPrefix("the command is too long") == true)
    }

    @Test("guarantee 4: a command that did not start is no success", arguments: [Client.libssh, .openSSH])
    func notStarted(client: Client) async throws {
      let refusing = try server(running: "echo This account is not available")
      let failure = await failure(of: refusing.transport(client))
      #expect(failure?.message.hasSuffix("did not start the command: This account is not available") == true)
      let quiet = try server(running: "true")
      let exit = try await quiet.transport(client).run("true").exit
      #expect(exit == .unknown(reason: "the node did not confirm that the command started"))
    }
  }
}
