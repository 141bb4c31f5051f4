/// The lab that the user wants.
package struct LabSpec: Sendable {
  /// `etcd`, or a system for which a script stands in.
  package var system: String
  package var members: Int
  package var spares: Int
  /// Where the lab keeps its inventory, keys and logs, e.g. `.belay/lab/etcd`.
  package var directory: String
  /// If nil, belay takes the best kind that this machine allows.
  package var kind: LabKind?
  /// The script that stands in for the system; nil for etcd, which really runs.
  package var standIn: String?
  /// Settings for the script, such as `speed`.
  package var settings: [String: String]

  package init(
    system: String = "etcd", members: Int = 3, spares: Int = 2, directory: String,
    kind: LabKind? = nil, standIn: String? = nil, settings: [String: String] = [:]
  ) {
    self.system = system
    self.members = members
    self.spares = spares
    self.directory = directory
    self.kind = kind
    self.standIn = standIn
    self.settings = settings
  }

  package static var realSystems: [String] { ["etcd"] }
  static var nodeLimit: Int { 30 }

  func validate() throws(LabError) {
    guard Self.realSystems.contains(system) || standIn != nil else {
      throw LabError(
        "there is no lab for \"\(system)\"",
        help: "labs exist for: \(Self.realSystems.joined(separator: ", "))")
    }
    guard members >= 1, spares >= 0, members <= Self.nodeLimit, members + spares <= Self.nodeLimit else {
      throw LabError(
        "a lab has at least 1 member and at most \(Self.nodeLimit) nodes, not \(members) + \(spares)",
        help: "try --members 3 --spares 2")
    }
  }
}

/// The kinds of nodes that a lab can have.
package enum LabKind: String, Sendable, Codable {
  /// Each node is a machine of its own: systemd, network, files and processes. Needs root.
  case machines
  /// Each node is an address of this machine with its own sshd and etcd; files and processes are shared.
  case loopback

  /// The limits of this kind of lab, in words for its users.
  package var missing: [String] {
    switch self {
    case .machines: []
    case .loopback:
      [
        "nodes share this machine's files and processes, so nothing outside the lab's directory is per node",
        "systemctl on a node is a small stand-in that knows only etcd (start, stop, restart, is-active, kill, …)",
        "no hosts to stop or reboot, no journalctl and no network faults",
        "runbooks that write /etc or /var/lib need root, and would change this machine",
      ]
    }
  }
}

package enum LabRole: String, Sendable, Codable {
  case member, spare
}
