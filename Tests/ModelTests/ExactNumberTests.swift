import FoundationEssentials
import TestSupport
import Testing

@testable import Model

/// Identifiers take all of 64 bits. A changed digit names another member.
@Suite struct ExactNumberTests {
  static let texts = [
    "9007199254740993", "10501334649042878790", "18446744073709551615", "-9223372036854775808",
    "1152921504606846976", "100000000000000000", "100000000000000000000",
    "340282366920938463463374607431768211455", "3.14159265358979323846", "0.1234567890123456789",
    "123456789012345678901234567890123456789012345678901234567890", "1e+1000", "-1.5e-1000", "1e-07",
    "0.30000000000000004", "1152921504606847000", "1.7976931348623157e+308", "5e-324",
  ]

  @Test(arguments: texts)
  func keepsEveryDigit(text: String) throws {
    let value = try JSONReader.parse("[\(text)]")
    #expect(value.json() == "[\(text)]")
    // Plans and journals go through Foundation's coders.
    let encoded = try JSONEncoder().encode(value)
    let decoded = try JSONDecoder().decode(Value.self, from: encoded)
    #expect(decoded == value)
    #expect(decoded.json() == "[\(text)]")
    #expect(try JSONEncoder().encode(decoded) == encoded, "a digest is taken of this")
  }

  @Test func keepsRandomNumbers() throws {
    var random = SeededRandom(seed: 20_261_217)
    for _ in 0..<2000 {
      let whole = UInt64.random(in: 0 ... .max, using: &random) >> UInt64.random(in: 0..<64, using: &random)
      let value = try JSONReader.parse("\(whole)")
      #expect(value.json() == "\(whole)")
      #expect(value == .integer(whole))
      #expect(try JSONDecoder().decode([Value].self, from: JSONEncoder().encode([value])) == [value])
      let double = Double(bitPattern: UInt64.random(in: 0 ... .max, using: &random))
      guard double.isFinite else { continue }
      #expect(try JSONReader.parse(jsonNumber(double)) == .number(double), "\(double)")
      #expect(Double(jsonNumber(double)) == double)
    }
  }

  /// Values from files of earlier versions must keep their encoding, or their digests no longer match.
  @Test(arguments: [1e17, 0x1p60, 9_007_199_254_740_994, 1.0501334649042878e+19, 0.1, 1e300, -2.5, 0x1p127])
  func aDoubleIsEncodedAsBefore(number: Double) throws {
    let encoded = try JSONEncoder().encode([number])
    let read = try JSONDecoder().decode([Value].self, from: encoded)
    #expect(read == [.number(number)])
    #expect(try JSONEncoder().encode(read) == encoded)
    #expect(try JSONReader.parse(Array(encoded)) == .array(read))
  }

  @Test func spellingsOfOneNumberAreEqual() throws {
    let values = try ["10501334649042878790", "10501334649042878790.0", "1.050133464904287879e19"]
      .map { try JSONReader.parse($0) }
    #expect(Set(values).count == 1)
    #expect(try JSONReader.parse("1.0").json() == "1")
    #expect(try JSONReader.parse("1e3") == 1000)
  }

  @Test func comparesToTheLastDigit() throws {
    let rising = [
      "-1e1000", "-18446744073709551616", "-18446744073709551615", "-0.5", "0", "1e-1000", "9007199254740992",
      "9007199254740993", "9007199254740994", "18446744073709551615", "18446744073709551616",
      "18446744073709551616.5", "1e1000", "1.1e1000",
    ]
    var values = try rising.map { try JSONReader.parse($0) }
    values = [.number(-.infinity)] + values + [.number(.infinity)]
    for (a, left) in values.enumerated() {
      for (b, right) in values.enumerated() {
        #expect(left.isLess(than: right) == (a < b), "\(left) \(right)")
        #expect((left == right) == (a == b))
      }
    }
    #expect(!Value.number(.nan).isLess(than: values[1]) && !values[1].isLess(than: .number(.nan)))
  }

  @Test func anExponentThatWouldTakeForeverIsRefused() {
    #expect(throws: JSONError(message: "the exponent has more than nine digits", offset: 0)) {
      try JSONReader.parse("1e9999999999")
    }
    #expect(throws: JSONError.self) { try JSONReader.parse("-1e-99999999999999999999999") }
  }

  @Test(arguments: ["\0", "\u{0}9007199254740993", "\0\0" + "1", "\0text", "9007199254740993"])
  func aTextStaysAText(text: String) throws {
    let value = Value.string(text)
    #expect(try JSONDecoder().decode([Value].self, from: JSONEncoder().encode([value])) == [value])
  }

  @Test func wholeNumbersAreIntegersWhenTheyFit() throws {
    #expect(try JSONReader.parse("9223372036854775807").intValue == .max)
    #expect(try JSONReader.parse("9223372036854775808").intValue == nil)
    #expect(try JSONReader.parse("9007199254740993").intValue == 9_007_199_254_740_993)
    #expect(try JSONReader.parse("9007199254740993.5").intValue == nil)
    #expect(SettingValue(try JSONReader.parse("9007199254740993")) == .integer(9_007_199_254_740_993))
  }
}
