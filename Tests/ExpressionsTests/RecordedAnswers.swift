import Platform
import TestSupport

/// `Fixtures/answers.txt`: a line for each query, and under it one for each input: a tab, the input, a tab, jq's answer.
/// Where belay differs on purpose, two more fields follow: belay's answer, and why.
struct RecordedAnswers {
  struct Answer {
    var jq: String
    var difference: (belay: String, why: String)?
  }

  static var isRecording: Bool { Host.environment("BELAY_RECORD") == "jq" }

  private(set) var version = ""
  private var answers: [String: Answer] = [:]
  /// In the order of the file.
  private var keys: [(query: String, input: String)] = []

  init() throws {
    var query = ""
    for line in lines(Array(try fixture("answers.txt").utf8)) {
      if line.hasPrefix(Self.title) {
        version = String(line.dropFirst(Self.title.count))
      } else if line.hasPrefix("\t") {
        let fields = line.split(separator: "\t", omittingEmptySubsequences: false).dropFirst().map(
          String.init)
        guard fields.count == 2 || fields.count == 4 else { throw Malformed(line: line) }
        add(
          query, fields[0],
          Answer(jq: fields[1], difference: fields.count == 4 ? (belay: fields[2], why: fields[3]) : nil))
      } else if !line.hasPrefix("# ") {
        query = line
      }
    }
  }

  struct Malformed: Error { var line: String }

  subscript(query: String, input: String) -> Answer? { answers["\(query)\t\(input)"] }

  private mutating func add(_ query: String, _ input: String, _ answer: Answer) {
    if answers.updateValue(answer, forKey: "\(query)\t\(input)") == nil { keys.append((query, input)) }
  }

  /// Rewrites the file. An answer that this jq does not give stays as it was recorded, and so does each mark of a
  /// difference.
  mutating func replace(
    with fresh: [(query: String, input: String, answer: String)], version: String
  ) throws {
    for one in fresh {
      add(one.query, one.input, Answer(jq: one.answer, difference: self[one.query, one.input]?.difference))
    }
    var text = "\(Self.title)\(version)\n# docs/testing.md says how to record these answers again.\n"
    for one in QueryCase.all(try fixture("queries.txt")) {
      text += "\(one.query)\n"
      for input in one.inputs {
        guard let answer = self[one.query, input] else { continue }
        text += "\t\(input)\t\(answer.jq)"
        if let (belay, why) = answer.difference { text += "\t\(belay)\t\(why)" }
        text += "\n"
      }
    }
    try replaceFile(Self.path, with: Array(text.utf8), mode: 0o644)
  }

  private static let title = "# recorded from "
  private static let path = Path.join(Path.parent(of: #filePath), "Fixtures/answers.txt")
}

/// The jq program of this machine.
enum InstalledJQ {
  static let version: String = {
    let scratch = ScratchDirectory()
    _ = shell("jq --version >'\(scratch.path(of: "version"))' 2>/dev/null")
    return lines(scratch.read("version")).first ?? ""
  }()

  static var isTheRecordedVersion: Bool {
    !version.isEmpty && (RecordedAnswers.isRecording || version == (try? RecordedAnswers())?.version)
  }

  private struct Pair {
    var query: String
    var input: String
  }

  /// One program for many queries: compiling jq's own library takes it longer than all of them.
  static func answers(to cases: [QueryCase]) -> [(query: String, input: String, answer: String)] {
    var answers: [(query: String, input: String, answer: String)] = []
    for start in stride(from: 0, to: cases.count, by: 40) {
      let chunk = Array(cases[start..<min(start + 40, cases.count)])
      var rest = chunk.flatMap { one in one.inputs.map { Pair(query: one.query, input: $0) } }[...]
      while !rest.isEmpty {
        let given = ask(rest, chunk.map(\.query))
        answers += zip(rest, given).map { ($0.query, $0.input, $1) }
        // jq aborted on the next input, and would abort on most other inputs of this query.
        rest = rest.dropFirst(given.count)
        if let query = rest.first?.query { rest = rest.drop { $0.query == query } }
      }
    }
    return answers
  }

  private static func ask(_ pairs: ArraySlice<Pair>, _ queries: [String]) -> [String] {
    var program = ".p as $p | .v | "
    for (index, query) in queries.enumerated() {
      program += "if $p == \(index) then try [\n\(query)\n] catch {error: .} else\n"
    }
    program += "error(\"no such query\")" + String(repeating: " end", count: queries.count)
    let inputs = pairs.map { "{\"p\":\(queries.firstIndex(of: $0.query) ?? -1),\"v\":\($0.input)}\n" }
    let scratch = ScratchDirectory()
    guard (try? scratch.write(Array(program.utf8), to: "program")) != nil,
      (try? scratch.write(Array(inputs.joined().utf8), to: "inputs")) != nil
    else { return [] }
    _ = shell(
      "cd '\(scratch.path)' && ulimit -c 0 && timeout 30 jq --unbuffered -c -f program inputs >out 2>/dev/null"
    )
    return lines(scratch.read("out"))
  }

  static func compiles(_ query: String) -> Bool {
    let scratch = ScratchDirectory()
    guard (try? scratch.write(Array(query.utf8), to: "program")) != nil else { return false }
    return shell("jq -n -f '\(scratch.path(of: "program"))' >/dev/null 2>&1") != 3
  }
}
