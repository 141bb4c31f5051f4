internal import Model

extension Native {
  static let flowFunctions: [String: Function] = [
    "empty/0": { _, _ in },
    "error/0": { call, _ in try raise(call.item) },
    "error/1": { call, _ in try call.values(0, raise) },
    "select/1": { call, emit in
      try call.values(0) { if $0.isTruthy { try emit(call.item) } }
    },
    "map/1": { call, emit in
      let evaluator = call.evaluator
      var elements: [Value] = []
      try evaluator.iterate(call.item) { element in
        try call.apply(0, element) { result in
          try evaluator.checkDepth(of: result, under: 1)
          elements.append(result)
        }
      }
      try emit(.array(elements))
    },
    "first/1": { call, emit in try take(1, of: 0, call, emit) },
    "limit/2": { call, emit in
      try call.values(0) { count in
        guard let count = count.numberValue else {
          if Value.order(count, .number(0)) == .less { return try call.apply(1, call.item, emit) }
          throw failure("\(described(count)) and \(described(.number(1))) cannot be subtracted")
        }
        if count < 0 { return try call.apply(1, call.item, emit) }
        try take(max(1, wholeIndex(count.rounded(.up))), of: 1, call, emit)
      }
    },
    "last/1": { call, emit in
      var last = Value.null
      try call.values(0) { value in last = value }
      try emit(last)
    },
    "nth/2": { call, emit in
      try call.values(0) { index in
        let index = try index.number(or: "\(described(index)) and \(described(.number(1))) cannot be added")
        guard index >= 0 else { throw failure("nth doesn't support negative indices") }
        var last = Value.null
        try take(wholeIndex(index.rounded(.up)) + 1, of: 1, call) { item in last = item }
        try emit(last)
      }
    },
    "isempty/1": { call, emit in
      var isEmpty = true
      try take(1, of: 0, call) { _ in isEmpty = false }
      try emit(.bool(isEmpty))
    },
    "any/0": any, "any/1": any, "any/2": any, "all/0": all, "all/1": all, "all/2": all,
  ]

  /// As in jq, an error with the message null only ends its branch.
  private static func raise(_ message: Value) throws {
    if case .null = message { return }
    throw Interrupt.failure(message, .hidden)
  }

  private static func take(_ count: Int, of argument: Int, _ call: Call, _ emit: Emit) throws {
    var left = count
    try call.evaluator.stoppable { stop in
      try call.apply(argument, call.item) { item in
        left -= 1
        try emit(item)
        if left == 0 { throw stop }
      }
    }
  }

  /// As in jq, `any` is false if the condition is true twice for the first element that fits.
  private static func any(_ call: Call, _ emit: Emit) throws { try emit(.bool(count(true, call) == 1)) }
  private static func all(_ call: Call, _ emit: Emit) throws { try emit(.bool(count(false, call) == 0)) }

  /// How often the condition gives `sought`, up to the first element that fits. The arguments are `source; condition`.
  /// The source is `.[]` and the condition is `.` if they are missing.
  private static func count(_ sought: Bool, _ call: Call) throws -> Int {
    var finds = 0
    var fits = false
    try call.evaluator.stoppable { stop in
      func visit(_ element: Value) throws {
        if fits { throw stop }
        func note(_ verdict: Value) {
          fits = verdict.isTruthy == sought
          if fits { finds += 1 }
        }
        guard let condition = call.arguments.indices.last else { return note(element) }
        try call.apply(condition, element, note)
      }
      guard call.arguments.count == 2 else { return try call.evaluator.iterate(call.item, visit) }
      try call.apply(0, call.item, visit)
    }
    return finds
  }
}
