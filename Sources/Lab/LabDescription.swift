/// The current state of a lab.
package struct LabDescription: Sendable, Equatable {
  package var system: String
  package var cluster: String
  package var kind: LabKind
  /// It is part of the name of everything that this lab has created outside its directory.
  package var id: String
  package var directory: String
  package var files: LabFiles
  package var user: String
  package var nodes: [LabNode]
  /// True when `up` found it running and changed nothing.
  package var wasAlreadyUp = false

  /// What this kind of lab cannot do; empty for real machines.
  package var missing: [String] { kind.missing }
}

package struct LabNode: Sendable, Equatable {
  package var name: String
  package var address: String
  package var port: Int
  /// The role that the node was created with. A runbook may have changed it since.
  package var role: LabRole
  package var condition: LabCondition
  /// The result of `systemctl is-active` for the system's service; nil if the node cannot be asked.
  package var service: String?
}

package enum LabCondition: String, Sendable {
  case running
  /// Switched off by a fault: `start-host` brings it back.
  case stopped
  /// Nothing is left of it, for instance after a restart of this machine.
  case gone
}
