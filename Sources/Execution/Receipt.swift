package import Model
import NodeScripts
package import Transport

/// A node's record of one attempt at an act. The node claims it once, runs the act in a process that outlives the
/// connection, and saves the outcome. A second request with the same receipt waits for the act or reads its outcome.
package struct Receipt: Sendable, Hashable {
  package var run: RunID
  /// The task, with the number of its undo or retry: `stop.0`, `stop.0.undo.1` or `stop.0.retry.1`.
  package var name: String
  /// Numbers the requests under one receipt: a lost request is sent again. After the answer `never`, no request up to
  /// this number starts any more, even if the node reads it from a dead connection much later.
  package var attempt = 1

  package enum State: Sendable, Equatable {
    case never
    /// This request started nothing: the node could not write a receipt, or standard input was incomplete.
    case notStarted(reason: String)
    case done(exit: Int)
    /// The act started, but no process runs it and no outcome was saved.
    case unknown(reason: String)
    /// Not started: the node knows a higher fencing token, and the run that has it. Or the node was told that the run
    /// with this token has ended.
    case outranked(token: Int, run: String)
  }

  /// Runs the command, unless this receipt exists already or the node knows a higher fencing token. Then waits until
  /// the command has ended.
  /// `inputSize`: the length of standard input. The command starts only if all of it arrives.
  package func runCommand(
    _ command: String, timeoutSeconds: Int, fence: Fence? = nil, inputSize: Int = 0
  ) -> String {
    shell(
      [
        "run", "\(run)", name, "\(attempt)", command, "\(timeoutSeconds)",
        inputSize > 0 ? "\(inputSize)" : "",
      ] + Self.words(fence))
  }

  /// Waits while the act runs, then tells how it ended. An act that has not started by then never will.
  package var askCommand: String { shell(["ask", "\(run)", name, "\(attempt)"]) }

  /// Deletes the receipts of a finished run, and makes the node refuse later requests with its token. Otherwise a
  /// request from a dead connection would find no receipt, and the act would run again.
  package static func cleanUpCommand(run: RunID, fence: Fence? = nil) -> String {
    shell(["forget", "\(run)"] + words(fence))
  }

  /// Tells how far the act is. Neither waits for it nor changes anything on the node.
  package var peekCommand: String { shell(["peek", "\(run)", name]) }

  /// How far a running act is, as its node reports it.
  package struct Progress: Sendable, Equatable {
    /// How many bytes of its standard input have arrived. Nil if all have, or if it needs none.
    package var arrived: Int?
    /// The last line that it printed; empty if there is none.
    package var line = ""
  }

  private static func words(_ fence: Fence?) -> [String] {
    fence.map { ["\($0.cluster)", "\($0.token)"] } ?? []
  }

  package typealias Answer = (state: State, stdout: CapturedOutput)

  /// How much of each stream a node sends back, and one byte more if there was more.
  package static let outputLimit = 1 << 20
  /// The script's exit status if it started nothing.
  private static let notStarted = 70

  /// Splits what the script printed into the receipt's state and the command's own output.
  package static func read(_ result: CommandResult) -> Answer {
    switch result.exit {
    case .unknown(let reason): return (.unknown(reason: reason), .init())
    case .signal(let signal):
      return (.unknown(reason: "its runner on the node was killed by \(signal)"), .init())
    case .status: break
    }
    let bytes = result.stdout.bytes
    let newline = bytes.firstIndex(of: UInt8(ascii: "\n")) ?? bytes.endIndex
    let words = String(decoding: bytes[..<newline], as: UTF8.self).split(separator: " ")
    let printed = bytes[newline...].dropFirst()
    // If the output was longer than the limit, the node sends one byte more than the limit.
    let rest = CapturedOutput(
      bytes: Array(printed.prefix(outputLimit)), total: printed.count + result.stdout.total - bytes.count)
    guard words.first == "belay-receipt", words.count > 1, result.exit.isSuccess else {
      // dash calls each failed write an I/O error.
      let help = result.failureText.contains("I/O error") ? ". Its disk may be full: make room there" : ""
      let reason = "the receipt could not be kept on the node: \(result.failureText)\(help)"
      let isCertain = result.exit == .status(notStarted) && words.isEmpty
      return (isCertain ? .notStarted(reason: reason) : .unknown(reason: reason), .init())
    }
    let detail = words.dropFirst(2).first ?? ""
    let state: State =
      switch (words[1], detail) {
      case ("never", _): .never
      case ("outranked", _): .outranked(token: Int(detail) ?? 0, run: words.count > 3 ? String(words[3]) : "")
      case ("done", _):
        Int(detail).map(State.done) ?? .unknown(reason: "its receipt does not say how it ended")
      case (_, "rebooted"): .unknown(reason: "the node was rebooted before its end was on disk")
      case (_, "unwritten"): .unknown(reason: "the node could not write how it ended, as with a full disk")
      case (_, "forgotten"): .unknown(reason: "the node deleted its receipt after \(daysKept) days")
      default: .unknown(reason: "its process on the node died before it ended")
      }
    switch state {
    case .never, .outranked: return (state, CapturedOutput())
    default: return (state, rest)
    }
  }

  /// Must match receipt.sh.
  package static let daysKept = 30
}

extension Receipt.Progress {
  /// Nil if the node gave no readable answer.
  package init?(_ result: CommandResult) {
    let bytes = result.stdout.bytes
    guard result.exit.isSuccess, let newline = bytes.firstIndex(of: UInt8(ascii: "\n")) else { return nil }
    arrived = Int(String(decoding: bytes[..<newline], as: UTF8.self))
    // A program that draws a progress bar ends each version of its line with a carriage return.
    let lines = String(decoding: bytes[newline...], as: UTF8.self).split(whereSeparator: \.isNewline)
    line = lines.last { !$0.allSatisfy(\.isWhitespace) }.map(String.init) ?? ""
  }
}

/// `exec` replaces the login shell.
private func shell(_ arguments: [String]) -> String { "exec " + NodeScript.receipt.command(arguments) }
