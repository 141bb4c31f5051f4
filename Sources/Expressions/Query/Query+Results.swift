internal import Model

extension Query {
  /// A literal key in a query, with its byte range.
  package struct WrittenKey: Hashable, Sendable {
    package var name: String
    package var offset: Int
    package var length: Int
  }

  /// The keys of each object that the query may return. Leaves out objects with computed keys.
  package var writtenResults: [[WrittenKey]] { root.writtenResults }
}

extension QueryNode {
  fileprivate var writtenResults: [[Query.WrittenKey]] {
    switch kind {
    case .pipe(let stages): return stages.last?.writtenResults ?? []
    case .bind(_, let body), .define(_, let body): return body.writtenResults
    case .condition(_, let a, let b), .binary(.alternative, let a, let b):
      return a.writtenResults + b.writtenResults
    case .object(let members):
      let keys = members.compactMap { member -> Query.WrittenKey? in
        guard case .literal(.string(let name)) = member.key.kind else { return nil }
        let span = member.key.span
        return Query.WrittenKey(name: name, offset: span.start, length: max(1, span.end - span.start))
      }
      return keys.count == members.count ? [keys] : []
    default: return []
    }
  }
}
