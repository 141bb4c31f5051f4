import Model
import Report

/// `n1,n3-n9` for n1 and n3 to n9; `db-1 to db-3` where names have a dash. Two neighbours stay two names.
func foldedNames(_ names: [NodeName]) -> String {
  var runs: [(first: NumberedName, last: NumberedName)] = []
  for name in names.map({ NumberedName($0.rawValue) }) {
    if let last = runs.last?.last, name.follows(last) {
      runs[runs.count - 1].last = name
    } else {
      runs.append((name, name))
    }
  }
  return runs.map { first, last in
    if first.text == last.text { return first.text }
    let between = last.follows(first) ? "," : first.text.contains("-") ? " to " : "-"
    return first.text + between + last.text
  }.joined(separator: ",")
}

/// A name that ends with a number.
private struct NumberedName {
  let text: String
  private let digits: Substring

  init(_ text: String) {
    self.text = text
    digits =
      text[(text.lastIndex { !($0.isASCII && $0.isNumber) }.map(text.index(after:)) ?? text.startIndex)...]
  }

  func follows(_ other: NumberedName) -> Bool {
    guard text.dropLast(digits.count) == other.text.dropLast(other.digits.count), let number = Int(digits),
      let before = Int(other.digits), number == before + 1
    else { return false }
    // `n09` and `n10` belong together, `n9` and `n010` do not.
    return digits.count == other.digits.count || !digits.hasPrefix("0") && !other.digits.hasPrefix("0")
  }
}

extension Session {
  /// Prints the help for these failures, each text once. `belay trust` without a node works for all.
  func sayHelps(_ failures: [(node: NodeName, help: String?)]) {
    let helps = failures.compactMap { $0.help?.replacing("`belay trust \($0.node)`", with: "`belay trust`") }
    for help in helps.withoutRepetitions { say("help: \(visible(help))") }
  }
}
