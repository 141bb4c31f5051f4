import Acts
import Model
package import Transport

/// The shell drops the exit status of a command in a pipeline, in `$(…)` or after `!`. The check then reads no output
/// as “nothing found”. Only the error output still shows the failure.
extension CommandResult {
  /// Why belay cannot use the output: the command failed, or its output is incomplete.
  var problem: String? { exit.isSuccess ? stdout.truncation : failureText }

  /// The first error that a successful command has printed. Warnings and log lines are not errors.
  var ignoredError: String? {
    guard exit.isSuccess else { return nil }
    return errorLines.first(where: isError).map { lastLines(of: String($0), count: 1) }
  }

  /// Whether the shell, or a wrapper such as `timeout`, could not start a program.
  var lacksProgram: Bool {
    errorLines.contains { line in
      isFromShell(line) && line.hasSuffix("not found")
        || line.contains(/^\w+: failed to (execute|run command)/)
    }
  }

  /// Why the command did not succeed, with its last lines: the very last one is often only a hint where to read more.
  package var failureText: String {
    let errors = lastLines(of: stderr.text, count: 5)
    let said = errors.isEmpty ? lastLines(of: stdout.text, count: 1) : errors
    let how =
      switch exit {
      case .status(let status): "exit status \(status)"
      case .signal(let signal): "killed by \(signal)"
      case .unknown(let reason): reason
      }
    return said.isEmpty ? how : "\(how): \(said)"
  }

  /// The last line of the standard error, except the shell's own for a program that was stopped.
  var lastWords: String? {
    errorLines.last { !$0.hasSuffix("Terminated") }.map { lastLines(of: String($0), count: 1) }
  }

  private var errorLines: [Substring] { stderr.text.split(whereSeparator: \.isNewline) }
}

/// These print `NAME: …` only for an error or a warning. `du` and `tar` also do so for a file that changes meanwhile.
private let utilities = Set(
  """
  awk base64 basename cat curl cut date df dirname env find findmnt gawk grep gzip head id jq ls mawk nc nsenter
  psql readlink realpath runuser sed seq setpriv sha256sum sort ss stat tac tail timeout tr wc xargs zcat
  """.split(whereSeparator: \.isWhitespace))

private let errorBeginnings = [
  failureMark, "error:", "Error:", "ERROR:", "ERROR ", "FATAL:", "Failed to ", "Could not ", "Traceback ",
  "Exception in thread ",
]

private func isFromShell(_ line: Substring) -> Bool {
  !line.hasPrefix(failureMark) && ["sh: ", "/bin/sh: ", "belay: "].contains(where: line.hasPrefix)
}

private func isError(_ line: Substring) -> Bool {
  if errorBeginnings.contains(where: line.hasPrefix) { return true }
  // `head` and `grep -q` close their pipe as soon as they have the answer.
  let isHarmless = [": warning:", "Broken pipe", "printf: I/O error", "echo: I/O error"].contains {
    line.contains($0)
  }
  return !isHarmless
    && (isFromShell(line) || line.contains(": ") && utilities.contains(line.prefix { $0 != ":" }))
}

func lastLines(of text: String, count: Int) -> String {
  text.split(whereSeparator: \.isNewline).withoutRepetitions.suffix(count)
    .map { $0.trimmingPrefix(failureMark).prefix(600) }.joined(separator: "\n")
}
