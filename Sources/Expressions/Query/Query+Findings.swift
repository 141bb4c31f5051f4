package import Model

extension Query {
  /// Why a query is not true, for example `$cluster.leader is "n2", $inputs.first.name is "n1"`. Shows both sides of a
  /// comparison, or else the query's variables. Empty if everything comes from the input.
  package func findings(_ input: Value, _ bindings: [String: Value] = [:]) -> String {
    var known: Set<String> = []
    return Explanation(query: self, bindings: bindings).findings(of: root, Subject(value: input))
      .filter { known.insert($0.text).inserted }
      .prefix(Self.findingLimit).map { "\($0.text) is \($0.value.summary)" }.joined(separator: ", ")
  }

  private static let findingLimit = 4

  /// The query on one line.
  package var line: String {
    text.split(whereSeparator: \.isNewline).map { $0.drop { $0 == " " } }.joined(separator: " ")
  }
}

/// The input of a part of the query, with its text. The query's own input has no text.
private struct Subject {
  var value: Value
  var text: String?
}

private struct Explanation {
  let query: Query
  let bindings: [String: Value]

  func findings(of node: QueryNode, _ subject: Subject) -> [(text: String, value: Value)] {
    switch node.kind {
    case .binary(.and, let a, let b):
      return findings(of: value(of: a, subject)?.isTruthy == true ? b : a, subject)
    case .binary(.or, let a, let b): return findings(of: a, subject) + findings(of: b, subject)
    case .binary(let operation, let a, let b) where operation.compares:
      return [a, b].flatMap { shown($0, subject) }
    case .pipe(let stages):
      guard let last = stages.last, let before = stages.dropLast().last else { return [] }
      let head = QueryNode(
        .pipe(Array(stages.dropLast())), Span(start: stages[0].span.start, end: before.span.end))
      guard let value = value(of: head, subject) else { return variables(in: node) }
      let found = findings(of: last, Subject(value: value, text: text(of: head, subject)))
      // A comparison names what it compares. `any(…)` and the like do not say which list they judge.
      return last.kind.isComparison ? found : shown(head, subject) + found
    default: return variables(in: node)
    }
  }

  private func shown(_ node: QueryNode, _ subject: Subject) -> [(text: String, value: Value)] {
    switch node.kind {
    case .literal: return []
    case .identity: return subject.text.map { [($0, subject.value)] } ?? []
    default: return value(of: node, subject).map { [(text(of: node, subject), $0)] } ?? []
    }
  }

  private func text(of node: QueryNode, _ subject: Subject) -> String {
    let bytes = Array(query.text.utf8)
    let end = min(node.span.end, bytes.count)
    let own = String(decoding: bytes[min(node.span.start, end)..<end], as: UTF8.self)
    return (subject.text.map { "\($0) | " } ?? "")
      + own.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  private func variables(in node: QueryNode) -> [(text: String, value: Value)] {
    let bytes = Array(query.text.utf8)
    return query.variables.filter { $0.offset >= node.span.start && $0.offset < node.span.end }.map { use in
      let value = use.path.reduce(bindings[use.name]) { $0?[$1] } ?? .null
      return (String(decoding: bytes[use.offset..<use.offset + use.length], as: UTF8.self), value)
    }
  }

  /// The first value; nil if there is none or an error.
  private func value(of node: QueryNode, _ subject: Subject) -> Value? {
    var first: Value?
    let evaluator = Evaluator(globals: bindings, limits: .standard, defersLast: false)
    try? evaluator.evaluate(node, subject.value, nil) { item in
      first = item
      throw Interrupt.stop(Evaluator.wholeQuery)
    }
    return first
  }
}

extension QueryNode.Kind {
  fileprivate var isComparison: Bool {
    switch self {
    case .binary(.and, _, _), .binary(.or, _, _), .pipe: true
    case .binary(let operation, _, _): operation.compares
    default: false
    }
  }
}

extension Value {
  private static let summaryLimit = 160

  /// A short text. Cluster members would take many lines, so only their names and health are shown.
  fileprivate var summary: String {
    let whole = excerpt(limit: Self.summaryLimit)
    guard whole.utf8.count >= Self.summaryLimit else { return whole }
    if let member = memberSummary { return member }
    guard case .array(let elements) = self else { return whole }
    let members = elements.prefix(16).compactMap(\.memberSummary)
    guard members.count == min(16, elements.count) else { return whole }
    return
      "[\(members.joined(separator: ", "))\(elements.count > 16 ? ", and \(elements.count - 16) more" : "")]"
  }

  private var memberSummary: String? {
    guard let name = self["name"], case .string = name, let health = self["health"]?.stringValue else {
      return nil
    }
    return "\(name.excerpt(limit: 40)) \(health)"
  }
}
