internal import Model

extension Native {
  static let orderFunctions: [String: Function] = [
    "sort/0": { call, emit in
      let elements = try ownKeys(call.item) { "\($0) cannot be sorted, as it is not an array" }
      try emit(.array(sorted(elements, call.evaluator).map(\.value)))
    },
    "sort_by/1": { call, emit in try emit(.array(sorted(keyed(call), call.evaluator).map(\.value))) },
    "group_by/1": { call, emit in try emit(.array(groups(call).map(Value.array))) },
    "unique/0": unique, "unique_by/1": unique,
    "min/0": extreme(.less), "min_by/1": extreme(.less),
    "max/0": extreme(.greater), "max_by/1": extreme(.greater),
  ]

  private typealias Keyed = (key: Value, value: Value)

  /// Each element is its own key. `message` gets the description of a value that is not an array.
  private static func ownKeys(_ value: Value, or message: (String) -> String) throws -> [Keyed] {
    guard case .array(let elements) = value else { throw failure(message(described(value))) }
    return elements.map { ($0, $0) }
  }

  /// The key of an element is the array of all values that the argument gives. A missing argument is `.`.
  private static func keyed(
    _ call: Call, toBe what: String = "sorted, as they are not both arrays"
  ) throws -> [Keyed] {
    let keys = try call.evaluator.elements(of: call.item).map {
      Value.array(call.arguments.isEmpty ? [$0] : try call.results(0, $0))
    }
    guard case .array(let elements) = call.item else {
      throw failure("\(described(call.item)) and \(described(.array(keys))) cannot be \(what)")
    }
    return zip(keys, elements).map { ($0, $1) }
  }

  /// Charges for every comparison, because comparing long values takes time.
  private static func sorted(_ elements: [Keyed], _ evaluator: Evaluator) throws -> [Keyed] {
    for element in elements { try evaluator.chargeForSize(of: element.key) }
    return try elements.sorted { a, b in
      try evaluator.charge()
      return try evaluator.order(a.key, b.key) == .less
    }
  }

  private static func groups(_ call: Call) throws -> [[Value]] {
    var groups: [[Value]] = []
    var previous: Value?
    for element in try sorted(keyed(call), call.evaluator) {
      let order = try previous.map { try call.evaluator.order($0, element.key) }
      if order != .equal { groups.append([]) }
      groups[groups.count - 1].append(element.value)
      previous = element.key
    }
    return groups
  }

  private static func unique(_ call: Call, _ emit: Emit) throws {
    try emit(.array(groups(call).compactMap(\.first)))
  }

  /// Among equal elements, `min` takes the first and `max` the last, as in jq.
  private static func extreme(_ sought: Order) -> Function {
    { call, emit in
      let elements =
        call.arguments.isEmpty
        ? try ownKeys(call.item) { "\($0) and \($0) cannot be iterated over" }
        : try keyed(call, toBe: "iterated over")
      guard var best = elements.first else { return try emit(.null) }
      for element in elements.dropFirst() {
        try call.evaluator.charge()
        let order = try call.evaluator.order(element.key, best.key)
        if (order == .less) == (sought == .less) { best = element }
      }
      try emit(best.value)
    }
  }
}
