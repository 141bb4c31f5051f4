import Model
import Report

extension Command {
  static let completions = Command(
    name: "completions", usage: CompletionShell.allCases.map(\.rawValue).joined(separator: "|"),
    summary: "print the completion script of a shell", flags: []
  ) { arguments, session in
    let misuse = "belay completions needs one shell: \(CompletionShell.allCases.commaList)"
    guard let shell = CompletionShell(rawValue: try arguments.onlyWord(or: misuse)) else {
      throw UsageError(misuse)
    }
    session.print(shell.script(for: Command.all))
    return .done
  }
}

/// Writes the completion script of one shell, from the same table as the parser and the help.
enum CompletionShell: String, CaseIterable {
  case bash, zsh, fish

  func script(for commands: [Command]) -> String {
    switch self {
    case .bash: bash(commands)
    case .zsh: zsh(commands)
    case .fish: fish(commands)
    }
  }

  /// Completes flags. Every other word is completed as a file name.
  private func bash(_ commands: [Command]) -> String {
    let cases = commands.map { command in
      "    \(command.name)) flags=\(quote(command.completedFlags.flatMap(\.spellings).joined(separator: " "))) ;;"
    }
    return """
      # Put this into ~/.bashrc: source <(belay completions bash)
      _belay() {
        local word=${COMP_WORDS[COMP_CWORD]} flags=
        if [ "$COMP_CWORD" -eq 1 ]; then
          mapfile -t COMPREPLY < <(compgen -W \(quote(commands.map(\.name).joined(separator: " "))) -- "$word")
          return
        fi
        case ${COMP_WORDS[1]} in
      \(cases.joined(separator: "\n"))
        esac
        case $word in
          -*) mapfile -t COMPREPLY < <(compgen -W "$flags" -- "$word") ;;
          *) mapfile -t COMPREPLY < <(compgen -f -- "$word") ;;
        esac
      }
      complete -o filenames -F _belay belay

      """
  }

  private func zsh(_ commands: [Command]) -> String {
    let described = commands.map { "    \(quote("\($0.name):\($0.summary)"))" }
    let cases = commands.map { command in
      let flags = command.completedFlags.flatMap { flag in
        flag.spellings.map { spelling in
          // zsh gives colons and brackets a meaning in descriptions.
          let help = flag.help.map { ":[]\\".contains($0) ? "\\\($0)" : "\($0)" }.joined()
          return quote(
            "\(flag.isRepeatable ? "*" : "")\(spelling)[\(help)]" + (flag.value == nil ? "" : ":value:_files")
          )
        }
      }
      return "    \(command.name)) _arguments \((flags + [quote("*:file:_files")]).joined(separator: " ")) ;;"
    }
    return """
      #compdef belay
      # Put this into ~/.zshrc after compinit: source <(belay completions zsh)
      _belay() {
        local -a commands
        commands=(
      \(described.joined(separator: "\n"))
        )
        if (( CURRENT == 2 )); then
          _describe command commands
          return
        fi
        local command=${words[2]}
        shift words
        (( CURRENT-- ))
        case $command in
      \(cases.joined(separator: "\n"))
        esac
      }
      compdef _belay belay

      """
  }

  private func fish(_ commands: [Command]) -> String {
    var lines = ["# Put this into ~/.config/fish/config.fish: belay completions fish | source"]
    for command in commands {
      lines.append(
        "complete -c belay -n __fish_use_subcommand -f -a \(command.name) -d \(fishQuote(command.summary))")
      for flag in command.completedFlags {
        let short = flag.short.map { " -s \($0)" } ?? ""
        let value = flag.value == nil ? "" : " -r"
        lines.append(
          "complete -c belay -n '__fish_seen_subcommand_from \(command.name)' -l \(flag.name)\(short)\(value)"
            + " -d \(fishQuote(flag.help))")
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private func quote(_ text: String) -> String { "'" + text.replacing("'", with: "'\\''") + "'" }

  /// Inside single quotes fish knows only two escapes.
  private func fishQuote(_ text: String) -> String {
    "'" + text.replacing("\\", with: "\\\\").replacing("'", with: "\\'") + "'"
  }
}

extension Command {
  fileprivate var completedFlags: [Flag] { flags + Flag.common + [.help] }
}

extension Flag {
  fileprivate var spellings: [String] { ["--\(name)"] + (short.map { ["-\($0)"] } ?? []) }
}
