internal import Platform

/// Tests one property with many random cases. A failure prints `BELAY_SEED` and `BELAY_CASE`, which repeat that case
/// alone. In CI the seed is fixed. A soak (`BELAY_SOAK=1`) takes a new seed and more cases.
package struct Campaign: Sendable {
  /// One case. All of its random choices come from `random`.
  package struct Case {
    /// Counts from 0. A campaign that goes through all possibilities uses it as an index.
    package let number: Int
    package var random: SeededRandom

    /// Throws if the condition does not hold.
    package func expect(_ holds: Bool, _ otherwise: @autoclosure () -> String) throws {
      guard holds else { throw Failure(otherwise()) }
    }
  }

  package struct Failure: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
  }

  package static let isSoak = Host.environment("BELAY_SOAK") == "1"

  /// False if only one case is repeated. Then nothing can be said about all cases together.
  package static let isWhole = Host.environment("BELAY_CASE") == nil

  package let name: String
  package let seed: UInt64
  package let size: Int

  /// The campaign stops after this many failures.
  private static let failureLimit = 5

  package init(_ name: String, ci: Int, soak: Int) {
    self.name = name
    size = Self.isSoak ? soak : ci
    seed =
      Host.environment("BELAY_SEED").flatMap { UInt64($0) } ?? (Self.isSoak ? .random(in: 1...(.max)) : 1)
  }

  /// Runs all cases. Each returns its outcome in a word or two, or throws if something does not hold. In the end this
  /// prints one line: the name, the seed, and how many cases had each outcome.
  package func run(_ body: (inout Case) async throws -> String) async throws {
    ErrorBacktraces.stop()
    let start = MonotonicClock.now
    var outcomes: [String: Int] = [:]
    var failures: [String] = []
    for number in cases where failures.count < Self.failureLimit {
      var one = Case(number: number, random: SeededRandom(seed: SeededRandom.mixed(seed, number)))
      do {
        outcomes[try await body(&one), default: 0] += 1
      } catch {
        outcomes["FAILED", default: 0] += 1
        failures.append("\(error)\n  again: \(repetition(number))")
      }
    }
    let seconds = Double(MonotonicClock.now - start) / 1e9
    let counts = outcomes.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }
    print(
      "campaign \(name): seed \(seed), \(counts.joined(separator: ", ")) (\((seconds * 10).rounded() / 10) s)"
    )
    guard failures.isEmpty else { throw Failure(failures.joined(separator: "\n")) }
    guard !outcomes.isEmpty else { throw Failure("campaign \(name) had no case") }
  }

  private var cases: Range<Int> {
    guard let only = Host.environment("BELAY_CASE").flatMap({ Int($0) }) else { return 0..<max(0, size) }
    return only..<(only + 1)
  }

  private func repetition(_ number: Int) -> String {
    let soak = Self.isSoak ? "BELAY_SOAK=1 " : ""
    return "\(soak)BELAY_SEED=\(seed) BELAY_CASE=\(number), campaign \(name)"
  }
}
