import Glibc
import Testing

@testable import Report

/// The colours of the pages, as their style sheet has them. WCAG 2 AA asks for a contrast of 4.5 for text and 3 for
/// drawings. Every foreground colour here has 4.5 on every background, so all combinations are fine.
@Suite struct ContrastTests {
  private static let css = HTMLStyle.run.text

  /// The colours of the light page, then of the dark one, which changes some of them.
  private static let schemes: [[String: String]] = {
    var schemes: [[String: String]] = []
    for part in css.split(separator: ":root{", omittingEmptySubsequences: false).dropFirst() {
      var colours = schemes.first ?? [:]
      for declaration in part.prefix(while: { $0 != "}" }).split(separator: ";") {
        let words = declaration.split(separator: ":").map { $0.filter { !$0.isWhitespace } }
        if words.count == 2, words[1].hasPrefix("#") { colours[words[0]] = words[1] }
      }
      schemes.append(colours)
    }
    return schemes
  }()

  /// The variables that a property takes anywhere in the style sheet.
  private static func variables(of property: String) -> Set<String> {
    let places = css.split(separator: "\(property):var(", omittingEmptySubsequences: false)
    return Set(places.dropFirst().map { String($0.prefix { $0 != ")" }) })
  }

  /// `color:` also ends `border-left-color:` and others, which only adds border colours to the foregrounds.
  private static let inks = variables(of: "color").union(variables(of: "stroke")).subtracting([
    "--line", "--ground",
  ])
  private static let grounds = variables(of: "background").union(variables(of: "fill")).subtracting(inks)

  /// WCAG's relative luminance of `#rgb` or `#rrggbb`.
  private static func luminance(_ colour: String) throws -> Double {
    let digits = colour.dropFirst().map(String.init)
    let pairs =
      digits.count == 3
      ? digits.map { $0 + $0 } : stride(from: 0, to: 6, by: 2).map { digits[$0] + digits[$0 + 1] }
    let light = try pairs.map { pair in
      let part = Double(try #require(Int(pair, radix: 16))) / 255
      return part <= 0.04045 ? part / 12.92 : pow((part + 0.055) / 1.055, 2.4)
    }
    return 0.2126 * light[0] + 0.7152 * light[1] + 0.0722 * light[2]
  }

  private static func contrast(_ a: String, _ b: String) throws -> Double {
    let (a, b) = (try luminance(a) + 0.05, try luminance(b) + 0.05)
    return max(a, b) / min(a, b)
  }

  @Test func theFormulaIsThatOfWCAG() throws {
    #expect(abs(try Self.contrast("#000", "#ffffff") - 21) < 0.01)
    #expect(abs(try Self.contrast("#777777", "#fff") - 4.48) < 0.01)
  }

  @Test(arguments: ["light", "dark"]) func everyInkCanBeReadOnEveryGround(scheme: String) throws {
    try #require(Self.schemes.count == 2 && Self.schemes[0] != Self.schemes[1])
    let colours = Self.schemes[scheme == "light" ? 0 : 1]
    #expect(Self.inks.isSuperset(of: ["--ink", "--soft", "--bad", "--warn", "--good", "--act", "--check"]))
    #expect(Self.grounds.isSuperset(of: ["--ground", "--panel", "--bad-ground", "--added", "--removed"]))
    for ink in Self.inks.sorted() {
      for ground in Self.grounds.sorted() {
        let contrast = try Self.contrast(try #require(colours[ink]), try #require(colours[ground]))
        #expect(contrast >= 4.5, "\(ink) on \(ground) in the \(scheme) page")
      }
    }
  }
}
