import Hashing
import Journal
import Loading
import Model
import Planning

extension Command {
  static let planning: [Flag] = [
    .inventory, .set, .limit, .with, .to, .forks, .timeout, .json,
  ]

  static let plan = Command(
    name: "plan", usage: "RUNBOOK|VERB [NODE…]",
    summary: "show exactly what a run would do; changes nothing",
    flags: planning + [
      .verbose, .markdown, .html, .override, .because, .out, .save, .detailedExitCode, .requireApproval,
      .allowedSigners, .key,
    ]
  ) { arguments, session in
    var arguments = arguments
    let form = try PlanForm(arguments)
    guard !arguments.positionals.isEmpty else { throw UsageError("belay plan needs a runbook or a verb") }
    let name = arguments.positionals.removeFirst()
    let workspace = try await Workspace(session.request(name), arguments, session)
    try workspace.planner.runbook.refuseDiagnosis()
    var plan = try await workspace.closingAfter { try await workspace.plan() }
    let isSaved = arguments.has(.out) || arguments.has(.save)
    let key = isSaved ? try await plan.nameAuthor(arguments) : nil
    let digest = try plan.digest().hex
    session.print(
      try plan.shown(form, digest: digest, paint: session.outputPaint, isVerbose: arguments.has(.verbose)))
    guard plan.isApplicable else { return .refused }
    if isSaved {
      var file = try workspace.file(of: plan)
      if let key { file.authorSignature = try await file.sign(.author, with: key).signature }
      func tell(_ place: String, _ name: String) {
        session.say(
          "saved \(place) \(name); \(key == nil ? "apply" : "have it approved with: belay approve \(name); then apply") "
            + "exactly this with: belay apply \(name)")
      }
      if let out = arguments.value(.out) {
        try file.write(to: out)
        tell("to", out)
      }
      if arguments.has(.save) { tell("as", try SavedPlan.save(file).name) }
    }
    return plan.changesSomething && arguments.has(.detailedExitCode) ? .changesPlanned : .done
  }

  static let run = Command(
    name: "run", usage: "RUNBOOK [NODE…]", summary: "plan, show, ask, apply",
    flags: planning + [
      .override, .because, .yes, .confirm, .approve, .deny, .verbose, .plain, .onInterrupt, .rehearse,
    ] + QueueRequest.flags
  ) { arguments, session in
    var arguments = arguments
    guard !arguments.positionals.isEmpty else {
      throw UsageError("belay run needs a runbook; `belay runbooks` lists them")
    }
    let name = arguments.positionals.removeFirst()
    return try await runRunbook(session.request(name), arguments, session)
  }

  static func runRunbook(_ request: Workspace.Request, _ arguments: Arguments, _ session: Session)
    async throws -> ExitCode
  {
    let queueing = try QueueRequest(arguments, session)
    let workspace = try await Workspace(request, arguments, session)
    try workspace.planner.runbook.refuseDiagnosis()
    func show(_ plan: Plan) throws {
      session.say(
        try plan.shown(
          .text, digest: plan.digest().hex, paint: session.paint, isVerbose: arguments.has(.verbose)))
      if plan.isApplicable { try plan.refuseWithoutApproval() }
    }
    // A refused plan needs no confirmation phrase, and a given phrase is not an error.
    func confirmDanger(of plan: Plan) throws -> [String] {
      plan.isApplicable ? try session.confirmDanger(plan.dangerPhrases, arguments) : []
    }
    return try await workspace.closingAfter {
      if arguments.has(.yes), queueing == nil {
        let runbook = workspace.planner.runbook
        return try await workspace.holdingCluster(acts: runbook.acts && runbook.needsCluster) { hold in
          let plan = try await workspace.plan()
          try show(plan)
          return try await workspace.apply(plan, as: hold, confirmed: confirmDanger(of: plan))
        }
      }
      let plan = try await workspace.plan()
      try show(plan)
      let booking = try queueing?.book(plan, on: workspace.cluster)
      // Lock the cluster only after the operator has answered, because that may take long.
      if plan.isApplicable, plan.changesSomething, !arguments.has(.yes) { try session.confirm(plan) }
      let confirmed = try confirmDanger(of: plan)
      if let booking { return try booking.add(workspace.file(of: plan), confirmed: confirmed) }
      return try await workspace.holdingCluster(acts: plan.changesNodes) { hold in
        let fresh = plan.changesSomething ? try await workspace.planAgain(as: PlanFile(plan)) : plan
        return try await workspace.apply(fresh, as: hold, confirmed: confirmed)
      }
    }
  }

  static let apply = Command(
    name: "apply", usage: "PLAN",
    summary: "apply a saved plan; refuses if the cluster or the files have changed since",
    flags: [
      .set, .forks, .timeout, .yes, .confirm, .approve, .deny, .json, .verbose, .plain, .onInterrupt,
      .rehearse,
    ] + QueueRequest.flags
  ) { arguments, session in
    let name = try arguments.onlyWord(or: "belay apply needs one plan file, or the name of a saved plan")
    let saved = try SavedPlan.named(name)
    if let queueing = try QueueRequest(arguments, session) { return try await queueing.add(saved) }
    return try await apply(saved, saved.read(), arguments, session)
  }

  static func apply(_ saved: SavedPlan, _ file: PlanFile, _ arguments: Arguments, _ session: Session)
    async throws -> ExitCode
  {
    let workspace = try await Workspace(again: file.plan, arguments, session)
    try workspace.refuseOlderRule(than: file.plan)
    let signatures = try await file.requiredSignatures(of: saved)
    workspace.warnOfStore()
    let confirmed = try session.confirmDanger(file.plan.dangerPhrases, arguments)
    return try await workspace.closingAfter {
      try await workspace.holdingCluster(acts: file.plan.changesNodes) { hold in
        let fresh = try await workspace.planAgain(as: file)
        return try await workspace.apply(fresh, as: hold, signatures: signatures, confirmed: confirmed)
      }
    }
  }
}

extension Workspace {
  fileprivate func file(of plan: Plan) throws -> PlanFile {
    var file = try PlanFile(plan)
    // Do not save files that contain a secret's value.
    let texts = sources.filter { secrets.mask.apply($0.text) == $0.text }
    file.texts = Dictionary(texts.map { ($0.path, $0.text) }) { _, last in last }
    return file
  }
}

extension Session {
  /// A verb, or a runbook's name or path.
  fileprivate func request(_ name: String) -> Workspace.Request {
    library.knows(verb: name) ? .verb(name) : .runbook(name)
  }

  /// Returns after the operator has confirmed the plan.
  fileprivate func confirm(_ plan: Plan) throws {
    guard canAsk else {
      throw Stop(
        .usage, "there is no terminal to ask on", help: "review it with `belay plan`, then add --yes")
    }
    var answer = askLine("Apply this plan? Type yes, or details to see every command:")
    while let word = answer, ["details", "d", "y"].contains(word) {
      if word != "y" { say(try plan.shown(.text, digest: plan.digest().hex, paint: paint)) }
      answer = askLine("Apply this plan? Type \(word == "y" ? "the whole word " : "")yes:")
    }
    guard answer == "yes" else { throw Stop(.refused, "not applied, nothing was changed") }
  }
}
