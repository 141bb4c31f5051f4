/// A name with its own type, so that the compiler notices mix-ups.
package protocol Identifier: RawRepresentable, Hashable, Comparable, Codable, Sendable,
  CustomStringConvertible, JSONField
where RawValue == String {
  init(rawValue: String)
}

extension Identifier {
  package init(_ text: String) { self.init(rawValue: text) }
  package var description: String { rawValue }
  package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// A node of the inventory, reached over SSH.
package struct NodeName: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}

extension NodeName {
  /// The machine that belay itself runs on: `at: controller`.
  package static let controller = NodeName("controller")
}

package struct ClusterName: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}

/// The name of a kind of clustered software, such as `etcd`.
package struct SystemName: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}

/// For example `etcd/add-node`: the system and the runbook's own name.
package struct RunbookName: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}

package struct StepID: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}

package struct RunID: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}

/// The id that the cluster software gives a member, for example etcd's hexadecimal member id.
package struct MemberID: Identifier {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
}
