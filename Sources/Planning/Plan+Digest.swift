import Acts
package import Hashing
import Model

internal import FoundationEssentials

extension Plan {
  /// SHA-256 of what was reviewed, without what changes all the time (leader, log index, health).
  /// The guards check that again before every act.
  package func digest() throws -> SHA256Digest { sha256(try digestInput()) }

  /// The bytes that are hashed: two JSON texts, the reviewed plan, and the members with the data to discard.
  package func digestInput() throws -> [UInt8] {
    let members = before?.membership.map { $0.identity.sorted() + [$0.cluster] } ?? []
    // As JSON, because a member's name may contain anything, even a line break.
    let names = Value.array((members + discardedData).map { .string($0) }).json()
    return try reviewed.encoded() + Array(names.utf8)
  }

  /// The plan without what changes all the time in a live cluster.
  package var reviewed: Plan {
    var reviewed = self
    reviewed.refusals = []
    reviewed.warnings = []
    reviewed.before = nil
    // Derived from the other parts and from the members' current health.
    reviewed.safety = nil
    (reviewed.complete, reviewed.applyable, reviewed.errored) = (false, false, false)
    for index in reviewed.timeline.indices {
      reviewed.timeline[index].verdict = nil
      reviewed.timeline[index].declared = nil
      reviewed.timeline[index].tolerates = 0
    }
    reviewed.steps = reviewed.steps.map(\.withoutPreviews)
    return reviewed
  }

  /// Canonical JSON: the same plan always gives the same bytes.
  package func encoded() throws -> [UInt8] { try canonicalJSON(self) }

  package static func decode(_ bytes: [UInt8]) throws -> Plan {
    try JSONDecoder().decode(Plan.self, from: Data(bytes))
  }
}

extension PlannedStep {
  /// The step without values that are only a preview: belay looks them up again before it uses them.
  package var withoutPreviews: PlannedStep {
    var step = self
    for index in tasks.indices {
      if case .leader = tasks[index].place { step.tasks[index].place = .leader(now: nil) }
      if case .command(var command) = tasks[index].kind {
        command.forgetPreviews()
        step.tasks[index].kind = .command(command)
      }
      step.tasks[index].undo?.forgetPreviews()
    }
    if case .commands(let effect, .leader?) = undo {
      step.undo = .commands(effect: effect, place: .leader(now: nil))
    }
    return step
  }
}

extension PlannedCommand {
  fileprivate mutating func forgetPreviews() {
    for path in late.keys { late[path] = .some(nil) }
  }
}
