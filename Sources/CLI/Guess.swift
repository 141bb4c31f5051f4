import Model

/// Answers for words that people know from other tools.
enum Guess {
  static let commands = [
    "lint": "type `belay check`", "validate": "type `belay check`", "logs": "type `belay show RUN`",
    "history": "type `belay runs`", "undo": "type `belay rollback RUN`", "ping": "type `belay status`",
    "nodes": "type `belay inventory`", "list": "type `belay runs` or `belay runbooks`",
    "restart": "type `belay rolling-restart`", "playbook": "type `belay run RUNBOOK`",
    "continue": "type `belay resume RUN`", "cancel": "type `belay queue cancel RUN`",
    "inventory import": "type `belay init --ansible hosts.ini GROUP`",
  ]

  /// Advice for an unknown flag. It may belong to another tool, or be mistyped.
  static func flag(_ name: String, among flags: [Flag]) -> String? {
    guard let hints = hints[name] else {
      return didYouMean(name, among: flags.map { "--\($0.name)" }, write: \.self)
    }
    // A hint is no help for a command that lacks its flag.
    return hints.first { hint in
      guard let named = hint.firstMatch(of: /--([a-z-]+)/) else { return true }
      return flags.contains { $0.name == named.1 }
    }
  }

  private static let hints: [String: [String]] = [
    "--dry-run": ["`belay plan` changes nothing"], "--dryrun": ["`belay plan` changes nothing"],
    "--check": ["`belay plan` changes nothing"], "-C": ["`belay plan` changes nothing"],
    "--auto-approve": ["type --yes"], "--assume-yes": ["type --yes"],
    "-o": ["type --out FILE", "type --json"], "--output": ["type --out FILE", "type --json"],
    "--format": ["type --json"],
    "--rules": ["type `belay explain`"], "--host": ["name the node itself"],
    "--node": ["name the node itself"],
    "--cluster": ["type --limit CLUSTER", "name the cluster itself"],
    "--extra-vars": ["type --set NAME=VALUE"], "--var": ["type --set NAME=VALUE"],
    "--force": ["see --override GUARD"], "--debug": ["type --verbose"],
    "--become": ["write `ssh: { become: root }` in the inventory"],
  ]
}
