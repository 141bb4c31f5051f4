import Execution
import Model
import Planning

extension Flag {
  static let onInterrupt = Flag(
    name: "on-interrupt", value: "rollback|keep",
    help: "what Ctrl-C does with completed acts: undo them (default), or keep them for `belay resume`")
}

/// What belay does with a run when the operator interrupts it.
enum InterruptChoice: String, CaseIterable, Sendable {
  case rollback, keep

  init(_ arguments: Arguments) throws {
    self = try arguments.choice(.onInterrupt, expected: "takes rollback or keep") ?? .rollback
  }

  /// The message after the first signal.
  func promise(for plan: Plan) -> String {
    switch self {
    case .rollback where plan.line != nil:
      "finishing the running steps, then undoing, but not across a final act; press Ctrl-C again to stop at once"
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
