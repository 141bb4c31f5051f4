import Execution
import Model
import Planning
import Report

extension Flag {
  static let pending = Flag(
    name: "pending", oldName: "owed",
    help: "only runs that left something to do: each undo or act with its node, command and reason")
}

/// A run with something left to do, as `belay runs --pending` lists it.
extension RunLog.Replay {
  var pendingText: String {
    var lines = [
      "\(start.run)  \(machine.plan.runbook)  \(machine.plan.cluster?.rawValue ?? "-")  \(machine.stateText)"
    ]
    for pending in machine.pendingWork {
      let place = pending.node.map { " @\($0)" } ?? ""
      let step = pending.task.map { "\($0.step)" } ?? "cluster"
      lines.append("  \(pending.kind.label) \(step)\(place): \(visible(pending.why))")
      if let command = pending.command { lines.append("    \(visible(shellLine(command)))") }
    }
    if machine.plan.beforeRun != nil, machine.pendingWork.contains(where: { $0.command != nil }) {
      lines.append(
        "  to type one of these commands yourself, first type `include` and `before_run` of system.yaml")
    }
    lines.append("  settle it with: \(pendingCommand)")
    return lines.joined(separator: "\n")
  }

  var pendingCommand: String {
    machine.isOnlyWaiting || machine.rollingPause != nil
      ? "belay resume \(start.run)" : "belay rollback \(start.run)"
  }

  var pendingJSON: String {
    let work = machine.pendingWork.map {
      Value(fields: [
        "kind": $0.kind.rawValue, "step": $0.task?.step, "task": $0.task?.index, "node": $0.node,
        "command": $0.command, "why": $0.why,
      ])
    }
    return jsonLine([
      "format": 1, "run": start.run, "runbook": machine.plan.runbook, "cluster": machine.plan.cluster,
      "state": machine.stateText, "next": pendingCommand, "owed": work,
    ])
  }
}

extension PendingWork.Kind {
  fileprivate var label: String {
    switch self {
    case .undo: "undo of"
    case .unknown: "unknown whether it happened:"
    case .irreversible: "cannot be undone:"
    case .cluster: "not as before:"
    case .later: "still to do:"
    }
  }
}
