extension Query {
  /// The byte range of each default that is compared alone: `.a // 0 > 1` means `.a // (0 > 1)`, and any `.a` passes.
  package var comparedDefaults: [Range<Int>] { root.comparedDefaults }
}

extension QueryNode {
  fileprivate var comparedDefaults: [Range<Int>] {
    let below = kind.children.flatMap { $0?.comparedDefaults ?? [] }
    guard case .binary(.alternative, _, let fallback) = kind, fallback.comparesAConstant else { return below }
    return [fallback.span.start..<fallback.span.end] + below
  }

  private var comparesAConstant: Bool {
    guard case .binary(let operation, let left, _) = kind else { return false }
    switch left.kind {
    case .literal, .array(nil), .object: return operation.compares
    default: return [.and, .or].contains(operation) && left.comparesAConstant
    }
  }
}
