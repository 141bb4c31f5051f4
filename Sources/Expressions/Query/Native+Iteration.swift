internal import Model

/// The open work of `recurse`, `while` and `until`, which loop over this list instead of recursing.
private enum Pending {
  case emit(Value)
  case visit(Value)
  case grow(Value)
  case raise(any Error)
}

extension Native {
  static let iterationFunctions: [String: Function] = [
    "range/1": range, "range/2": range, "range/3": range,
    "recurse/0": { call, emit in
      try unfold(call, emit, grow: { try call.evaluator.iterate($0, optional: true, $1) })
    },
    "recurse/1": { call, emit in try unfold(call, emit, grow: { try call.apply(0, $0, $1) }) },
    "recurse/2": { call, emit in
      try unfold(call, emit) { item, visit in
        try call.apply(0, item) { next in
          try call.apply(1, next) { if $0.isTruthy { try visit(next) } }
        }
      }
    },
    "while/2": loop { item, holds in holds ? [.emit(item), .grow(item)] : [] },
    "until/2": loop { item, holds in holds ? [.emit(item)] : [.grow(item)] },
    // As in Debian's jq 1.6, `repeat` evaluates its argument for the same input again and again.
    "repeat/1": { call, emit in
      while true {
        try call.evaluator.charge()
        try call.apply(0, call.item, emit)
      }
    },
  ]

  /// A function with the arguments `condition; next`.
  private static func loop(_ choose: @escaping @Sendable (Value, Bool) -> [Pending]) -> Function {
    { call, emit in
      try unfold(
        call, emit, visit: { item in try call.results(0, item).flatMap { choose(item, $0.isTruthy) } },
        grow: { try call.apply(1, $0, $1) })
    }
  }

  private static func unfold(
    _ call: Call, _ emit: Emit, visit: (Value) throws -> [Pending] = { [.emit($0), .grow($0)] },
    grow: (Value, Emit) throws -> Void
  ) throws {
    var pending: [Pending] = [.visit(call.item)]
    while let next = pending.popLast() {
      try call.evaluator.charge()
      switch next {
      case .emit(let item): try emit(item)
      case .visit(let item): pending += try visit(item).reversed()
      case .grow(let item):
        var grown: [Pending] = []
        do {
          try grow(item) { child in grown.append(.visit(child)) }
        } catch {
          // Pass on the earlier values before the error.
          grown.append(.raise(error))
        }
        pending += grown.reversed()
      case .raise(let interrupt): throw interrupt
      }
    }
  }

  private static func range(_ call: Call, _ emit: Emit) throws {
    try call.combinations(of: Array(call.arguments.indices)) { values in
      let numbers = try values.map { try $0.number(or: "Range bounds must be numeric") }
      let (start, end) = numbers.count == 1 ? (0, numbers[0]) : (numbers[0], numbers[1])
      let step = numbers.count == 3 ? numbers[2] : 1
      var current = start
      while (step > 0 && current < end) || (step < 0 && current > end) {
        try call.evaluator.charge()
        try emit(.number(current))
        current += step
      }
    }
  }
}
