internal import Model

/// The built-in functions that are written in Swift.
enum Native {
  /// Evaluates its arguments itself, as often as it needs.
  typealias Function = @Sendable (Call, Emit) throws -> Void
  /// Computes one value from the input and one value of each argument.
  typealias ValueFunction = @Sendable (Value, [Value], Evaluator) throws -> Value

  /// All functions by `name/arity`.
  static let table: [String: Function] = {
    let simple = [typeFunctions, mathFunctions, textFunctions, arrayFunctions, entryFunctions, dateFunctions]
    let others = [flowFunctions, iterationFunctions, orderFunctions, patternFunctions]
    return (simple.map { $0.mapValues(function) } + others).reduce(into: [:]) { $0.merge($1) { $1 } }
  }()

  /// The last argument is the outer loop, as in jq.
  static func function(_ compute: @escaping ValueFunction) -> Function {
    { call, emit in
      if call.arguments.isEmpty { return try emit(compute(call.item, [], call.evaluator)) }
      try call.combinations(of: call.arguments.indices.reversed()) {
        try emit(compute(call.item, $0, call.evaluator))
      }
    }
  }

  // MARK: Functions behind the syntax

  /// `-a`
  static let negation = function { _, arguments, _ in
    guard let negated = arguments[0].negated else {
      throw failure("\(described(arguments[0])) cannot be negated")
    }
    return negated
  }

  /// `"a\(b)c"`, after each piece has become a string.
  static let interpolation = function { _, pieces, evaluator in
    let texts = pieces.compactMap(\.stringValue)
    try evaluator.chargeString(bytes: texts.reduce(0) { $0 + $1.utf8.count })
    return .string(texts.joined())
  }

  /// `a as {(key): …}`, which is `a[key]` for strings only.
  static let field = function { _, arguments, _ in
    let (whole, key) = (arguments[0], arguments[1])
    guard case .string = key else { throw failure("Cannot index \(whole.typeName) with \(key.typeName)") }
    return try whole.member(key)
  }
}

/// One call of a function.
struct Call {
  let evaluator: Evaluator
  let arguments: [QueryNode]
  let item: Value
  let scope: Environment?

  /// The values of an argument for the call's own input.
  func values(_ index: Int, _ emit: Emit) throws { try evaluator.values(arguments[index], item, scope, emit) }

  /// Evaluates an argument for another input.
  func apply(_ index: Int, _ item: Value, _ emit: Emit) throws {
    try evaluator.evaluate(arguments[index], item, scope, emit)
  }

  /// All values of an argument for another input.
  func results(_ index: Int, _ item: Value) throws -> [Value] {
    var results: [Value] = []
    try apply(index, item) { results.append($0) }
    return results
  }

  /// Every combination of the values of these arguments. The first index is the outer loop. `body` gets one value for
  /// each argument of the call, and null for those that are not listed.
  func combinations(of indices: [Int], _ body: ([Value]) throws -> Void) throws {
    var chosen = [Value](repeating: .null, count: arguments.count)
    func choose(_ rest: ArraySlice<Int>) throws {
      guard let index = rest.first else { return try body(chosen) }
      try values(index) { value in
        chosen[index] = value
        try choose(rest.dropFirst())
      }
    }
    try choose(indices[...])
  }

  /// Evaluates the variable, parameter or function at the head of an environment.
  func run(_ name: Environment, _ emit: Emit) throws {
    switch name.binding {
    case .value(let value): try emit(value)
    case .closure(let body, let scope): try evaluator.evaluate(body, item, scope, emit)
    case .definition(let definition):
      try combinations(of: arguments.indices.filter { definition.parameters[$0].variable != nil }) { values in
        var inner = name
        for (index, parameter) in definition.parameters.enumerated() {
          inner = Environment(parameter.id, closure(arguments[index]), inner)
          if let variable = parameter.variable { inner = Environment(variable, .value(values[index]), inner) }
        }
        try evaluator.evaluate(definition.body, item, inner, emit)
      }
    }
  }

  /// Reuses the binding of a parameter that is passed on. Otherwise recursion would build an ever longer chain.
  private func closure(_ argument: QueryNode) -> Environment.Binding {
    guard case .local(let id, _) = argument.kind, let known = scope?.find(id)?.binding, case .closure = known
    else { return .closure(argument, scope) }
    return known
  }
}
