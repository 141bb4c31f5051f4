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
  /// The callers that wait for the first one. Nil if no call is in progress.
  private var waiting: [CheckedContinuation<Answer, Never>]?

  /// If the answer is not kept, a caller that comes after it finds a new one.
  func value(isKept: Bool = true, _ find: @Sendable () async -> Answer) async -> Answer {
    if let answer { return answer }
    if waiting != nil { return await withCheckedContinuation { waiting?.append($0) } }
    waiting = []
    let found = await find()
    if isKept { answer = found }
    while let waiter = waiting?.popLast() { waiter.resume(returning: found) }
    waiting = nil
    return found
  }
}
