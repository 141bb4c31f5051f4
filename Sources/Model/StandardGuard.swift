/// Guards that several systems need. A system names them in `standard_guards:`.
package enum StandardGuard: String, CaseIterable, Sendable {
  case sameNode = "same_node"
  case notTheLeader = "not_the_leader"
  case keepAReplica = "keep_a_replica"
  case keepAnHeir = "keep_an_heir"
  case keepAWriter = "keep_a_writer"
  case hasSuccessor = "has_successor"
  case oneAtATime = "one_at_a_time"
  case connected
  case restConnected = "rest_connected"
  case restUntroubled = "rest_untroubled"

  package func declared(at place: SourceLocation) -> SystemGuard {
    func rule(on effects: [Effect.Kind], _ require: String, because: String, evidence: String) -> SystemGuard
    {
      SystemGuard(
        name: rawValue, effects: effects, require: ScalarText(require, at: place),
        because: ScalarText(because, at: place), evidence: [ScalarText(evidence, at: place)],
        severity: .error, isOverridable: self != .sameNode, location: place)
    }
    let others = "[$cluster.members[] | select(.name != $target.name)]"
    let unwell = others + #" | map(select(.healthy | not) | "\(.name) is \(.health)") | join(", ")"#
    switch self {
    case .sameNode:
      return rule(
        on: [.stop, .remove, .wipe, .transferLeadership, .addVoter],
        "$cluster.members | all(.mixed_up != true)",
        because: "a member has another name or number than the inventory gives its node",
        evidence: #"[$cluster.members[] | select(.mixed_up == true) | "\(.node) is \(.id)"] | join(", ")"#)
    case .notTheLeader:
      return rule(
        on: [.stop, .remove, .wipe], "$target.member.leads != true",
        because: "${target} leads: move leadership away first (belay move-leader ${target})",
        evidence: #""\($target.name) is \($target.member.health // "not a member")""#)
    case .keepAReplica:
      return rule(
        on: [.stop, .remove, .wipe],
        #"$effect == "restart" or $target.member.healthy != true or (\#(others) | any(.healthy and (.leader | not)))"#,
        because: "no healthy replica would be left to take over", evidence: unwell)
    case .keepAnHeir:
      let replicas =
        others
        + " | map(select(.healthy and (.leads | not) and (.joining or .shard == $target.member.shard)))"
      // The run may have stopped the target by now.
      let isHeir =
        "any($target.member, $before.members[]; .name == $target.name and .healthy and .barred == null and (.joining | not))"
      return rule(
        on: [.remove, .wipe], #"(\#(isHeir) | not) or (\#(replicas) | . == [] or any(.barred == null))"#,
        because: "no other replica can take over",
        evidence: replicas + #" | map("\(.name) \(.barred // "can")") | join(", ")"#)
    case .keepAWriter:
      let isOpen = ".closed == null and (.trouble == null or $target.member.trouble != null)"
      return rule(
        on: [.stop, .remove, .wipe],
        #"($target.member | .healthy or .usable | not) or $target.member.closed != null or (\#(others) | all(\#(isOpen)) or any(.healthy and \#(isOpen) and .arbitrator != true))"#,
        because: "${target} is the last member that takes writes",
        evidence: others
          + #" | map(.name + if .trouble then ": \(.trouble)" else " is \(.closed // .health)" end) | join(", ")"#
      )
    case .connected, .restConnected:
      let stays =
        self == .connected ? "" : #" and ($effect == "transfer-leadership" or .name != $target.name)"#
      let cuts =
        #"[$cluster.members[] | select(.healthy\#(stays))] as $all | [$all[] as $one | $all[] | select((.answered or .arbitrator) and (.id | IN($one.unseen[]?))) | "\($one.name) does not reach \(.name)"]"#
      return rule(
        on: self == .connected
          ? [.stop, .remove, .wipe, .join] : [.stop, .remove, .wipe, .transferLeadership],
        cuts + " == []", because: "members that run do not reach each other. Repair the network first",
        evidence: cuts + #" | join(", ")"#)
    case .restUntroubled:
      // The target may still take writes with its own trouble. With the same one, apart from numbers, it is no better.
      let troubles =
        others
        + #" | map(select(.healthy and .trouble and ([.trouble, $target.member.trouble // "" | gsub("[0-9]+"; "")] | .[0] != .[1]) and (.learner | not)) | "\(.name): \(.trouble)")"#
      return rule(
        on: [.stop, .remove, .wipe, .transferLeadership],
        #"($target.member | .healthy != true or .learner) or (\#(troubles)) == []"#,
        because:
          "the cluster would depend on a member that may take no writes. Repair or replace that one first",
        evidence: troubles + #" | join(", ")"#)
    case .hasSuccessor:
      return rule(
        on: [.transferLeadership], "\(others) | any(.healthy)", because: "no healthy replica can take over",
        evidence: unwell)
    case .oneAtATime:
      return rule(
        on: [.stop, .wipe],
        #"$target.member == null or ($target.member | .health == "unhealthy" and .usable != true) or (\#(others) | all(.joining or .healthy and (.trouble == null or $target.member.trouble != null)))"#,
        because: "another member is not healthy",
        evidence: others
          + #" | map(if .healthy then select(.trouble) | "\(.name): \(.trouble)" else "\(.name) is \(.health)" end) | join(", ")"#
      )
    }
  }
}
