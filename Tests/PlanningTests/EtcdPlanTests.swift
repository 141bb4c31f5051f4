import Acts
import Model
import Planning
import Report
import Testing

/// The plans of the shipped etcd runbooks.
@Suite struct EtcdPlanTests {
  @Test(
    "the whole plan as an operator reviews it",
    arguments: [
      ("add-node", EtcdScenario.addNode),
      (
        "add-node-over-an-old-file",
        EtcdScenario.addNode.changed {
          $0.environmentFile = .present(
            content: "ETCD_NAME=old\n# kept by hand\n", mode: "640", owner: "root:root")
        }
      ),
      ("remove-follower", .removeNode),
      ("remove-leader", EtcdScenario.removeNode.changed { $0.leader = "n3" }),
      (
        "rolling-restart",
        EtcdScenario.addNode.changed { ($0.runbook, $0.inputs) = ("etcd/rolling-restart", [:]) }
      ),
      ("replace-living", .replaceNode),
      ("replace-stopped", EtcdScenario.replaceNode.changed { $0.stopped = ["n3"] }),
      ("replace-unreachable", EtcdScenario.replaceNode.changed { $0.unreachable = ["n3"] }),
      ("refused-without-quorum", EtcdScenario.removeNode.changed { $0.unreachable = ["n2", "n3"] }),
      ("refused-with-one-down", EtcdScenario.removeNode.changed { $0.unreachable = ["n2"] }),
    ])
  func golden(_ name: String, _ scenario: EtcdScenario) throws {
    let plan = try scenario.plan()
    let text = PlanForms(plan).text
    try expectGolden(text, name)
  }

  @Test func addNodeRunsExactlyTheseCommands() throws {
    let plan = try EtcdScenario.addNode.plan()
    #expect(plan.isApplicable)
    #expect(
      plan.commands(of: "reach")
        == (1...3).map {
          #"probe_as etcd; reaches_any http://10.0.0.\#($0):2380 || fail "it cannot connect to" n\#($0) at http://10.0.0.\#($0):2380". Check the firewall""#
        })
    #expect(
      plan.commands(of: "join") == [
        "etcdctl --endpoints=http://10.0.0.1:2379 member add n4 --learner --peer-urls=http://10.0.0.4:2380"
      ])
    #expect(plan.commands(of: "start") == ["without_start_limit systemctl enable --now etcd"])
    // The member has no id before it has joined.
    #expect(
      plan.commands(of: "promote") == [
        "etcdctl --endpoints=http://10.0.0.1:2379 member promote ${node.member.id}"
      ])
    let join = try #require(plan.step(StepID("join"))?.tasks.first)
    #expect(join.place == .leader(now: NodeName("n1")))
    #expect(
      join.undo?.asOfNow.contains(
        "(etcdctl --endpoints=http://10.0.0.1:2379 member remove ${node.member.id} ") == true)
  }

  @Test("guarantee 6: every rollback undoes the acts in reverse order")
  func rollbackOrders() throws {
    let add = try EtcdScenario.addNode.plan()
    #expect(add.rollback("reach") == [])
    #expect(add.rollback("configure") == ["configure"])
    #expect(add.rollback("join") == ["join", "configure"])
    #expect(add.rollback("start") == ["start", "join", "configure"])
    // The undo of `join` also removes a promoted learner.
    #expect(add.rollback("promote") == ["start", "join", "configure"])
    #expect(add.rollback("healthy") == ["start", "join", "configure"])
    let remove = try EtcdScenario.removeNode.plan()
    #expect(remove.rollback("remove") == [])
    #expect(remove.rollback("gone") == [])
    #expect(remove.irreversibleActs.map(\.step.id.rawValue) == ["remove", "quiet", "aside"])
    #expect(remove.rollback("no-such-step") == [])
  }

  @Test func theMembershipIsShownAfterEachAct() throws {
    let plan = try EtcdScenario.addNode.plan()
    let seen = plan.timeline.map { "\($0.step?.rawValue ?? "now") \($0.voters.count)+\($0.learners.count)" }
    #expect(seen == ["now 3+0", "join 3+1", "start 3+1", "promote 4+0"])
    #expect(plan.timeline.map(\.quorum) == [2, 2, 2, 3])
    #expect(plan.timeline.map(\.tolerates) == [1, 1, 1, 1])
    #expect(plan.warnings.count == 1, "four voters are no safer than three")
  }

  @Test func leadershipIsMovedAwayBeforeTheLeaderLeaves() throws {
    let leaving = try EtcdScenario.removeNode.changed { $0.leader = "n3" }.plan()
    #expect(leaving.isApplicable)
    #expect(
      leaving.runningSteps == [
        "paths.data_dir", "data", "heir", "transfer", "remove", "quiet", "aside", "gone",
      ])
    let follower = try EtcdScenario.removeNode.plan()
    #expect(follower.runningSteps == ["paths.data_dir", "data", "heir", "remove", "quiet", "aside", "gone"])
  }

  @Test func aLivingMemberLeavesLast() throws {
    let plan = try EtcdScenario.replaceNode.plan()
    #expect(plan.isApplicable)
    #expect(
      plan.runningSteps == [
        "join.reach", "join.vacant", "join.settings.version", "join.settings.quota", "join.settings.read",
        "join.settings.same", "join.paths.data_dir", "join.seeds", "join.configure",
        "join.join",
        "join.start",
        "join.caught_up",
        "join.promote", "join.same_data", "join.healthy", "living.paths.data_dir", "living.data",
        "living.heir",
        "living.remove", "living.quiet", "living.aside",
        "living.gone",
      ])
    #expect(plan.timeline.map(\.voters.count) == [3, 3, 3, 4, 3])
  }

  @Test func aDeadMemberLeavesFirst() throws {
    let stopped = try EtcdScenario.replaceNode.changed { $0.stopped = ["n3"] }.plan()
    #expect(stopped.isApplicable)
    #expect(
      stopped.runningSteps == [
        "trial.reach", "trial.empty", "trial.settings.version", "trial.settings.quota", "trial.settings.read",
        "trial.settings.same", "trial.dependents.alone", "trial.start", "dead.paths.data_dir",
        "dead.heir",
        "dead.remove",
        "dead.quiet",
        "dead.aside", "dead.gone", "join.reach", "join.vacant", "join.settings.version",
        "join.settings.quota",
        "join.settings.read", "join.settings.same", "join.paths.data_dir",
        "join.seeds",
        "join.configure", "join.join", "join.start", "join.caught_up", "join.promote", "join.same_data",
        "join.healthy",
      ])
    #expect(stopped.timeline.map(\.voters.count) == [3, 2, 2, 2, 3])
    // Cleaning up an unreachable node is a deferred act.
    let gone = try EtcdScenario.replaceNode.changed { $0.unreachable = ["n3"] }.plan()
    #expect(
      gone.warnings.filter { $0.contains(" is done later: n3 cannot be reached") }.map { $0.prefix(5) } == [
        "dead.", "dead.",
      ])
    let text = try #require(gone.step(StepID("join.configure"))?.tasks.first?.kind)
    guard case .file(let file) = text else {
      Issue.record("configure writes a file")
      return
    }
    #expect(file.content.contains("ETCD_INITIAL_CLUSTER=n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n4="))
  }
}
