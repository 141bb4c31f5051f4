extension Sequence where Element: Hashable {
  /// Each element once, in the order of its first appearance.
  @inlinable package var withoutRepetitions: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}
