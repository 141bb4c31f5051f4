import Expressions
import Model
import Testing

/// The explanations for a query that is not true.
@Suite struct QueryFindingsTests {
  private static let bindings: [String: Value] = [
    "cluster": [
      "leader": "n2", "term": 3,
      "voters": .array(
        ["n1", "n2", "n3"].map { name -> Value in
          [
            "name": .string(name), "health": name == "n3" ? "unknown" : "healthy", "voter": true,
            "peer_url": .string("https://\(name).example:2380"), "id": 10,
          ]
        }),
    ],
    "inputs": ["first": ["name": "n1"], "count": 5], "node": .null,
  ]

  @Test(arguments: [
    ("$cluster.leader == $inputs.first.name", #"$cluster.leader is "n2", $inputs.first.name is "n1""#),
    ("$cluster.leader == \"n1\"", #"$cluster.leader is "n2""#),
    ("$cluster.term > 2 and $cluster.leader\n  == \"n1\"", #"$cluster.leader is "n2""#),
    ("$cluster.term > 4 and $cluster.leader == \"n1\"", "$cluster.term is 3"),
    ("$cluster.term == 4 or $inputs.count == 4", "$cluster.term is 3, $inputs.count is 5"),
    ("$cluster.voters | length == 5", "$cluster.voters | length is 3"),
    ("($cluster.voters | length) == $inputs.count", "$cluster.voters | length is 3, $inputs.count is 5"),
    (
      "$cluster.voters | all(.health == \"healthy\")",
      #"$cluster.voters is ["n1" healthy, "n2" healthy, "n3" unknown]"#
    ),
    (
      "$cluster.voters | any(.name == $inputs.first.name and .healthy)",
      #"$cluster.voters is ["n1" healthy, "n2" healthy, "n3" unknown], $inputs.first.name is "n1""#
    ),
    ("$cluster.term | . == 4", "$cluster.term is 3"), ("$node.member != null", "$node.member is null"),
    ("$node.member.healthy", "$node.member.healthy is null"), (".a == 1", ".a is 2"), (". == 1", ""),
    ("false", ""), ("$cluster.voters | map(error) | length == 1", "$cluster.voters is"),
    ("$cluster.leader as $l | $l == \"n1\"", #"$cluster.leader is "n2""#),
  ])
  func namesWhatWasFound(query: String, expected: String) throws {
    let found = try Query.compile(query).findings(["a": 2], Self.bindings)
    #expect(expected.hasSuffix(" is") ? found.hasPrefix(expected) : found == expected, "\(found)")
  }

  @Test func isShort() throws {
    let bindings: [String: Value] = ["cluster": ["id": .string(String(repeating: "x", count: 100_000))]]
    let found = try Query.compile("$cluster.id == \"a\"").findings(.null, bindings)
    #expect(found.utf8.count < 200)
  }
}
