import Lab
import Model
import Platform
import TestSupport
import Testing

/// Brings up a lab in which one script imitates a system, and takes it down after the suite, however the suite ends.
struct StandInLab: SuiteTrait, TestScoping {
  @TaskLocal static var current: LabDescription?

  /// The script that sets it up: `etcd-tls` is a lab of etcd.
  var system: String
  var members = 3
  var spares = 2
  /// Settings for the script, such as its speed relative to the real system.
  var settings = ["speed": "20"]

  var isRecursive: Bool { false }

  static var isPossible: Bool { Host.isRoot && fileKind("/usr/bin/systemd-nspawn") == .file }
  static var obstacle: Comment { "needs root and systemd-container" }

  @concurrent func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @concurrent @Sendable () async throws -> Void
  ) async throws {
    let scratch = ScratchDirectory()
    let directory = scratch.path(of: "lab")
    let script = Path.join(BelayProgram.packageRoot, "lab/standins/\(system).py")
    let lab = try await LabControl.up(
      LabSpec(
        system: system.replacing("-tls", with: ""), members: members, spares: spares, directory: directory,
        kind: .machines,
        standIn: script, settings: settings))
    do {
      try await lab.useSudo()
      try await Self.$current.withValue(lab) { try await function() }
    } catch {
      try await LabControl.down(directory: directory)
      throw error
    }
    #expect(try await LabControl.down(directory: directory))
  }

  static var lab: LabDescription { get throws { try #require(current) } }
}

/// One line of the log that the stand-ins of all nodes share.
struct StandInCall: CustomStringConvertible {
  var node: String
  /// The words of a command, or a request such as `POST /admin/cluster/remove`.
  var text: String
  var result: String

  var description: String { "\(node): \(text) -> \(result)" }
}

extension LabDescription {
  /// From now on belay logs in as a user who may only use sudo. The lab of etcd tests logins as root.
  /// sshd is restarted, because `reload` returns while it does not listen yet.
  fileprivate func useSudo() async throws {
    let key = try FixtureFiles.read(files.identity + ".pub")
    for node in nodes {
      _ = try await output(
        node.name,
        """
        useradd --create-home --password '*' ops && install -d ~ops/.ssh && echo '\(key)' > ~ops/.ssh/authorized_keys &&
          echo 'ops ALL=(root) NOPASSWD: ALL' > /etc/sudoers.d/ops &&
          sed -i 's/^AllowUsers root$/& ops/' /etc/ssh/sshd_config && systemctl restart ssh
        """)
    }
    let inventory = try FixtureFiles.read(files.inventory)
    try #require(inventory.contains("  user: root\n"))
    try FixtureFiles.write(
      inventory.replacing("  user: root\n", with: "  user: ops\n  become: root\n"), to: files.inventory)
  }

  /// Restores the initial settings and services of the nodes, the shared state, the faults and the log.
  func reset() async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for node in nodes { group.addTask { _ = try await output(node.name, "standin reset") } }
      try await group.waitForAll()
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for node in members {
        group.addTask {
          _ = try await output(node.name, "timeout 30 sh -c 'until standin ready; do sleep 0.1; done'")
        }
      }
      try await group.waitForAll()
    }
  }

  /// The state of the cluster as one text, for comparisons.
  func snapshot() async throws -> String { try await output(nodes[0].name, "standin snapshot") }

  /// Makes the system fail in a way that its script knows.
  func fault(in system: String, _ words: String) async throws {
    _ = try await output(nodes[0].name, "standin fault \(words)")
  }

  func heal() async throws { _ = try await output(nodes[0].name, "standin heal") }

  /// All calls since the lab was reset, in their order.
  func calls() throws -> [StandInCall] {
    let log = Path.join(files.shared, "calls.jsonl")
    guard fileKind(log) != nil else { return [] }
    return try String(decoding: readFile(log, limit: 64 << 20), as: UTF8.self).split(separator: "\n").map {
      let line = try JSONReader.parse(Array($0.utf8))
      return StandInCall(
        node: line["node"]?.stringValue ?? "", text: line["call"]?.stringValue ?? "",
        result: line["result"]?.stringValue ?? "")
    }
  }
}
