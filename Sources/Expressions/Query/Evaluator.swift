internal import Model

typealias Emit = (Value) throws -> Void

/// Evaluates a query and passes each result to a closure. So it computes no unneeded results, and backtracking is a
/// simple return. Use a new evaluator for each evaluation.
final class Evaluator {
  let globals: [String: Value]
  let limits: QueryLimits
  private var steps = 0
  private var depth = 0
  /// The nested calls of `passOn`. They use less stack than an evaluation, so three times as many are allowed.
  private var chain = 0
  private var lastStop = Evaluator.wholeQuery
  var expressions: [Value: RegularExpression] = [:]
  var firstMismatch: Mismatch?
  /// Nil orders values of different types as jq does.
  var resultOfMismatches: Bool?

  static let wholeQuery = 0
  /// Deeper evaluations continue on a larger stack, because a thread of Swift's pool has only 512 KB.
  private static let shallowDepth = 40
  private static let shallowChain = 50
  private static let deepStackBytes = 256 << 20

  /// Whether to pass on the last value of a part only after the part has returned, which keeps long chains flat. Later
  /// errors then do not reach a `try` inside the part, as they do in jq 1.6. So this is only for queries without `try`.
  private let defersLast: Bool

  init(globals: [String: Value], limits: QueryLimits, defersLast: Bool) {
    self.globals = globals
    self.limits = limits
    self.defersLast = defersLast
  }

  /// Counts a step. Every loop and every walk over data calls this, so that no query runs too long.
  func charge(_ count: Int = 1) throws {
    steps &+= count
    guard steps <= limits.steps else { throw exceeded("the query takes more than \(limits.steps) steps") }
  }

  func chargeString(bytes: Int) throws {
    guard bytes <= limits.stringBytes else {
      throw exceeded("the query builds a string of more than \(limits.stringBytes) bytes")
    }
    try charge(bytes >> 6)
  }

  /// Runs `body`, which can end early by throwing the given interrupt. Each use stops only itself.
  func stoppable(_ body: (Interrupt) throws -> Void) throws {
    lastStop += 1
    let id = lastStop
    do {
      try body(.stop(id))
    } catch Interrupt.stop(id) {}
  }

  func evaluate(_ node: QueryNode, _ item: Value, _ scope: Environment?, _ emit: Emit) throws {
    try charge()
    depth += 1
    defer { depth -= 1 }
    guard depth <= limits.depth else {
      throw Interrupt.limit("the query nests more than \(limits.depth) evaluations", node.span)
    }
    guard depth == Self.shallowDepth else { return try dispatch(node, item, scope, emit) }
    let unavailable: any Error = exceeded("belay cannot start a thread for a deep query")
    try onStack(ofBytes: Self.deepStackBytes, unavailable: unavailable) {
      try dispatch(node, item, scope, emit)
    }
  }

  private func dispatch(_ node: QueryNode, _ item: Value, _ scope: Environment?, _ emit: Emit) throws {
    switch node.kind {
    case .identity: try emit(item)
    case .literal(let value): try emit(value)
    case .global(let name): try emit(globals[name] ?? .null)
    case .index(let target, let key, let optional):
      // The key is the outer loop, as in jq.
      try values(key, item, scope) { key in
        try evaluate(target, item, scope) { target in
          guard optional else { return try emit(placingErrors(at: node.span) { try target.member(key) }) }
          if let value = try? target.member(key) { try emit(value) }
        }
      }
    case .iterate(let target, let optional):
      try evaluate(target, item, scope) { try iterate($0, optional: optional, at: node.span, emit) }
    case .pipe(let stages): try pipe(stages[...], item, scope, emit)
    case .comma(let parts):
      for part in parts { try evaluate(part, item, scope, emit) }
    case .binary(let operation, let left, let right):
      try binary(operation, left, right, at: node.span, item, scope, emit)
    case .condition(let test, let then, let otherwise):
      try values(test, item, scope) { try evaluate($0.isTruthy ? then : otherwise, item, scope, emit) }
    case .attempt(let body, let handler): try attempt(body, handler, item, scope, emit)
    case .reduce(let pattern, let initial, let update):
      try values(initial, item, scope) { try emit(reduce(pattern, from: $0, update, item, scope)) }
    case .foreach(let pattern, let initial, let update, let extract):
      try values(initial, item, scope) { try foreach(pattern, from: $0, update, extract, item, scope, emit) }
    case .bind(let pattern, let body):
      try bind(pattern[...], item, scope) { try evaluate(body, item, $0, emit) }
    case .define(let definition, let body):
      try evaluate(body, item, Environment(definition.id, .definition(definition), scope), emit)
    case .array(let inner): try emit(array(inner, item, scope))
    case .object(let members): try object(members[...], .init(), item, scope, emit)
    case .local(let id, let arguments):
      guard let name = scope?.find(id) else { return }
      try Call(evaluator: self, arguments: arguments, item: item, scope: scope).run(name, emit)
    case .builtIn(let function, let arguments):
      let call = Call(evaluator: self, arguments: arguments, item: item, scope: scope)
      try placingErrors(at: node.span) { try function(call, emit) }
    }
  }

  private func pipe(_ stages: ArraySlice<QueryNode>, _ item: Value, _ scope: Environment?, _ emit: Emit)
    throws
  {
    let first = stages[stages.startIndex]
    guard stages.count > 1 else { return try evaluate(first, item, scope, emit) }
    try deferringLast(first, item, scope) { try pipe(stages.dropFirst(), $0, scope, emit) }
  }

  /// The same as `evaluate`, but it may pass on the last value late.
  func values(_ node: QueryNode, _ item: Value, _ scope: Environment?, _ emit: Emit) throws {
    if case .literal(let value) = node.kind, mayChain { return try passOn(value, emit) }
    if case .local(let id, _) = node.kind, mayChain, case .value(let value)? = scope?.find(id)?.binding {
      return try passOn(value, emit)
    }
    try deferringLast(node, item, scope, emit)
  }

  /// A longer chain must go through `evaluate`, which moves it to the large stack.
  private var mayChain: Bool { chain < Self.shallowChain || depth >= Self.shallowDepth }

  private func passOn(_ value: Value, _ emit: Emit) throws {
    chain += 1
    defer { chain -= 1 }
    guard chain / 3 <= limits.depth else {
      throw exceeded("the query nests more than \(limits.depth) evaluations")
    }
    try emit(value)
  }

  /// Passes on each value when the next one arrives, and the last one after the node has returned.
  private func deferringLast(_ node: QueryNode, _ item: Value, _ scope: Environment?, _ emit: Emit) throws {
    guard defersLast, node.height > 1, mayChain else { return try evaluate(node, item, scope, emit) }
    var waiting: Value?
    do {
      try evaluate(node, item, scope) { next in
        if let ready = waiting.take() { try emit(ready) }
        waiting = next
      }
    } catch {
      // Pass on the last value before the error.
      if let ready = waiting { try passOn(ready, emit) }
      throw error
    }
    if let ready = waiting { try passOn(ready, emit) }
  }
}
