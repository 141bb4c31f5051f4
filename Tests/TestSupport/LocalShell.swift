internal import Glibc
package import Platform

/// A node that is a directory of this machine. A real shell runs the commands there, as an ordinary user even if the
/// tests run as root, so they can change nothing outside the directory.
package final class LocalShell: Sendable {
  package enum Kind: String, CaseIterable, Sendable, CustomStringConvertible {
    /// The `sh` of this machine.
    case sh
    case dash, bash
    /// busybox, with its own applets in place of coreutils.
    case busybox

    package var description: String { rawValue }
    package var isInstalled: Bool { self == .sh || LocalShell.find(rawValue) != nil }
  }

  package let home: String
  private let scratch: ScratchDirectory
  private let programs: String
  private let path: String

  package init(_ kind: Kind = .sh) throws {
    scratch = ScratchDirectory()
    home = scratch.path(of: "home")
    programs = scratch.path(of: "bin")
    try makeDirectory(programs, mode: 0o755)
    try makeDirectory(home)
    if Self.isRoot {
      guard unsafe chmod(scratch.path, 0o711) == 0, unsafe chown(home, Self.nobody, Self.nobody) == 0 else {
        throw FixtureError("cannot hand \(home) over to an ordinary user")
      }
    }
    path = "\(programs):\(Self.systemPath)"
    if kind != .sh, let program = Self.find(kind.rawValue) {
      for name in ["sh"] + (kind == .busybox ? Self.applets : []) {
        guard unsafe symlink(program, "\(programs)/\(name)") == 0 else {
          throw FixtureError("cannot make a link to \(program)")
        }
      }
    }
  }

  /// The applets that Debian's busybox has. It has no `flock`.
  private static let applets = [
    "cat", "chmod", "chown", "cp", "cut", "df", "dirname", "du", "head", "id", "mkdir", "mktemp", "mv",
    "realpath",
    "rm", "setsid", "sha256sum", "sleep", "stat", "sync", "tail", "tar", "timeout", "touch", "tr",
  ]
  private static let systemPath = "/usr/sbin:/usr/bin:/sbin:/bin"
  private static let nobody: UInt32 = 65534
  package static var isRoot: Bool { geteuid() == 0 }

  private static func find(_ program: String) -> String? {
    systemPath.split(separator: ":").map { "\($0)/\(program)" }.first { fileKind($0) == .file }
  }

  /// Installs a program for the test. The node finds it before those of this machine.
  package func install(_ name: String, script: String) throws {
    // There may be a link to busybox.
    _ = unsafe unlink("\(programs)/\(name)")
    try replaceFile("\(programs)/\(name)", with: Array("#!/bin/sh\n\(script)\n".utf8), mode: 0o755)
  }

  /// Lets the node's shell run the command, as sshd would.
  package func run(
    _ command: String, stdin: [UInt8] = [], timeout: Duration = .seconds(20), outputLimit: Int = 1 << 20
  ) async throws -> SubprocessResult {
    var words = ["sh", "-c", command]
    if Self.isRoot {
      let user = "\(Self.nobody)"
      words = ["setpriv", "--reuid=\(user)", "--regid=\(user)", "--clear-groups", "--"] + words
    }
    return try await Subprocess(
      words[0], Array(words.dropFirst()),
      environment: [
        "PATH": path, "HOME": home, "LC_ALL": "C", "BELAY_LOCKS": "\(home)/.local/state/belay/locks",
      ],
      directory: home, stdin: stdin, outputLimit: outputLimit, timeout: timeout
    ).run()
  }

  /// The text of a file in the home directory, or nil.
  package func text(_ name: String) -> String? {
    (try? readFile(Path.join(home, name), limit: 1 << 24)).map { String(decoding: $0, as: UTF8.self) }
  }
}
