internal import Model

extension Native {
  /// `sub` or `gsub`, with the arguments `pattern; replacement` and optional flags.
  static func substitution(adding flag: Value) -> Function {
    { call, emit in
      try call.combinations(of: call.arguments.count == 3 ? [0, 2] : [0]) { values in
        let flags = try call.evaluator.add(values.dropFirst(2).first ?? .null, flag)
        try substitute(call, values[0], flags: flags, emit)
      }
    }
  }

  /// The unchanged text before a match, and the replacements for the match.
  private typealias Edit = (kept: String, replacements: [Value])

  /// As in jq 1.6, each search sees only the rest of the text, so `^` matches there again.
  private static func substitute(_ call: Call, _ pattern: Value, flags: Value, _ emit: Emit) throws {
    let evaluator = call.evaluator
    let (isGlobal, rest) = try separate(flags)
    var edits: [Edit] = []
    var input = call.item
    while let match = try evaluator.matches(input, pattern, rest).first, case .string(let text) = input {
      let bytes = Array(text.utf8)
      let replacements = try call.results(1, match.named)
      edits.append((String(decoding: bytes[..<match.range.lowerBound], as: UTF8.self), replacements))
      input = .string(String(decoding: bytes[match.range.upperBound...], as: UTF8.self))
      guard isGlobal, match.range.upperBound < bytes.count else { break }
      guard match.range.upperBound > 0 else {
        throw failure("gsub would replace an empty match at the same place for ever")
      }
    }
    try combine(edits[...], input, call, emit)
  }

  /// The last replacement is the outer loop, as in jq.
  private static func combine(_ edits: ArraySlice<Edit>, _ rest: Value, _ call: Call, _ emit: Emit) throws {
    // No recursion: a node's output may have thousands of matches.
    var open = [(edits: edits, head: Value.null, rest: rest)]
    while let (edits, head, rest) = open.popLast() {
      try call.evaluator.charge()
      let text = try call.evaluator.add(head, rest)
      guard let last = edits.last else {
        try emit(text)
        continue
      }
      open += try last.replacements.map {
        (edits.dropLast(), try call.evaluator.add(.string(last.kept), $0), text)
      }.reversed()
    }
  }

  private static func separate(_ flags: Value) throws -> (isGlobal: Bool, rest: Value) {
    switch flags {
    case .string(let letters) where letters.utf8.contains(UInt8(ascii: "g")):
      (true, .string(String(decoding: letters.utf8.filter { $0 != UInt8(ascii: "g") }, as: UTF8.self)))
    case .string, .null: (false, flags)
    default: throw failure("Cannot index \(flags.typeName) with string \"g\"")
    }
  }
}
