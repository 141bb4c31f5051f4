/// The cycles along `needs`. Each is found once, at the first of its `names`, and written as `a -> b -> a`.
func cycles<Name: Hashable>(among names: [Name], _ needs: [Name: [Name]]) -> [(start: Name, text: String)] {
  var found: Set<Name> = []
  return names.compactMap { name in
    guard !found.contains(name), let cycle = shortestCycle(through: name, needs) else { return nil }
    found.formUnion(cycle)
    return (name, (cycle + [name]).map { "\($0)" }.joined(separator: " -> "))
  }
}

private func shortestCycle<Name: Hashable>(through start: Name, _ needs: [Name: [Name]]) -> [Name]? {
  var cameFrom: [Name: Name] = [:]
  var pending: ArraySlice = [start]
  while let current = pending.popFirst() {
    for need in needs[current] ?? [] where cameFrom[need] == nil {
      if need == start { return sequence(first: current) { cameFrom[$0] }.reversed() }
      cameFrom[need] = current
      pending.append(need)
    }
  }
  return nil
}
