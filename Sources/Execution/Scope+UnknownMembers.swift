import Expressions
import Planning

/// If the members do not agree, queries see empty lists, and `$cluster.members | all(.healthy)` is true.
extension Scope {
  private static let factsOfMembers: Set<String> = [
    "members", "voters", "learners", "groups", "leader", "missing", "diverged", "id", "term",
  ]

  /// Whether a query reads the `.member` of a node.
  func readsAMember(_ query: Query) -> Bool {
    query.variables.contains { needsObservation([$0.name] + $0.path) }
      && query.text.contains(/[.{,"]\s*member(?!\w)/)
  }

  /// Why these queries have no answer: they read members that are unknown. A step that reads `agreed` decides that
  /// case itself.
  func reasonForNoAnswer(to texts: [String]) -> String? {
    let unagreed = [("cluster", now), ("before", before)].filter { $1 != nil && $1?.membership == nil }
    guard !unagreed.isEmpty, !texts.contains(where: { $0.contains(".agreed") }) else { return nil }
    let queries = texts.compactMap { try? Query.compile($0) }
    let uses = queries.flatMap(\.variables)
    // A recovery has no members from its start, so there the word alone is too weak a sign.
    let readsANode =
      uses.contains {
        $0.name == "leader" || $0.path.contains("member") && needsObservation([$0.name] + $0.path)
      }
      || before?.membership != nil && queries.contains(where: readsAMember)
    return unagreed.first { name, _ in
      uses.contains { $0.name == name && $0.path.first.map(Self.factsOfMembers.contains) != false }
        || name == "cluster" && readsANode
    }.map { "belay could not check this; " + Observation.reasonForNoMembership($1) }
  }
}
