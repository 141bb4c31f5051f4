import Loading
import Model
import Platform

/// A page of the documentation, parsed for the tests.
struct DocPage: Sendable {
  let name: String
  let text: String
  let blocks: [DocBlock]
  /// The headings with their levels: `## Inputs` has level 2.
  let headings: [(level: Int, title: String)]

  static let root = Path.normalized("../../..", from: #filePath)

  init(_ name: String) throws {
    self.name = name
    text = try readTextFile(Path.join(Self.root, name)).text
    var blocks: [DocBlock] = []
    var headings: [(level: Int, title: String)] = []
    var open: DocBlock?
    for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
      if line.hasPrefix("```") {
        if let block = open {
          blocks.append(block)
          open = nil
        } else {
          let words = line.drop { $0 == "`" }.split(separator: " ").map(String.init)
          open = DocBlock(page: name, line: index + 2, words: words, lines: [])
        }
      } else if open != nil {
        open?.lines.append(String(line))
      } else if line.hasPrefix("#") {
        let level = line.prefix { $0 == "#" }.count
        headings.append((level, String(line.dropFirst(level + 1))))
      }
    }
    self.blocks = blocks
    self.headings = headings
  }

  /// The text of every `code span` outside of code blocks.
  var codeSpans: [String] {
    var spans: [String] = []
    var isFenced = false
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
      if line.hasPrefix("```") {
        isFenced.toggle()
      } else if !isFenced {
        spans += Self.codeSpans(of: line)
      }
    }
    return spans
  }

  /// In a table, a pipe is written `\|`.
  static func codeSpans(of line: some StringProtocol) -> [String] {
    let parts = line.split(separator: "`", omittingEmptySubsequences: false)
    return stride(from: 1, to: parts.count, by: 2).map { String(parts[$0]).replacing("\\|", with: "|") }
  }
}

/// A fenced code block.
struct DocBlock: Sendable, CustomStringConvertible {
  let page: String
  /// The line number of its first line, counted from 1.
  let line: Int
  /// The words after the opening fence. The first is the language for syntax colours.
  let words: [String]
  var lines: [String]

  var text: String { lines.map { $0 + "\n" }.joined() }
  var description: String { "\(page):\(line) (\(words.joined(separator: " ")))" }
  /// The kind of example: the word after the language.
  var kind: String { words.dropFirst().first ?? "" }
  var arguments: [String] { Array(words.dropFirst(2)) }
}
