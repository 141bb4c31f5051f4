internal import Model

extension Native {
  static let patternFunctions: [String: Function] = [
    "test/1": test, "test/2": test, "match/1": match, "match/2": match,
    "capture/1": capture, "capture/2": capture, "splits/1": splits, "splits/2": splits, "split/2": split,
    "sub/2": substitution(adding: .null), "sub/3": substitution(adding: .null),
    "gsub/2": substitution(adding: "g"), "gsub/3": substitution(adding: "g"),
    "scan/1": { call, emit in
      try call.values(0) { pattern in
        for match in try call.evaluator.matches(call.item, pattern, "g") { try emit(match.scanned) }
      }
    },
  ]

  private static let test = search(testing: true) { [.bool(!$0.isEmpty)] }
  private static let capture = search { $0.map(\.named) }
  private static let match = search { $0.map(\.value) }

  /// A function that takes a pattern and its flags as two arguments, as one string, or as an array.
  private static func search(
    testing: Bool = false, _ results: @escaping @Sendable ([PatternMatch]) -> [Value]
  ) -> Function {
    { call, emit in
      try call.combinations(of: call.arguments.indices.reversed()) { values in
        // Called as `(pattern; flags)`, `(pattern)` or `([pattern, flags])`.
        let parts = values.count == 2 || values[0].stringValue != nil ? values : values[0].arrayValue ?? []
        guard let pattern = parts.first else { throw failure("\(values[0].typeName) not a string or array") }
        let flags = parts.dropFirst().first ?? .null
        try results(call.evaluator.matches(call.item, pattern, flags, testing: testing)).forEach(emit)
      }
    }
  }

  private static func splits(_ call: Call, _ emit: Emit) throws {
    try split(call) { try $0.arrayValue?.forEach(emit) }
  }

  private static func split(_ call: Call, _ emit: Emit) throws {
    try call.combinations(of: Array(call.arguments.indices)) { values in
      let flags = try call.evaluator.add("g", values.dropFirst().first ?? .null)
      let found = try call.evaluator.matches(call.item, values[0], flags)
      try emit(.array(pieces(of: call.item.stringValue ?? "", between: found.map(\.range))))
    }
  }
}

/// One match, with offsets in code points as in jq.
struct PatternMatch {
  /// The defaults are those of a group that did not match.
  struct Group {
    var offset: Value = -1
    var length: Value = 0
    var text = Value.null
    var name: String?

    var value: Value {
      let name = name.map(Value.string) ?? .null
      // For an empty capture, jq writes the keys in a different order.
      return length == 0
        ? ["offset": offset, "string": text, "length": length, "name": name]
        : ["offset": offset, "length": length, "string": text, "name": name]
    }
  }

  var whole: Group
  var groups: [Group]
  /// The byte range of the match.
  var range: Range<Int>

  var value: Value {
    let captures = Value.array(groups.map(\.value))
    return ["offset": whole.offset, "length": whole.length, "string": whole.text, "captures": captures]
  }

  var named: Value { .object(.init(groups.compactMap { group in group.name.map { ($0, group.text) } })) }
  var scanned: Value { groups.isEmpty ? whole.text : .array(groups.map(\.text)) }
}
