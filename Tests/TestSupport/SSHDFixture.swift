import Glibc
import Synchronization

/// A real sshd for tests. It runs as the current user on loopback addresses of its own. It has its own host keys, a key
/// that may log in, and a known_hosts file with its keys. It ends with the fixture, together with its sessions.
package final class SSHDFixture: Sendable {
  package let directory: String
  package let addresses: [String]
  package let port: Int
  package let user: String
  /// This key may log in.
  package var identityFile: String { directory + "/id_ed25519" }
  package var knownHostsFile: String { directory + "/known_hosts" }
  private var authorizedKeysFile: String { directory + "/authorized_keys" }

  private let hostKeyTypes: [String]
  private let settings: [String]
  private let wrapper: [String]
  private let servers = Mutex<[pid_t]>([])

  /// Why the fixture cannot run here; nil if it can.
  package static var obstacle: String? {
    for program in [sshd, sshKeygen] where unsafe access(program, X_OK) != 0 {
      return "\(program) is missing: apt-get install openssh-server openssh-client"
    }
    return nil
  }
  package static let sshd = "/usr/sbin/sshd"
  package static let sshKeygen = "/usr/bin/ssh-keygen"

  /// Starts the servers. Without a `network`, such as `127.0.0`, they get random loopback addresses, which other tests
  /// are unlikely to use. `settings` are lines of sshd_config that override the fixture's own. `wrapper` is a
  /// command that starts sshd, such as `env` with variables.
  package init(
    addressCount: Int = 1, network: String? = nil, hostKeyTypes: [String] = ["ed25519"],
    settings: [String] = [], below wrapper: [String] = []
  ) throws {
    directory = try FixtureFiles.makeDirectory()
    let network = network ?? "127.\(Int.random(in: 16...250)).\(Int.random(in: 0...255))"
    addresses = (1...max(1, addressCount)).map { "\(network).\($0)" }
    port = try FixtureFiles.freePort(at: addresses[0])
    user = FixtureFiles.currentUser()
    self.hostKeyTypes = hostKeyTypes
    self.settings = settings
    self.wrapper = wrapper
    // sshd needs this directory if root runs it. Its service would have created it.
    if geteuid() == 0 { unsafe mkdir("/run/sshd", 0o755) }
    for type in hostKeyTypes { try replaceHostKey(type) }
    try makeKey("id_ed25519")
    try authorize(identityFile)
    try FixtureFiles.write(knownHosts(), to: knownHostsFile)
    try start()
  }

  deinit {
    stop()
    FixtureFiles.remove(directory)
  }

  /// The lines that ssh-keyscan would write.
  package func knownHosts() throws -> String {
    var lines = ""
    for type in hostKeyTypes {
      let key = try FixtureFiles.read(hostKeyFile(type) + ".pub").split(separator: " ").prefix(2)
      for address in addresses {
        lines += "[\(address)]:\(port) " + key.joined(separator: " ") + "\n"
      }
    }
    return lines
  }

  package func hostKeyFile(_ type: String) -> String { "\(directory)/host_\(type)" }

  /// Takes effect with the next start; known_hosts stays as it is.
  package func replaceHostKey(_ type: String) throws {
    unsafe unlink(hostKeyFile(type))
    try FixtureProcess.run([
      SSHDFixture.sshKeygen, "-q", "-t", type, "-b", SSHDFixture.bits(type), "-N", "", "-C", "host", "-f",
      hostKeyFile(type),
    ])
  }

  /// Creates a key pair in the fixture's directory. It may log in only after `authorize`.
  @discardableResult
  package func makeKey(_ name: String, type: String = "ed25519", passphrase: String = "") throws -> String {
    let path = "\(directory)/\(name)"
    try FixtureProcess.run([
      SSHDFixture.sshKeygen, "-q", "-t", type, "-b", SSHDFixture.bits(type), "-N", passphrase, "-C", name,
      "-f", path,
    ])
    return path
  }

  /// The smallest RSA keys that are still accepted, because larger ones take seconds to create.
  private static func bits(_ type: String) -> String { type == "rsa" ? "2048" : "256" }

  package func authorize(_ identityFile: String) throws {
    let known = (try? FixtureFiles.read(authorizedKeysFile)) ?? ""
    try FixtureFiles.write(known + FixtureFiles.read(identityFile + ".pub"), to: authorizedKeysFile)
  }

  package func start() throws {
    // One sshd takes at most 16 listening sockets.
    for (number, first) in stride(from: 0, to: addresses.count, by: 16).enumerated() {
      let group = addresses[first..<min(first + 16, addresses.count)]
      let log = "\(directory)/sshd\(number).log"
      unsafe unlink(log)
      let file = "\(directory)/sshd\(number).conf"
      try FixtureFiles.write(configuration(group), to: file)
      let server = try FixtureProcess.spawn(wrapper + [SSHDFixture.sshd, "-D", "-f", file, "-E", log])
      servers.withLock { $0.append(server) }
      try awaitListening(log, count: group.count)
    }
  }

  private func configuration(_ addresses: ArraySlice<String>) -> String {
    // For this option, the last line counts.
    var lines = ["MaxStartups 200"] + settings
    lines += addresses.map { "ListenAddress \($0):\(port)" }
    lines += hostKeyTypes.map { "HostKey \(hostKeyFile($0))" }
    let certificates = hostKeyTypes.map { "\(hostKeyFile($0))-cert.pub" }
    lines += certificates.filter { unsafe access($0, R_OK) == 0 }.map { "HostCertificate \($0)" }
    lines += [
      "AuthorizedKeysFile \(authorizedKeysFile)", "PidFile none", "StrictModes no", "UsePAM no", "UseDNS no",
      "PasswordAuthentication no", "KbdInteractiveAuthentication no", "PermitRootLogin yes", "PrintMotd no",
      "LogLevel VERBOSE",
      // The shell finds no profile there, so the user's own profile has no effect.
      "SetEnv HOME=\(directory) BELAY_LOCKS=\(directory)/locks",
    ]
    return lines.joined(separator: "\n") + "\n"
  }

  private func awaitListening(_ log: String, count: Int) throws {
    for _ in 0..<500 {
      let text = (try? FixtureFiles.read(log)) ?? ""
      if text.split(whereSeparator: \.isNewline).count(where: { $0.contains("Server listening on") }) == count
      {
        return
      }
      usleep(10_000)
    }
    throw FixtureError("sshd does not listen: " + ((try? FixtureFiles.read(log)) ?? "no log"))
  }

  /// Kills the servers with every session and command that they started.
  package func stop() {
    let running = servers.withLock { servers in
      let running = servers
      servers = []
      return running
    }
    let victims = running + FixtureProcess.descendants(of: running)
    for process in victims { kill(process, SIGKILL) }
    for server in running { FixtureProcess.reap(server) }
  }

  /// The logs of the servers since their start.
  package func log() -> String {
    FixtureFiles.entries(directory).filter { $0.hasSuffix(".log") }
      .compactMap { try? FixtureFiles.read("\(directory)/\($0)") }.joined()
  }

  /// The number of processes that the servers have started: sessions and their commands.
  package var sessionCount: Int { FixtureProcess.descendants(of: servers.withLock { $0 }).count }

  /// Ends every connection, as a failed network does. The commands do not notice it.
  package func cutConnections() {
    for process in FixtureProcess.descendants(of: servers.withLock { $0 }) {
      let name = try? FixtureFiles.read("/proc/\(process)/comm")
      if name?.hasPrefix("sshd") == true { kill(process, SIGKILL) }
    }
  }

  /// Kills the sessions and their commands, and leaves the servers listening.
  package func killSessions() {
    for process in FixtureProcess.descendants(of: servers.withLock { $0 }) { kill(process, SIGKILL) }
  }
}
