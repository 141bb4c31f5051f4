/// Lets only so many tasks do something at once.
actor Slots {
  private var free: Int
  private var waiting: ArraySlice<CheckedContinuation<Void, Never>> = []

  init(_ count: Int) { free = max(1, count) }

  nonisolated func holdingOne<Answer, Failure>(_ body: () async throws(Failure) -> Answer)
    async throws(Failure) -> Answer
  {
    await take()
    let result: Result<Answer, Failure>
    do { result = .success(try await body()) } catch { result = .failure(error) }
    await release()
    return try result.get()
  }

  private func take() async {
    if free > 0 { free -= 1 } else { await withCheckedContinuation { waiting.append($0) } }
  }

  private func release() {
    if let next = waiting.popFirst() { next.resume() } else { free += 1 }
  }
}
