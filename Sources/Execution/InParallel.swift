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

/// The first caller finds the answer, and the others wait for it. A `Task` would leave the executor of that caller.
actor SharedAnswer<Answer: Sendable> {
  private var answer: Answer?
  /// Nil until the first call.
  private var waiting: [CheckedContinuation<Answer, Never>]?

  func value(_ find: @Sendable () async -> Answer) async -> Answer {
    if let answer { return answer }
    if waiting != nil { return await withCheckedContinuation { waiting?.append($0) } }
    waiting = []
    let found = await find()
    answer = found
    while let waiter = waiting?.popLast() { waiter.resume(returning: found) }
    return found
  }
}
