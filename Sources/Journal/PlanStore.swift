internal import Platform

/// Keeps saved plans with their signatures. The id of a plan is a name and 64 digits, such as `orders/7f3a…`.
package protocol PlanStore: Sendable {
  /// The ids with this prefix.
  func plans(beginningWith text: String) -> [String]
  /// The ids of plans that may still wait for an approval.
  func recentPlans() -> [String]
  /// The plan's file, with all signatures beside it that are available now.
  func file(ofPlan id: String) -> String
  /// Call this after each change. On return, others can get the plan and its signatures.
  func sharePlan(_ id: String) throws(JournalError)
}

/// The saved plans of one machine.
package struct PlanDirectory: Sendable {
  private let path: String

  init(_ path: String) { self.path = path }

  package var all: [String] {
    ((try? listDirectory(path)) ?? []).flatMap { name in
      ((try? listDirectory(Path.join(path, name))) ?? []).filter { $0.hasSuffix(Self.ending) }.map {
        "\(name)/\($0.dropLast(Self.ending.count))"
      }
    }.filter { Self.isID($0) }
  }

  package func file(of id: String) -> String { Path.join(path, id + Self.ending) }

  /// Signatures are files in this folder.
  package func signatures(of id: String) -> String { file(of: id) + ".approvals" }

  private static let ending = ".plan"

  /// Whether the text is an id, or with fewer digits the beginning of one. Nothing else may become a path.
  package static func isID(_ text: String, digits: ClosedRange<Int> = 64...64) -> Bool {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, digits.contains(parts[1].utf8.count) else { return false }
    return isFileName(parts[0]) && parts[1].utf8.allSatisfy { "0123456789abcdef".utf8.contains($0) }
  }

  /// Whether the text is a plain name for a file that is not hidden.
  package static func isFileName(_ text: some StringProtocol) -> Bool {
    let isPlain = text.unicodeScalars.allSatisfy {
      $0.isASCII
        && ($0.properties.isAlphabetic || ("0"..."9").contains($0) || "@._-".unicodeScalars.contains($0))
    }
    return isPlain && !text.isEmpty && text.utf8.count <= 200 && !text.hasPrefix(".") && !text.hasPrefix("-")
  }
}
