import Expressions
import Model
import Platform
import TestSupport
import Testing

/// The `jq` program is the oracle: values, their order, their text and every message must be the same. Its answers are
/// recorded in `Fixtures/answers.txt`, so that belay is compared with the same ones on every machine.
@Suite struct JQComparisonTests {
  @Test func agreesOnEveryPair() throws {
    let recorded = try RecordedAnswers()
    var pairs = 0
    for one in QueryCase.all(try fixture("queries.txt")) {
      for input in one.inputs {
        pairs += 1
        let belay = answer(to: one.query, input)
        let place = "\(one.query)\n  input: \(input)"
        guard let answer = recorded[one.query, input] else {
          Issue.record("\(place)\n  jq's answer is not recorded: see docs/testing.md")
          continue
        }
        if let difference = answer.difference {
          #expect(
            belay == difference.belay, "\(place)\n  belay should differ from jq, because \(difference.why)")
          #expect(belay != answer.jq, "\(place)\n  belay no longer differs from jq: remove the mark")
        } else if belay != answer.jq {
          Issue.record("\(place)\n  jq:    \(answer.jq)\n  belay: \(belay)")
        }
      }
    }
    #expect(pairs >= 1500, "only \(pairs) pairs of a query and an input")
  }

  @Test func refusesWhatJQRefuses() throws {
    for query in try refusedQueries() {
      #expect(throws: QueryError.self, "\(query)") { try Query.compile(query) }
    }
  }

  /// Other versions of jq word some messages differently, so only the recorded version is used. Queries without an
  /// answer are skipped: some builds of jq 1.6 abort on `["a"] | implode`.
  @Test(.enabled(if: InstalledJQ.isTheRecordedVersion, "needs the version of jq that was recorded"))
  func theInstalledJQGivesTheRecordedAnswers() throws {
    var recorded = try RecordedAnswers()
    let answers = InstalledJQ.answers(to: QueryCase.all(try fixture("queries.txt")))
    #expect(answers.count >= 1500, "jq answers only \(answers.count) pairs of a query and an input")
    if RecordedAnswers.isRecording {
      try recorded.replace(with: answers, version: InstalledJQ.version)
    }
    for one in answers {
      #expect(recorded[one.query, one.input]?.jq == one.answer, "\(one.query)\n  input: \(one.input)")
    }
    for query in try refusedQueries() where InstalledJQ.compiles(query) {
      Issue.record("jq compiles `\(query)`")
    }
  }

  private func refusedQueries() throws -> [String] {
    lines(Array(try fixture("refused.txt").utf8)).filter { !$0.hasPrefix("# ") }
  }

  private func answer(to query: String, _ text: String) -> String {
    do {
      let value = try JSONReader.parse(text)
      let compiled = try Query.compile("try [.v | \n\(query)\n] catch {error: .}")
      return try compiled.firstValue(["v": value]).json()
    } catch {
      return "\(error)"
    }
  }
}

struct QueryCase {
  var query: String
  /// As written: printing a number can change it.
  var inputs: [String]

  /// Groups of `< input` lines, each followed by the queries that run on them.
  static func all(_ text: String) -> [QueryCase] {
    var cases: [QueryCase] = []
    var inputs: [String] = []
    for line in lines(Array(text.utf8)) {
      if line.hasPrefix("##") {
        inputs = []
      } else if line.hasPrefix("< ") {
        inputs.append(String(line.dropFirst(2)))
      } else if !line.isEmpty, !line.hasPrefix("# ") {
        cases.append(QueryCase(query: line, inputs: inputs))
      }
    }
    return cases
  }
}

func lines(_ bytes: [UInt8]) -> [String] {
  bytes.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
}
