package import Model
import NodeScripts
package import Transport

/// Whether a node has what a run needs: a login, programs, a writable directory, room, and the right time.
package struct NodeCheckup: Sendable {
  package struct Problem: Sendable, Hashable {
    package var text: String
    package var help: String?

    package init(text: String, help: String? = nil) {
      self.text = text
      self.help = help
    }
  }

  package var node: NodeName
  /// For example `root, 31 GiB free`.
  package var facts = ""
  package var problems: [Problem] = []
  package var isReached = true

  private static let leastKiB = 100 << 10
  private static let mostSecondsOff = 5

  /// `now`: the seconds of this machine's clock, asked before and after.
  package static func examine(
    _ node: Node, through transport: any CommandTransport, now: @Sendable () -> Int
  ) async -> NodeCheckup {
    var checkup = NodeCheckup(node: node.name)
    let start = now()
    do throws(TransportFailure) {
      let result = try await transport.run(
        CommandRequest(node: node.name, command: NodeScript.checkup.command([]), timeout: .seconds(30)))
      guard result.exit.isSuccess else {
        checkup.problems = [Problem(text: result.failureText, help: "belay needs a POSIX shell as `sh`")]
        return checkup
      }
      checkup.read(result.stdout.text, between: start, and: now(), mayBecome: node.ssh.become != nil)
    } catch {
      checkup.isReached = false
      checkup.problems = [Problem(text: error.message, help: error.help)]
    }
    return checkup
  }

  private mutating func read(_ text: String, between start: Int, and end: Int, mayBecome: Bool) {
    var values: [String: String] = [:]
    for line in text.split(separator: "\n") {
      let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { values[String(parts[0])] = String(parts[1]) }
    }
    if let missing = values["missing"], !missing.isEmpty {
      problems.append(
        Problem(
          text: "there is no \(missing)", help: "on the node: apt-get install coreutils util-linux (or dnf)"))
    }
    if values["limited"] != nil, !mayBecome {
      problems.append(
        Problem(
          text: "\(values["user"] ?? "the login") is not root, and acts change services and files in /etc",
          help: "set `ssh: { become: root }` in the inventory, or log in as root"))
    }
    if let closed = values["closed"] {
      problems.append(
        Problem(
          text: "\(values["user"] ?? "the login") may not write in \(closed)",
          help: "log in as root, or set `ssh: { become: root }`"))
    }
    let free = values["free"].flatMap { Int($0) } ?? 0
    if free < Self.leastKiB {
      problems.append(
        Problem(
          text: "only \(free >> 10) MiB are free for belay's records",
          help: "see what fills the disk: belay exec \(node) -- 'du -xhd2 /var | sort -h | tail'"))
    }
    if let time = values["time"].flatMap({ Int($0) }) {
      let off = time < start ? time - start : time > end ? time - end : 0
      if abs(off) > Self.mostSecondsOff {
        problems.append(
          Problem(
            text: "its clock is \(abs(off)) s \(off < 0 ? "behind" : "ahead of") this machine's",
            help: "start a time service, such as chrony, on both"))
      }
    }
    facts = "\(values["user"] ?? "?"), \(free >> 20) GiB free"
  }
}
