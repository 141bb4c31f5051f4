import Synchronization

/// Lines at the bottom of a terminal that are replaced again and again, while other output scrolls above them.
final class LiveArea: Sendable {
  private struct State {
    var lines: [String] = []
    /// How many lines of it are on the screen.
    var shown = 0
    /// Whether the last output was a question without a line break. The operator may be typing the answer.
    var isAsking = false
  }

  private let state = Mutex(State())

  /// Replaces the lines. None may be wider than the terminal.
  func show(_ lines: [String], through write: (String) -> Void) {
    state.withLock { state in
      guard !state.isAsking, lines != state.lines || state.shown == 0 else { return }
      write(clear(&state) + text(lines, &state))
    }
  }

  /// Writes other output above the lines. After a question without a line break, nothing is drawn below it until other
  /// output ends its line.
  func above(_ output: String, through write: (String) -> Void) {
    state.withLock { state in
      state.isAsking = !output.hasSuffix("\n")
      guard state.shown > 0 else { return write(output) }
      let before = clear(&state)
      write(before + output + (state.isAsking ? "" : text(state.lines, &state)))
    }
  }

  /// Ends the line of a question that gets no answer.
  func endQuestion(through write: (String) -> Void) {
    state.withLock { state in
      if state.isAsking { write("\n") }
      state.isAsking = false
    }
  }

  func remove(through write: (String) -> Void) {
    state.withLock { state in
      let end = clear(&state)
      state.lines = []
      if !end.isEmpty { write(end) }
    }
  }

  private func clear(_ state: inout State) -> String {
    defer { state.shown = 0 }
    return state.shown > 0 ? "\u{1B}[\(state.shown)A\r\u{1B}[J" : ""
  }

  private func text(_ lines: [String], _ state: inout State) -> String {
    (state.lines, state.shown) = (lines, lines.count)
    return lines.map { $0 + "\n" }.joined()
  }
}
