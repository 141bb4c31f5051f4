import Execution
import Model
import Platform

extension Flag {
  static let onInterrupt = Flag(
    name: "on-interrupt", value: "rollback|keep",
    help: "what Ctrl-C does with completed acts: undo them (default), or keep them for `belay resume`")
}

/// What belay does with a run when the operator interrupts it.
enum InterruptChoice: String, CaseIterable, Sendable {
  case rollback, keep

  init(_ arguments: Arguments) throws {
    let text = arguments.value(.onInterrupt) ?? Self.rollback.rawValue
    guard let choice = Self(rawValue: text) else {
      let near = suggestion(for: text, among: Self.allCases.map(\.rawValue)).map { "; did you mean \($0)?" }
      throw UsageError("--on-interrupt takes rollback or keep, not \"\(text)\"\(near ?? "")")
    }
    self = choice
  }

  /// The message after the first signal.
  var promise: String {
    switch self {
    case .rollback: "finishing the running steps, then undoing; press Ctrl-C again to stop at once"
    case .keep: "finishing the running steps; completed acts are kept; press Ctrl-C again to stop at once"
    }
  }

  func apply(to runner: Runner, _ reason: String) async {
    switch self {
    case .rollback: await runner.interrupt(reason)
    case .keep: await runner.pause(reason)
    }
  }
}
