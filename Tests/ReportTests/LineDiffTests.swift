import Model
import TestSupport
import Testing

@testable import Report

@Suite struct LineDiffTests {
  @Test func showsOnlyWhatChanged() {
    #expect(
      lineDiff(from: "a\nb\nc\n", to: "a\nB\nc\n") == [.kept("a"), .removed("b"), .added("B"), .kept("c")])
    #expect(lineDiff(from: "", to: "x\n") == [.added("x")])
    #expect(lineDiff(from: "x", to: "") == [.removed("x")])
    #expect(lineDiff(from: "same\n", to: "same\n") == [.kept("same")])
  }

  /// Whatever the texts, the lines that are not added are the old text and those not removed the new one.
  @Test func holdsBothTexts() {
    var generator = SeededRandom.fresh()
    for _ in 0..<300 {
      let old = text(&generator)
      let new = text(&generator)
      let diff = lineDiff(from: old.joined(separator: "\n"), to: new.joined(separator: "\n"))
      let before = diff.filter { $0.kind != .added }.map(\.text)
      let after = diff.filter { $0.kind != .removed }.map(\.text)
      #expect(before == old && after == new, "\(old) → \(new)")
    }
  }

  /// No empty lines: a text that ends in one cannot be told from one that ends in a newline.
  private func text(_ generator: inout SeededRandom) -> [String] {
    (0..<Int.random(in: 0...8, using: &generator)).map { _ in
      ["a", "b", "c"].randomElement(using: &generator) ?? "a"
    }
  }
}

@Suite struct PaintTests {
  @Test("guarantee 12: nothing a node prints can act on the terminal")
  func showsControlCharacters() {
    #expect(visible("a\u{1B}[31mb\u{202E}c\u{7F}\r\n") == "a\\u{1B}[31mb\\u{202E}c\\u{7F}\\u{D}\\u{A}")
    #expect(Paint(isOn: false)("x", .error) == "x")
    #expect(Paint(isOn: true)("x", .good) == "\u{1B}[32mx\u{1B}[0m")
  }
}

@Suite struct VisibleTextTests {
  @Test func linesAreLinesBehindAMark() {
    #expect(visibleLines("a\tb\r\n  ok\u{1B}[2J\n\n", indent: 2) == "a       b\n  |   ok\\u{1B}[2J")
    #expect(visibleLines("one", indent: 4) == "one")
    #expect(visibleLines("", indent: 4) == "")
    #expect(visibleLines("a\u{2028}b\rc", indent: 4) == "a\\u{2028}b\\u{D}c")
  }

  @Test func theLastGuardLetsOnlyOurOwnColoursPass() throws {
    let ours = Paint(isOn: true)("x\n", .error)
    #expect(harmless(ours) == ours)
    #expect(
      harmless("a\u{1B}[2J\u{1B}]0;t\u{7}é\u{202E}\u{9B}") == "a\\u001b[2J\\u001b]0;t\\u0007é\\u202e\\u009b")
    let json = Value.string("a\u{202E}\u{9B}\u{E0041}")
    #expect(try JSONReader.parse(harmless(json.json())) == json)
  }
}
