internal import Model

/// An unknown function in a query, with advice for the author.
struct UnknownFunction {
  let name: String
  let arity: Int
  /// The query's own functions, as `name/arity`.
  let local: [String]

  func error(at span: Span) -> QueryError {
    if let reason = Self.outside[name] {
      return .unsupported(name, at: span, help: reason.isEmpty ? nil : reason)
    }
    let arities = knownArities
    if !arities.isEmpty {
      let known = arities.map { $0 == 0 ? "no argument" : $0 == 1 ? "1 argument" : "\($0) arguments" }
      return QueryError(
        "`\(name)` does not take \(arity) argument\(arity == 1 ? "" : "s")", at: span,
        help: "it takes \(known.joined(separator: " or "))")
    }
    let names = (local + Native.table.keys + Prelude.definitions.keys).map { String($0.prefix { $0 != "/" }) }
    let help = didYouMean(name, among: names) { "`\($0)`" }
    return QueryError("there is no function `\(name)`", at: span, help: help)
  }

  private var knownArities: [Int] {
    (0...4).filter { Native.table["\(name)/\($0)"] != nil || Prelude.definitions["\(name)/\($0)"] != nil }
  }

  /// Functions of jq that belay does not support, each with the reason or an alternative.
  static let outside: [String: String] = [
    "env": "a query sees no environment: declare an input",
    "input": "a query has one input: `.`",
    "inputs": "a query has one input: `.`",
    "input_filename": "", "input_line_number": "", "debug": "", "stderr": "",
    "halt": "", "halt_error": "write `error(…)`", "get_search_list": "", "builtins": "", "modulemeta": "",
    "strptime": "use fromdateiso8601", "strftime": "use todateiso8601", "strflocaltime": "use todateiso8601",
    "mktime": "use fromdateiso8601", "gmtime": "use todateiso8601", "localtime": "use todateiso8601",
    "tostream": "", "fromstream": "", "truncate_stream": "",
    "JOIN": "", "format": "write `@name`", "recurse_down": "use `..`",
    "trim": "jq 1.6 has none: use sub or gsub", "ltrim": "jq 1.6 has none: use sub",
    "exp10": "write pow(10; .): jq's rounds differently on each machine",
    "rtrim": "jq 1.6 has none: use sub", "abs": "use fabs", "pick": "construct the object: {a, b}",
    "toarray": "write [.]",
    "del": "take what you need: {a, b}, or with_entries(select(.key != \"a\"))",
    "path": "", "paths": "", "leaf_paths": "", "getpath": "write .a.b", "setpath": "a query changes nothing",
    "delpaths": "a query changes nothing",
  ]
}
