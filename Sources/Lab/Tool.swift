import Model
import Platform

/// A program of this machine that a lab needs.
struct Tool: Sendable {
  let path: String
  let name: String

  static var searchPath: String { "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" }

  /// No variable of the caller reaches the lab, such as a proxy, a token or a language.
  static var environment: [String: String] { ["PATH": searchPath, "LANG": "C.UTF-8", "ETCDCTL_API": "3"] }

  private static let packages = [
    "systemd-nspawn": "systemd-container", "ip": "iproute2", "iptables": "iptables",
    "sshd": "openssh-server", "ssh": "openssh-client", "ssh-keygen": "openssh-client",
    "etcd": "etcd-server", "etcdctl": "etcd-client", "unshare": "util-linux", "nsenter": "util-linux",
    "setsid": "util-linux",
  ]

  init(_ name: String) throws(LabError) {
    try Self.require([name])
    (self.name, path) = (name, Self.locate(name) ?? name)
  }

  /// The error names every program that is missing.
  static func require(_ names: [String]) throws(LabError) {
    let missing = names.filter { locate($0) == nil }
    if missing.isEmpty { return }
    let needed = Set(missing.compactMap { packages[$0] }).sorted().joined(separator: " ")
    throw LabError(
      "this machine lacks \(missing.joined(separator: ", "))",
      help: needed.isEmpty ? nil : "apt-get install --no-install-recommends \(needed)")
  }

  private static func locate(_ name: String) -> String? {
    let places = "\(searchPath):\(Host.environment("PATH") ?? "")".split(separator: ":")
    return places.lazy.map { Path.join(String($0), name) }.first { fileKind($0) == .file }
  }

  /// Runs the program and returns the result, whatever its exit status is.
  func attempt(_ arguments: [String], stdin: String = "", timeout: Duration = .seconds(30)) async throws
    -> SubprocessResult
  {
    let result = try await Subprocess(
      path, arguments, environment: Self.environment, stdin: Array(stdin.utf8), timeout: timeout
    ).run()
    if result.exit == .cancelled { throw CancellationError() }
    return result
  }

  /// Runs the program and returns its output. Any failure is an error.
  @discardableResult
  func run(_ arguments: [String], stdin: String = "", timeout: Duration = .seconds(30)) async throws -> String
  {
    let result = try await attempt(arguments, stdin: stdin, timeout: timeout)
    guard result.isSuccess else {
      let said = lastLines(result.stderr.text.isEmpty ? result.stdout.text : result.stderr.text)
      throw LabError("`\(([name] + arguments).joined(separator: " "))` failed (\(result.exit)): \(said)")
    }
    return result.stdout.text
  }
}

/// The end of a text, for messages.
func lastLines(_ text: String, _ count: Int = 5) -> String {
  text.split(whereSeparator: \.isNewline).suffix(count).joined(separator: "\n")
}

/// Polls until the condition holds. False if it times out.
func poll(
  atMost limit: Duration, every interval: Duration = .milliseconds(100), _ condition: () async throws -> Bool
) async throws -> Bool {
  let start = ContinuousClock.now
  while true {
    if try await condition() { return true }
    guard ContinuousClock.now - start < limit else { return false }
    try await Task.sleep(for: interval)
  }
}
