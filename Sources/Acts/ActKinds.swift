import Model

// A new kind of act is a file in Kinds/, and an entry in each list here.

package let builtInActs: [any WrittenAct.Type] = [
  FileAct.self, ServiceAct.self, CopyAct.self, MoveAct.self, WipeAct.self,
]

/// The kinds of task. Saved plans and journals contain these names.
package enum TaskKind: Codable, Hashable, Sendable, SchemaCases {
  case command(PlannedCommand)
  case file(PlannedFile)
  case service(PlannedService)
  case copy(PlannedCopy)
  case moveAside(PlannedMove)
  case wipe(PlannedWipe)
  case query

  package static let caseNames = ["command", "file", "service", "copy", "moveAside", "wipe", "query"]

  /// Nil for a query. `undo`: the runbook's undo of a command.
  package func act(undo: PlannedCommand?) -> (any PlannedAct)? {
    switch self {
    case .command(let command): PlannedRun(command: command, undoCommand: undo)
    case .file(let act): act
    case .service(let act): act
    case .copy(let act): act
    case .moveAside(let act): act
    case .wipe(let act): act
    case .query: nil
    }
  }
}
