import Model

/// Keeps what many runbooks share: their system, and the runbooks that they call.
package final class LibraryCache {
  /// belay checks a runbook against the clusters, and against the system of its caller if it names none.
  struct Call: Hashable {
    var path: String
    var systemFile: String
    var clusters: [SourceLocation]?
  }

  private var systems: [[String]: LoadResult<ClusterSystem>] = [:]
  var called: [Call: LoadResult<LoadedRunbook>] = [:]

  package init() {}

  /// `homes`: the directories that may contain the system.
  func system(
    _ homes: [String], _ load: ([String]) -> LoadResult<ClusterSystem>
  ) -> LoadResult<ClusterSystem> {
    if let known = systems[homes] { return known }
    let result = load(homes)
    systems[homes] = result
    return result
  }
}
