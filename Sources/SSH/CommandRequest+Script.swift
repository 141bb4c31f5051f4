import Model
import NodeScripts
package import Transport

/// How a command travels to its node. sshd gives it to the user's login shell, which may be fish or tcsh, and may print a
/// greeting. So the login shell only starts `sh`, and `sh` prints a mark before the command starts.
extension CommandRequest {
  /// The script for the node's `sh`. The node ends the command soon after belay's own timeout, together with everything
  /// that the command has started. It does so even if the connection is gone.
  package var script: String {
    guard endsOnNode else { return command }
    let limit = max(timeout, .zero).milliseconds / 1000 + 2
    return "exec timeout -k 5 \(limit) " + NodeScript.limit.command([command])
  }

  /// The request as sshd gets it. Read its result with `CommandResult.afterStart`.
  func forLoginShell(becoming other: OtherUser.Way?, isTrial: Bool = false) -> CommandRequest {
    var request = self
    // An error of a startup file must not count as one of the command.
    request.command = "\(printing(errorMark)) >&2; \(printing(startMark)) || exit\n" + script
    request = other?.wrapping(request, isTrial: isTrial) ?? request
    request.command = loginShellLine(running: request.command, below: other?.words ?? [])
    request.outputLimit = min(max(0, outputLimit), .max - greetingLimit) + greetingLimit
    return request
  }
}

private let startMark = "belay: the command starts:"
private let errorMark = "belay: its errors start:"
/// The mark is in two parts, because a startup file may print the script.
private func printing(_ mark: String) -> String { "printf '\(mark.dropLast())%s' \(mark.suffix(1))" }
private let greetingLimit = 1 << 16

extension CapturedOutput {
  var lastError: String? { lastLine(of: text.replacing(errorMark, with: "\n")) }

  fileprivate func end(of text: String) -> Int? {
    // Most nodes print no greeting, and the search is slow.
    let mark = text.utf8
    return bytes.starts(with: mark) ? mark.count : bytes.firstRange(of: mark)?.upperBound
  }

  fileprivate func part(from start: Int, limit: Int) -> CapturedOutput {
    CapturedOutput(bytes: Array(bytes[start...].prefix(max(0, limit))), total: total - start)
  }
}

extension CommandResult {
  /// The command's own result, without the greeting. Nil if the node has not confirmed that the command started.
  func afterStart(outputLimit: Int) -> CommandResult? {
    guard let start = stdout.end(of: startMark) else { return nil }
    return CommandResult(
      exit: exit, stdout: stdout.part(from: start, limit: outputLimit),
      stderr: stderr.part(from: stderr.end(of: errorMark) ?? 0, limit: outputLimit))
  }

  /// The last line that the node printed, preferably as an error.
  var lastWords: String? {
    stderr.lastError ?? lastLine(of: stdout.text)
  }
}

/// A command line that makes `sh` run the script, below a program such as sudo. It means the same in sh, bash, zsh, fish
/// and tcsh.
///
/// tcsh allows no line break in quotes. So each line is an argument, and `"$*"` joins them with the first character of IFS.
private func loginShellLine(running script: String, below program: [String]) -> String {
  let shell = ["sh", "-c", #"IFS=$(echo; echo x); set -- "$*"; unset IFS; eval "$1""#, "belay"]
  let lines = Array(script.utf8).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
  var line = Array("exec".utf8)
  line.reserveCapacity(script.utf8.count * 2)
  for word in (program + shell).map({ ArraySlice($0.utf8) }) + lines { line.appendWord(word) }
  return String(decoding: line, as: UTF8.self)
}

extension [UInt8] {
  /// Inside single quotes, fish reads `\` and tcsh reads `!`. So these stand outside, like the quote itself.
  fileprivate mutating func appendWord(_ word: ArraySlice<UInt8>) {
    let (quote, backslash) = (UInt8(ascii: "'"), UInt8(ascii: "\\"))
    append(" '" as StaticString)
    var isQuoted = true
    for byte in word {
      let isSpecial = byte == quote || byte == backslash || byte == UInt8(ascii: "!")
      if isSpecial == isQuoted { append(quote) }
      if isSpecial { append(backslash) }
      append(byte)
      isQuoted = !isSpecial
    }
    if isQuoted { append(quote) }
  }
}
