/// A loaded and checked runbook.
package struct Runbook: Sendable {
  package var name: RunbookName
  package var summary: String
  /// The command name: `belay VERB NODE` runs this runbook on clusters of its system.
  package var verb: String?
  package var covers: [String] = []
  package var inputs: [InputDeclaration] = []
  /// In the order of the file.
  package var steps: [Step] = []
  /// The confirmation phrase for the whole runbook, like a step's `danger:`.
  package var danger: ScalarText?
  /// The input with members that are lost for good. The cluster is locked without them.
  package var lost: String?
  /// The problems that a diagnosis looks for; empty for other runbooks.
  package var findings: [Finding] = []
  package var location: SourceLocation

  package init(name: RunbookName, summary: String, location: SourceLocation) {
    self.name = name
    self.summary = summary
    self.location = location
  }

  package var system: SystemName? { name.system }
}

extension RunbookName {
  /// The directory: `etcd` in `etcd/add-node`.
  package var directory: String? {
    let parts = rawValue.split(separator: "/")
    return parts.count > 1 ? String(parts[0]) : nil
  }

  /// Nil for a runbook without a system. Those in `common` are for the runbooks of all systems.
  package var system: SystemName? { directory.flatMap { $0 == "common" ? nil : SystemName($0) } }

  /// `add-node` in `etcd/add-node`.
  package var last: String { rawValue.split(separator: "/").last.map(String.init) ?? rawValue }
}

package enum NodeState: String, CaseIterable, Codable, Sendable {
  case member, spare
}
