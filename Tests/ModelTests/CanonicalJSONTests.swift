import FoundationEssentials
import Model
import TestSupport
import Testing

/// Older journals and signed plans hold digests of the bytes that `JSONEncoder` wrote.
@Suite struct CanonicalJSONTests {
  private enum Shape: Codable {
    case point
    case line(Int, to: Double?)
  }

  private struct Sample: Codable {
    var shapes: [Shape] = [.point, .line(-1, to: nil), .line(.max, to: 2)]
    var absent: String?
    var late: [String: String?] = ["b": nil, "a10": "/", "a9": "\u{7F}\u{1F}\u{8}é", "B": ""]
    var numbers: [Double] = [0.1, -0.0, 1e15, 1e16, 1e-7]
    var byte = UInt8.max
    var small: Float = 0.1
    var lists: [[Bool]] = [[], [true]]
  }

  private func foundation(_ value: some Encodable) throws -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    return Array(try encoder.encode(value))
  }

  @Test func theBytesNeverChange() throws {
    let expected =
      #"{"byte":255,"late":{"B":"","a10":"/","a9":"\#u{7F}\u001f\bé","b":null},"lists":[[],[true]],"#
      + #""numbers":[0.1,-0,1000000000000000,1e+16,1e-07],"shapes":[{"point":{}},{"line":{"_0":-1}},"#
      + #"{"line":{"_0":9223372036854775807,"to":2}}],"small":0.1}"#
    #expect(String(decoding: try canonicalJSON(Sample()), as: UTF8.self) == expected)
    #expect(try foundation(Sample()) == Array(expected.utf8))
  }

  @Test(arguments: [Double.nan, .infinity]) func refusesNumbersThatJSONLacks(number: Double) {
    #expect(throws: EncodingError.self) { try canonicalJSON([number]) }
  }

  @Test func anyValueGivesTheBytesOfFoundation() throws {
    var random = SeededRandom.fresh()
    for _ in 0..<3000 {
      let value = value(depth: 3, &random)
      #expect(try canonicalJSON(value) == foundation(value), "\(value.json())")
    }
  }

  private func value(depth: Int, _ random: inout SeededRandom) -> Value {
    let count = Int.random(in: 0...5, using: &random)
    switch Int.random(in: 0..<(depth > 0 ? 9 : 6), using: &random) {
    case 0: return count == 0 ? .null : .bool(count > 2)
    case 1: return .number(Double(bitPattern: random.next()))
    case 2: return .number(Double(Int64(truncatingIfNeeded: random.next()) >> (count * 12)))
    case 3: return Value(number: (0...count).map { _ in "\(random.next() | 1)" }.joined().utf8) ?? .null
    case 4, 5: return .string(text(&random))
    case 6: return .array((0..<count).map { _ in value(depth: depth - 1, &random) })
    default:
      return .object(Value.Object((0..<count).map { _ in (text(&random), value(depth: depth - 1, &random)) }))
    }
  }

  /// Some of these are equal as Swift's strings, and some sort differently in UTF-16.
  private func text(_ random: inout SeededRandom) -> String {
    let rare = ["é", "e\u{301}", "K", "\u{212A}", "\u{2028}", "\u{FFFD}", "🙂"]
    return (0..<Int.random(in: 0...2, using: &random)).map { _ in
      Bool.random(using: &random)
        ? rare[Int.random(in: rare.indices, using: &random)]
        : String(Unicode.Scalar(UInt8.random(in: 0...127, using: &random)))
    }.joined()
  }
}
