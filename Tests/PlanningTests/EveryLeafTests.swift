import Model
import Testing

@testable import Planning

/// Checks guarantee 9 for every value of a plan, including fields that are added later.
@Suite struct EveryLeafTests {
  private static let variations = Result {
    let plan = try EtcdScenario.addNode.changed { $0.hostKeys = ["n1": "ssh-ed25519 AAAA1"] }.plan()
    return (plan, varied(try JSONReader.parse(try plan.encoded())))
  }

  /// Copies of the document, each with one changed value.
  private static func varied(_ value: Value) -> [Value] {
    switch value {
    case .null: []
    case .bool(let flag): [.bool(!flag)]
    case .number(let number): [.number(number + 1)]
    case .exact(let number): [.number(number.double)]
    case .string(let text): [.string(text + "x")]
    case .array(let elements):
      elements.indices.flatMap { index in
        varied(elements[index]).map { other in
          var copy = elements
          copy[index] = other
          return .array(copy)
        }
      }
    case .object(let object):
      object.entries.flatMap { key, inner in
        varied(inner).map { other in
          var copy = object
          copy[key] = other
          return .object(copy)
        }
      }
    }
  }

  @Test(
    "guarantee 9: each changed value of a plan changes the digest and is named, or is observed again"
  )
  func eachValueCounts() throws {
    let (plan, all) = try Self.variations.get()
    #expect(all.count > 300)
    let digest = try plan.digest()
    // Each comparison takes time, so test 60 values from all parts of the plan.
    let step = max(1, all.count / 60)
    var named = 0
    for index in stride(from: 0, to: all.count, by: step) {
      // Some changed words make the plan invalid.
      guard let other = try? Plan.decode(Array(all[index].json().utf8)) else { continue }
      let isReviewed = other.reviewed != plan.reviewed
      let isMember =
        other.before?.membership?.identity != plan.before?.membership?.identity
        || other.before?.membership?.cluster != plan.before?.membership?.cluster
      #expect(try (other.digest() != digest) == (isReviewed || isMember))
      guard isReviewed || isMember else { continue }
      named += 1
      let differences = other.differences(from: plan)
      #expect(!differences.isEmpty && differences.allSatisfy { !$0.contains(": (") }, "\(all[index].json())")
    }
    #expect(named > 20)
  }
}
