import Model

/// Keeps loaded systems, because many runbooks share one.
package final class SystemCache {
  private var loaded: [[String]: LoadResult<ClusterSystem>] = [:]

  package init() {}

  /// `homes`: the directories that may contain the system.
  func system(
    _ homes: [String], _ load: ([String]) -> LoadResult<ClusterSystem>
  ) -> LoadResult<ClusterSystem> {
    if let known = loaded[homes] { return known }
    let result = load(homes)
    loaded[homes] = result
    return result
  }
}
