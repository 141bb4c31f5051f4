import Model

/// Compares the members at the end of a run with the effects of its acts.
package struct Expectation: Sendable {
  private let before: Membership?
  /// The effects of the acts that were done, in their order.
  private let effects: [PlannedEffect]

  package init(before: Membership?, effects: [PlannedEffect]) {
    self.before = before
    self.effects = effects
  }

  /// Whether only the members can show that the run has done its work.
  package var needsMembers: Bool {
    before != nil && effects.contains { $0.kind.changesMembers || $0.kind == .restart }
  }

  /// The effects that the members contradict. With one of them, the run has not done its work.
  package func unmet(by now: Membership) -> [String] {
    effects.map(\.node).withoutRepetitions.compactMap { node in
      let own = effects.filter { $0.node == node }.map(\.kind)
      let member = now.member(of: node)
      if own.last(where: \.changesMembers) == .remove {
        return member == nil ? nil : "\(node) is still a member"
      }
      let mustBeListed =
        own.last != .stop && own.last != .wipe && own.contains { $0.addsAMember || $0 == .restart }
      return mustBeListed && member == nil ? "\(node) is not a member" : nil
    }
  }

  /// Members that were healthy, and are not now, although the run has not stopped them.
  package func failures(in now: Membership) -> [String] {
    now.members.filter { member in
      let last = effects.last { $0.node == member.node && $0.kind != .transferLeadership }?.kind
      return member.health != .healthy && ![.stop, .wipe, .remove].contains(last)
        && before?.members.contains { $0.id == member.id && $0.health == .healthy } == true
    }.map { "\($0.label) was healthy, and is \($0.health.rawValue) now" + ($0.why.map { ": \($0)" } ?? "") }
  }
}
