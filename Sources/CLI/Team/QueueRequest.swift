import Loading
import Model
import Planning
import Platform
import Postgres
import Report

extension Flag {
  static let queue = Flag(name: "queue", help: "let a worker do the run, so that you can close your laptop")
  static let at = Flag(
    name: "at", value: "TIME",
    help: "queue the run for this local time, such as 02:00 or \"2027-01-09 02:00 UTC\"")
  static let expires = Flag(
    name: "expires", value: "DURATION",
    help:
      "drop a queued run that starts this much too late (default 1h, or when the maintenance window closes)")
  static let priority = Flag(
    name: "priority", value: "N", help: "workers take higher numbers first (default 0)")

  /// A worker uses these as the operator gave them.
  static let answers: [Flag] = [.confirm, .approve, .deny, .forks, .timeout, .rehearse]
}

/// `--queue` or `--at`: the operator reviews the plan and answers its questions now, and a worker applies it later.
struct QueueRequest {
  static let flags: [Flag] = [.queue, .at, .expires, .priority]

  private let queue: RunQueue
  private let arguments: Arguments
  private let session: Session
  private let priority: Int
  private var at: Timestamp?
  private var delay: Duration?

  /// Nil if this machine does the run itself.
  init?(_ arguments: Arguments, _ session: Session) throws {
    guard arguments.has(.queue) || arguments.has(.at) else {
      if let flag = Self.flags.first(where: arguments.has) {
        throw UsageError("--\(flag.name) needs --queue or --at")
      }
      return nil
    }
    if arguments.has(.onInterrupt) { throw UsageError("--on-interrupt does not work for a queued run") }
    queue = try TeamStore.required(for: "the queue").queue
    priority = try arguments.count(.priority, or: 0)
    self.arguments = arguments
    self.session = session
    if let text = arguments.value(.at) {
      let now = try queue.now()
      guard let time = Timestamp(typed: text, now: now) else {
        throw UsageError("--at takes a time such as 02:00 or \"2027-01-09 02:00 UTC\", not \"\(text)\"")
      }
      guard time > now else { throw UsageError("--at names \(time.minute), which is in the past") }
      at = time
    }
    if let text = arguments.value(.expires) {
      guard let delay = Duration(written: text),
        (.seconds(1)...Duration.seconds(365 * 86_400)).contains(delay)
      else {
        throw UsageError("--expires takes a duration from 1s to 365d, such as 2h, not \"\(text)\"")
      }
      self.delay = delay
    }
  }

  /// Needs neither nodes nor secrets.
  func add(_ saved: SavedPlan) async throws -> ExitCode {
    if arguments.has(.set) {
      throw UsageError("the queue takes no secrets: give them to the worker, as BELAY_VAR_name")
    }
    let file = try saved.read()
    let inventory = try await session.loadInventory(file.plan.origin.inventories)
    let signatures = try await file.requiredSignatures(of: saved)
    let booking = try book(file.plan, on: inventory?.value.clusters.first { $0.name == file.plan.cluster })
    return try booking.add(
      file, confirmed: session.confirmDanger(file.plan.dangerPhrases, arguments),
      approvals: signatures.filter { $0.purpose == .approve })
  }

  /// Checks that a worker can apply the plan, and tells the operator when. Changes nothing.
  func book(_ plan: Plan, on cluster: Cluster?) throws -> Booking {
    try plan.stopIfRefused()
    guard let cluster else {
      throw Stop(
        .usage, "workers only do runs on a cluster of the inventory", help: "name one with --limit CLUSTER")
    }
    try plan.refuseRunbook(outside: session.library)
    try plan.refuseUnsigned(on: cluster)
    _ = try Workspace.rehearsal(arguments, plan)
    _ = try Approvals(arguments, plan, session)
    let now = try queue.now()
    let period = try period(on: cluster, now: now)
    let start = period.lowerBound
    let when =
      start > now ? "at \(start.minute), in \(roughly(seconds(from: now, to: start)))" : "as soon as it can"
    session.say("A worker starts it \(when), and not after \(period.upperBound.minute).")
    let answered = arguments.values(.approve) + arguments.values(.deny)
    for step in plan.steps
    where step.role == .approve && !step.isSkipped && !answered.contains(step.id.rawValue) {
      session.say("It stops at the question \(step.id). To answer it now, add --approve \(step.id)")
    }
    for (name, value) in plan.inputs.sorted(by: { $0.key < $1.key }) where value == .secret {
      session.say("The worker needs the secret \(name) in its variable BELAY_VAR_\(name).")
    }
    for path in [plan.origin.runbook] + plan.origin.inventories where Path.isAbsolute(path) {
      session.say("The worker needs this file under the same path: \(visible(path))")
    }
    return Booking(request: self, cluster: cluster, period: period)
  }

  private func period(on cluster: Cluster, now: Timestamp) throws -> Range<Timestamp> {
    let wanted = at ?? now
    guard let windows = cluster.queue.windows else { return wanted..<wanted + (delay ?? .seconds(3600)) }
    let openings = try windows.compactMap { try queue.opening(of: $0, from: wanted) }
    guard let next = openings.min(by: { $0.lowerBound < $1.lowerBound }) else {
      throw Stop(
        .refused, "no maintenance window of \(cluster.name) opens in the next two weeks; nothing was queued")
    }
    let start = next.lowerBound
    guard at == nil || start == wanted else {
      throw Stop(
        .refused,
        "\(wanted.minute) is outside the maintenance windows of \(cluster.name); nothing was queued",
        help: "the next one opens then: --at '\(start.minute)'")
    }
    return start..<min(next.upperBound, delay.map { start + $0 } ?? next.upperBound)
  }

  struct Booking {
    fileprivate let request: QueueRequest
    fileprivate let cluster: Cluster
    fileprivate let period: Range<Timestamp>

    func add(_ file: PlanFile, confirmed: [String], approvals: [PlanSignature] = []) throws -> ExitCode {
      let (arguments, session) = (request.arguments, request.session)
      _ = try SavedPlan.save(file, approvals: approvals)
      // Many runs have the same full minute as their start.
      let isRound = period.lowerBound.millisecondsSince1970.isMultiple(of: 1000)
      let run = RunStore.newRunID(
        at: period.lowerBound + .milliseconds(isRound ? Int.random(in: 0..<1000) : 0))
      var entry = QueuedRun(
        run: run, plan: file.id, cluster: cluster.name, runbook: file.plan.runbook,
        operatorName: Host.userName,
        period: period)
      entry.priority = request.priority
      for flag in Flag.answers where arguments.has(flag) { entry.answers[flag.name] = arguments.values(flag) }
      entry.answers[Flag.confirm.name] = confirmed
      try request.queue.add(entry, cluster.queue)
      session.say(
        "queued as run \(run)\n  follow it: belay watch \(run)\n  cancel it: belay queue cancel \(run)")
      if arguments.has(.json) { session.print(entry.json) }
      return .done
    }
  }
}

extension Plan {
  /// A plan in the store can name any file. Workers load only the runbooks that `belay runbooks` lists.
  func refuseRunbook(outside library: RunbookLibrary) throws {
    let here = try currentDirectory()
    let file = Path.normalized(origin.runbook, from: here)
    if library.directories.contains(where: { file.hasPrefix(Path.normalized($0, from: here) + "/") }) {
      return
    }
    throw Stop(
      .refused, "workers do not load \(origin.runbook); nothing was changed",
      help: "move it into runbooks/, or into a directory of BELAY_RUNBOOKS")
  }
}
