import Expressions
import Testing

@Suite struct QueryMistakesTests {
  @Test(arguments: [
    ("all(.a // [] == [])", 1), (".a // 0 > 1 and .b", 1), (#".a // .b // "" != $c"#, 1),
    ("[.a // {} == .b, .c // 1 < 2]", 2),
    ("(.a // 0) > 1", 0), (".a // [] | length == 0", 0), (".a // .b == 1", 0), (".a // 1 + 2", 0),
    ("0 < .a", 0),
  ])
  func aDefaultThatIsComparedAlone(query: String, count: Int) throws {
    #expect(try Query.compile(query).comparedDefaults.count == count)
  }
}
