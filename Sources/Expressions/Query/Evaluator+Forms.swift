internal import Model

extension Evaluator {
  /// `.[]`
  func iterate(_ target: Value, optional: Bool = false, at span: Span = .hidden, _ emit: Emit) throws {
    switch target {
    case .array(let elements):
      for element in elements {
        try charge()
        try emit(element)
      }
    case .object(let object):
      for (_, value) in object.entries {
        try charge()
        try emit(value)
      }
    default:
      if !optional { throw Interrupt.failure(.string("Cannot iterate over \(described(target))"), span) }
    }
  }

  /// `[.[]]`
  func elements(of value: Value) throws -> [Value] {
    var elements: [Value] = []
    try iterate(value) { elements.append($0) }
    return elements
  }

  func binary(
    _ operation: BinaryOperator, _ left: QueryNode, _ right: QueryNode, at span: Span, _ item: Value,
    _ scope: Environment?, _ emit: Emit
  ) throws {
    /// jq uses the right side for the outer loop: `(1,2) + (10,20)` gives 11, 12, 21, 22.
    func combine(_ function: (Value, Value) throws -> Value) throws {
      try values(right, item, scope) { b in
        try values(left, item, scope) { a in try emit(placingErrors(at: span) { try function(a, b) }) }
      }
    }
    func compare(_ accepts: (Order) -> Bool) throws {
      try combine { a, b in
        if let mismatch = Mismatch(a, at: left.span, against: b) ?? Mismatch(b, at: right.span, against: a) {
          firstMismatch = firstMismatch ?? mismatch
          if let resultOfMismatches { return .bool(resultOfMismatches) }
        }
        return .bool(accepts(try order(a, b)))
      }
    }
    switch operation {
    case .add: try combine(add)
    case .subtract: try combine(subtract)
    case .multiply: try combine(multiply)
    case .divide: try combine(divide)
    case .remainder: try combine(remainder)
    case .equal: try combine { .bool(try order($0, $1) == .equal) }
    case .notEqual: try combine { .bool(try order($0, $1) != .equal) }
    case .less: try compare { $0 == .less }
    case .lessOrEqual: try compare { $0 != .greater }
    case .greater: try compare { $0 == .greater }
    case .greaterOrEqual: try compare { $0 != .less }
    case .and, .or:
      let decisive = operation == .or
      try values(left, item, scope) { a in
        if a.isTruthy == decisive { return try emit(.bool(decisive)) }
        try values(right, item, scope) { try emit(.bool($0.isTruthy)) }
      }
    case .alternative:
      var found = false
      try evaluate(left, item, scope) { result in
        guard result.isTruthy else { return }
        found = true
        try emit(result)
      }
      if !found { try evaluate(right, item, scope, emit) }
    }
  }

  /// As in jq 1.6, `try` also catches errors from later parts of the pipe, and the early end of a surrounding `first`.
  func attempt(_ body: QueryNode, _ handler: QueryNode?, _ item: Value, _ scope: Environment?, _ emit: Emit)
    throws
  {
    do {
      try evaluate(body, item, scope, emit)
    } catch Interrupt.failure(let message, _) {
      if let handler { try evaluate(handler, message, scope, emit) }
    } catch Interrupt.stop(let id) where id != Self.wholeQuery {
      if let handler { try evaluate(handler, ["__jq": .integer(id - 1)], scope, emit) }
    }
  }

  func reduce(
    _ pattern: Pattern, from initial: Value, _ update: QueryNode, _ item: Value, _ scope: Environment?
  ) throws -> Value {
    var state = initial
    try bind(pattern[...], item, scope) { scope in
      let before = state
      // As in jq 1.6, an update without a value gives null.
      state = .null
      try values(update, before, scope) { state = $0 }
    }
    return state
  }

  func foreach(
    _ pattern: Pattern, from initial: Value, _ update: QueryNode, _ extract: QueryNode?, _ item: Value,
    _ scope: Environment?, _ emit: Emit
  ) throws {
    var state = initial
    try bind(pattern[...], item, scope) { scope in
      try values(update, state, scope) { next in
        state = next
        guard let extract else { return try emit(next) }
        try values(extract, next, scope, emit)
      }
    }
  }

  /// Calls `body` once for each possible binding of the variables.
  func bind(
    _ pattern: Pattern.SubSequence, _ item: Value, _ scope: Environment?,
    _ body: (Environment?) throws -> Void
  ) throws {
    guard let variable = pattern.first else { return try body(scope) }
    try values(variable.value, item, scope) { value in
      if pattern.count == 1 { try charge() }
      try bind(pattern.dropFirst(), item, Environment(variable.id, .value(value), scope), body)
    }
  }

  func array(_ inner: QueryNode?, _ item: Value, _ scope: Environment?) throws -> Value {
    guard let inner else { return .array([]) }
    var elements: [Value] = []
    try values(inner, item, scope) { value in
      try checkDepth(of: value, under: 1)
      elements.append(value)
    }
    return .array(elements)
  }

  func object(
    _ members: ArraySlice<QueryNode.Member>, _ built: Value.Object, _ item: Value, _ scope: Environment?,
    _ emit: Emit
  ) throws {
    guard let member = members.first else { return try emit(.object(built)) }
    try values(member.key, item, scope) { key in
      let span = member.key.span
      let name = try placingErrors(at: span) { try key.objectKey }
      let node =
        try member.value ?? QueryNode(.literal(placingErrors(at: span) { try item.member(key) }), span)
      try values(node, item, scope) { value in
        try checkDepth(of: value, under: 1)
        var built = built
        built[name] = value
        try object(members.dropFirst(), built, item, scope, emit)
      }
    }
  }
}
