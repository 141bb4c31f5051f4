/// Functions written in the query language itself. They are parsed when a query first calls one of them.
enum Prelude {
  private static let compiled = definitions.compactMapValues { text in
    var parser = try? QueryParser(text, isPrelude: true)
    return try? parser?.definitionHead()
  }

  static func function(_ signature: String) -> Native.Function? {
    guard definitions[signature] != nil else { return nil }
    return { call, emit in
      guard let definition = compiled[signature] else { return }
      try call.run(Environment(definition.id, .definition(definition), nil), emit)
    }
  }

  static let definitions: [String: String] = [
    "map_values/1": """
    def map_values(f):
      if type == "object" then with_entries({key, value: (.value | first(f))}) else map(first(f)) end;
    """,
    "with_entries/1": "def with_entries(f): to_entries | map(f) | from_entries;",
    "in/1": "def in(container): . as $key | container | has($key);",
    "inside/1": "def inside(whole): . as $part | whole | contains($part);",
    "combinations/0":
      "def combinations: if length == 0 then [] else .[0][] as $x | (.[1:] | combinations) as $y | [$x] + $y end;",
    "combinations/1": "def combinations(n): . as $each | [range(n) | $each] | combinations;",
    "walk/1": """
    def walk(f): . as $in
      | if type == "object" then
          reduce keys_unsorted[] as $key ({}; . + {($key): ($in[$key] | walk(f))}) | f
        elif type == "array" then map(walk(f)) | f
        else f end;
    """,
    "IN/1": "def IN(s): any(s == .; .);",
    "IN/2": "def IN(source; s): any(source == s; .);",
    "INDEX/2": """
    def INDEX(stream; key):
      [stream | {key: (key | if type == "string" then . else tojson end), value: .}] | from_entries;
    """,
    "INDEX/1": "def INDEX(key): INDEX(.[]; key);",
    "arrays/0": "def arrays: select(type == \"array\");",
    "objects/0": "def objects: select(type == \"object\");",
    "iterables/0": "def iterables: select(type == \"array\" or type == \"object\");",
    "booleans/0": "def booleans: select(type == \"boolean\");",
    "numbers/0": "def numbers: select(type == \"number\");",
    "strings/0": "def strings: select(type == \"string\");",
    "nulls/0": "def nulls: select(. == null);",
    "values/0": "def values: select(. != null);",
    "scalars/0": "def scalars: select(type != \"array\" and type != \"object\");",
    "finites/0": "def finites: select(isfinite);",
    "normals/0": "def normals: select(isnormal);",
    "todate/0": "def todate: todateiso8601;",
    "fromdate/0": "def fromdate: fromdateiso8601;",
    "bsearch/1": """
    def bsearch($target): . as $in
      | [0, length]
      | until(.[0] >= .[1];
          ((.[0] + .[1]) / 2 | floor) as $mid
          | if $in[$mid] < $target then [$mid + 1, .[1]] else [.[0], $mid] end)
      | .[0] as $at
      | if $at < ($in | length) and $in[$at] == $target then $at else -1 - $at end;
    """,
  ]
}
