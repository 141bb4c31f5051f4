/// An act's change to the membership. Guards judge it, and the plan's timeline shows it.
package struct Effect: Hashable, Sendable {
  package enum Kind: String, CaseIterable, Codable, Sendable {
    case addLearner = "add-learner"
    case addVoter = "add-voter"
    /// A running node becomes a healthy voter in this act.
    case join
    case promote
    case remove
    case stop
    case start
    /// The member is down during the act and back afterwards.
    case restart
    case wipe
    case transferLeadership = "transfer-leadership"

    package var addsAMember: Bool { [.addLearner, .addVoter, .join].contains(self) }
    package var changesMembers: Bool { addsAMember || self == .promote || self == .remove }
    package var startsAServer: Bool { [.start, .restart, .join, .addVoter].contains(self) }
    package var givesUpAMember: Bool { self == .remove || self == .wipe }

    /// The key that names a second node: the new leader, or the member whose groups a new one joins.
    package var keyOfOtherNode: String? { self == .transferLeadership ? "to" : self == .join ? "like" : nil }

    /// Leadership moves by itself anyway, so a rollback need not restore it.
    package var needsNoUndo: Bool { self == .transferLeadership }
  }

  package var kind: Kind
  /// The affected node. For a leadership transfer, the node that gives up leadership.
  package var target: Located<Selector>
  /// A text that gives the name of a second node: see `keyOfOtherNode`.
  package var other: ScalarText?

  package init(kind: Kind, target: Located<Selector>, other: ScalarText? = nil) {
    self.kind = kind
    self.other = other
    self.target = target
  }
}

extension Selector {
  /// Why this selector cannot be the target of an effect; nil for a name or a reference, which mean exactly one node.
  package var reasonForNoEffect: String? {
    switch self {
    case .name, .reference: nil
    case .leader, .freshest: "an effect happens to one node, and \"\(self)\" may be another one by then"
    default: "an effect happens to one node, and \"\(self)\" may be several"
    }
  }
}

/// How an act is undone.
package enum Rollback: Sendable {
  case command(UndoCommand)
  /// The undo of an earlier act also undoes this one.
  case covered(by: Located<StepID>)
  /// The act is irreversible, with the reason.
  case none(because: String)
  /// The act has a built-in undo, like `file:`.
  case implied
}

package struct UndoCommand: Sendable {
  package var run: ScalarText
  package var effect: Effect?
  /// Nil if the undo runs where the act ran.
  package var at: Located<Selector>?
  /// A query over the cluster that must become true after the command, and how long belay polls it.
  package var verify: ScalarText?
  package var within: DurationText?
  /// Nil means the timeout of the act.
  package var timeout: DurationText?

  package init(run: ScalarText, effect: Effect?, at: Located<Selector>?) {
    self.run = run
    self.effect = effect
    self.at = at
  }
}
