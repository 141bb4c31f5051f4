import Model

/// Whether a program is known to run its arguments as code. `data_programs` cannot list it.
package func isInterpreter(_ program: String) -> Bool {
  let others = """
    eval trap . source exec command builtin alias ssh xargs parallel find watch awk sed sudo env nohup timeout nice setsid \
    psql mysql docker podman ruby node php lua vim ed make
    """
  return others.split(separator: " ").contains { $0 == program } || CodeArgument.flags[program] != nil
}

/// Finds the argument that an interpreter will run: `sh -c …`, `su --command=…`, `eval …`. It may miss some, because
/// `ShellScript.interpreter` refuses every unknown program anyway.
struct CodeArgument {
  private enum Place { case nowhere, next, rest }

  static let flags: [String: Character] = Dictionary(
    uniqueKeysWithValues: (shells + ["busybox", "su", "runuser", "flock", "script", "python", "python3"]).map
    { ($0, "c") }
      + [("perl", "e")])
  private static let longFlags = ["--command", "--session-command"]

  private var flag: Character?
  private var place = Place.nowhere
  /// So far the command has only prefixes such as `command` and `builtin`.
  private var isAtProgram = true

  /// Call this at the end of each word, with an empty text if the word is not literal.
  mutating func pass(_ word: String) {
    if place == .next, !word.hasPrefix("-"), !word.hasPrefix("+") { place = .nowhere }
    if isAtProgram, word == "eval" { place = .rest }
    if isAtProgram, word == "trap" { place = .next }
    isAtProgram = isAtProgram && ["command", "builtin"].contains(word)
    let name = word.split(separator: "/").last.map(String.init) ?? ""
    if let flag = Self.flags[name] {
      self.flag = flag
    } else if let flag, place == .nowhere {
      let letters = word.dropFirst()
      let isCluster =
        word.hasPrefix("-") && letters.count <= 3 && letters.contains(flag)
        && letters.utf8.allSatisfy(\.isNameStart)
      if isCluster || Self.longFlags.contains(word) { place = .next }
    }
  }

  /// Whether the word with this beginning is code. `beginning` is nil if the word is not literal.
  func isExpected(in beginning: String?) -> Bool {
    guard place == .nowhere, let flag, let beginning else { return place != .nowhere }
    return beginning == "-\(flag)" || beginning.hasPrefix("-\(flag)") && beginning.contains(" ")
      || Self.longFlags.contains { beginning.hasPrefix("\($0)=") }
  }
}
