import Model
import Planning

extension Flag {
  static let requireApproval = Flag(
    name: "require-approval", value: "N",
    help: "require the approval of N colleagues (see belay approve)")
  static let allowedSigners = Flag(
    name: "allowed-signers", value: "FILE",
    help: "the OpenSSH allowed_signers file that lists who may approve; the inventory's approvals: wins")
  static let key = Flag(
    name: "key", value: "FILE", help: "the SSH key to sign with (default: the agent's, then ~/.ssh)")
}

extension PlanApproval {
  /// Combines the approvals that the inventory requires with those on the command line, which can only add more.
  static func asked(_ arguments: Arguments, by rule: ApprovalRule?) throws -> PlanApproval? {
    let path = arguments.value(.allowedSigners)
    if let rule, let path, path != rule.allowedSigners {
      throw UsageError(
        "the inventory says who may approve: \(rule.allowedSigners); leave --allowed-signers out")
    }
    var asked = 0
    if arguments.has(.requireApproval) {
      asked = try arguments.count(.requireApproval, or: 0)
      guard (1...20).contains(asked) else {
        throw UsageError("--require-approval takes a number of people from 1 to 20")
      }
    }
    guard asked > 0 || rule != nil else {
      if path != nil { throw UsageError("--allowed-signers says who may approve; add --require-approval N") }
      return nil
    }
    guard let signers = rule?.allowedSigners ?? path else {
      throw UsageError(
        "--require-approval needs to know who may approve: name them with --allowed-signers FILE, or write "
          + "approvals: into the inventory")
    }
    return PlanApproval(required: max(asked, rule?.required ?? 0), allowedSigners: signers)
  }

  /// The approvals that a saved plan needs now: the stricter of the plan and the inventory.
  static func again(_ reviewed: PlanApproval?, by rule: ApprovalRule?) -> PlanApproval? {
    guard reviewed != nil || rule != nil else { return nil }
    return PlanApproval(
      required: max(reviewed?.required ?? 0, rule?.required ?? 0),
      allowedSigners: rule?.allowedSigners ?? reviewed?.allowedSigners ?? "", author: reviewed?.author)
  }

  var people: String { required == 1 ? "1 person" : "\(required) people" }
}

extension Workspace {
  /// Refuses a saved plan if the inventory now requires other approvals. This needs no connection to the nodes.
  func refuseOlderRule(than reviewed: Plan) throws {
    let now = reviewed.changesSomething ? planner.approval : nil
    guard now != reviewed.approval else { return }
    func told(_ approval: PlanApproval?) -> String {
      approval.map { "\($0.people) of \($0.allowedSigners)" } ?? "no approval"
    }
    throw Stop(
      .changed,
      "the plan needed \(told(reviewed.approval)), and now needs \(told(now)); nothing was changed",
      help: "make and review a new plan")
  }
}

extension Plan {
  /// For plans from the store. A plan without acts needs no approval, but its checks can run any command.
  func refuseUnsigned(on cluster: Cluster?) throws {
    guard approval == nil, let cluster, cluster.approvals != nil else { return }
    throw Stop(
      .refused,
      "\(cluster.name) needs approvals, so other machines take only signed plans; nothing was changed",
      help: changesSomething ? "make and review a new plan" : "this plan has no acts: run it yourself")
  }

  /// Refuses plans that need an approval but are applied directly, without a saved file.
  func refuseWithoutApproval() throws {
    guard let approval else { return }
    throw Stop(
      .refused,
      "this change needs the approval of \(approval.people) besides its author; nothing was changed",
      help: "save it with `belay plan … --out FILE`, have it approved with `belay approve FILE`, then "
        + "`belay apply FILE`")
  }
}
