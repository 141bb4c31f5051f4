/// Runs `body` for at most `limit` items at a time. The results are in the order of the items.
package func inParallel<Item: Sendable, Result: Sendable>(
  _ items: [Item], atMost limit: Int = .max, _ body: @escaping @Sendable (Item) async throws -> Result
) async rethrows -> [Result] {
  try await withThrowingTaskGroup(of: (Int, Result).self) { group in
    var results: [Int: Result] = [:]
    for (index, item) in items.enumerated() {
      if index >= limit, let (done, result) = try await group.next() { results[done] = result }
      group.addTask { (index, try await body(item)) }
    }
    for try await (done, result) in group { results[done] = result }
    return items.indices.compactMap { results[$0] }
  }
}
