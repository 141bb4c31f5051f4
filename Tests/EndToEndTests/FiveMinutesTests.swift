import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests {
  /// A new user with a cluster of their own and an empty directory. Only ssh_config knows the hosts. The lab is new, so
  /// that each command prints the same as when it was recorded.
  @Suite(.enabled(if: EtcdLab.isPossible, EtcdLab.obstacle), EtcdLab(spares: 1)) struct FiveMinutesTests {
    @Test("from nothing to the plan of a real change", .timeLimit(.minutes(5)))
    func fromNothingToAPlan() async throws {
      let lab = try EtcdLab.lab
      let belay = try BelayProgram()
      // The leader is always db1.
      let leader = try await lab.leader()
      let nodes = [try lab.node(leader)] + lab.nodes.filter { $0.name != leader }
      let hosts = nodes.enumerated().map { index, node in
        """
        Host db\(index + 1)
          HostName \(node.address)
          User \(lab.user)
          IdentityFile "\(lab.files.identity)"
          UserKnownHostsFile "\(lab.files.knownHosts)"

        """
      }
      _ = try belay.scratch.write(hosts.joined(), to: "ssh_config.d/hosts.conf")

      var transcript = ""
      for words in [
        "init db1 db2 db3 --spare db4", "doctor", "status", "exec main -- uname", "plan add-node db4",
      ] {
        let result = try await belay.run(
          words.split(separator: " ").map(String.init),
          withConfiguration: belay.scratch.path(of: "ssh_config.d"))
        #expect(result.exit == 0, "belay \(words): \(result)")
        transcript += "$ belay \(words)\n\(result.err)\(result.out)\n"
      }
      transcript =
        transcript
        .replacing(#/\d+ GiB free/#, with: "N GiB free")
        .replacing(#/\b3\.4\.\d+/#, with: "3.4.N")
        .replacing(#/term \d+/#, with: "term N")
        .replacing(#/Digest [0-9a-f]+/#, with: "Digest ID")
      let problem = GeneratedPage.problem("Tests/Fixtures/five-minutes.txt", text: transcript)
      #expect(problem == nil, "\(transcript)")
    }
  }
}

extension BelayProgram {
  /// Runs with these files in place of `/etc/ssh/ssh_config.d`: `ssh` ignores HOME.
  fileprivate func run(_ words: [String], withConfiguration directory: String) async throws -> Result {
    let script = #"mount --bind "$1" /etc/ssh/ssh_config.d && shift && exec "$@""#
    let result = try await Subprocess(
      "unshare", ["--mount", "sh", "-c", script, "sh", directory, Self.path] + words,
      environment: environment, directory: scratch.path, timeout: .seconds(100)
    ).run()
    return Result(exit: status(result.exit), out: result.stdout.text, err: result.stderr.text)
  }
}
