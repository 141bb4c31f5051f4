/// Which step needs which: the steps in `needs:`, or else the step above.
package final class StepGraph {
  package private(set) var needs: [StepID: [StepID]] = [:]
  private let steps: [StepID]
  /// A cache, because every expression of a step asks for its ancestors.
  private var known: [StepID: Set<StepID>] = [:]

  package init(_ steps: [(id: StepID, needs: [StepID]?)]) {
    self.steps = steps.map(\.id)
    for (index, step) in steps.enumerated() {
      needs[step.id] = step.needs ?? (index > 0 ? [steps[index - 1].id] : [])
    }
  }

  /// Ignores a need that names no step. Loading reports it.
  package convenience init(_ steps: [Step]) {
    let ids = Set(steps.map(\.id))
    self.init(steps.map { ($0.id, $0.needs?.map(\.value).filter(ids.contains)) })
  }

  /// Every step once, after all steps that it needs, and otherwise in the written order. Nil if the needs form a cycle.
  package var order: [StepID]? {
    var open = steps.map { needs[$0]?.count ?? 0 }
    var dependants: [StepID: [Int]] = [:]
    for (index, step) in steps.enumerated() {
      for need in needs[step] ?? [] { dependants[need, default: []].append(index) }
    }
    var ready = steps.indices.filter { open[$0] == 0 }
    var order: [StepID] = []
    while !ready.isEmpty {
      let step = steps[ready.removeFirst()]
      order.append(step)
      for dependant in dependants[step] ?? [] {
        open[dependant] -= 1
        if open[dependant] == 0 { ready.insert(dependant, at: ready.firstIndex(after: dependant)) }
      }
    }
    return order.count == steps.count ? order : nil
  }

  /// Every step that finishes before `id` starts.
  package func ancestors(of id: StepID) -> Set<StepID> {
    if let known = known[id] { return known }
    var found: Set<StepID> = []
    var pending = needs[id] ?? []
    while let next = pending.popLast() {
      if found.insert(next).inserted { pending += needs[next] ?? [] }
    }
    known[id] = found
    return found
  }
}

extension [Int] {
  /// The position of the first larger number in a sorted list, by binary search.
  package func firstIndex(after number: Int) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if self[middle] <= number { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
