import Expressions

/// A command that changes the members, as recognised by its words.
struct MembershipCommand {
  enum Kind: String { case add, remove, promote }

  let kind: Kind
  let word: ShellCommand.Word
  /// Whether only the leader accepts it. HTTP APIs of stores accept it on every node, and `etcdctl` forwards it.
  let isForTheLeader: Bool

  init?(_ command: LintCommand) {
    guard !command.program.isEmpty, !command.runsAnother, !Self.ignored.contains(command.program),
      let (kind, word, isForTheLeader) = Self.find(command)
    else { return nil }
    self.kind = kind
    self.word = word
    self.isForTheLeader = isForTheLeader && command.program != "etcdctl"
  }

  /// Programs that only process text, or that run other commands in a container or a Nix shell.
  private static let ignored: Set<String> = [
    "echo", "printf", "grep", "egrep", "journalctl", "cat", "[", "test", "sed", "awk", "jq", "for", "case",
    "kubectl", "docker", "nix",
  ]

  private static let words: [String: Kind] = [
    "member-add": .add, "member-remove": .remove, "member-promote": .promote, "add-member": .add,
    "remove-member": .remove,
  ]

  private static func find(_ command: LintCommand) -> (Kind, ShellCommand.Word, Bool)? {
    for (index, word) in command.words.enumerated().dropFirst() {
      if let kind = words[word.text] { return (kind, word, true) }
      if word.text == "member", let kind = Kind(rawValue: command.word(after: index)?.text ?? "") {
        return (kind, word, true)
      }
      if command.program == "grpcurl" {
        if word.text.hasSuffix("/JoinCluster") { return (.add, word, true) }
        if word.text.hasSuffix("/LeaveCluster") { return (.remove, word, true) }
      }
      if command.program == "curl", word.text.contains("://") {
        if word.text.hasSuffix("/cluster/remove") { return (.remove, word, false) }
        let isDeletion = command.value("-X", "--request")?.text == "DELETE" || command.hasArgument("-XDELETE")
        if isDeletion, word.text.contains("/store/") || word.text.contains("/members/") {
          return (.remove, word, false)
        }
      }
    }
    return nil
  }
}
