import Execution
import Model
import Platform
import Report

extension Command {
  static let locks = Command(
    name: "locks", usage: "[CLUSTER…]",
    summary: "show which run holds the lock of a cluster; changes nothing",
    flags: [.inventory, .forks, .timeout, .json]
  ) { arguments, session in
    let clusters = try await session.clusters(arguments)
    var isAnswered = clusters.isEmpty
    for cluster in clusters {
      let view = try await cluster.withAccess(arguments, session) { access in await access.lock.read() }
      session.print(arguments.has(.json) ? view.json(cluster.name) : view.text(cluster.name))
      isAnswered = isAnswered || view.answered > 0
    }
    return isAnswered ? .done : .unreachable
  }

  static let unlock = Command(
    name: "unlock", usage: "CLUSTER --because TEXT",
    summary: "release the lock of a dead run that cannot be resumed",
    flags: [.inventory, .because, .confirm, .forks, .timeout]
  ) { arguments, session in
    guard arguments.positionals.count == 1, let cluster = try await session.clusters(arguments).first else {
      throw UsageError("belay unlock needs one cluster; `belay locks` lists them")
    }
    guard let because = arguments.value(.because), !because.isEmpty, because.utf8.count <= 1000 else {
      throw UsageError("belay unlock needs --because \"why\", in at most 1000 bytes: it is kept")
    }
    // If the run's belay is still alive on this machine, its local lock stops the unlock here.
    let local = try RunStore().lock(cluster.name, for: RunID("unlock"))
    defer { withExtendedLifetime(local) {} }
    return try await cluster.withAccess(arguments, session) { access in
      try await access.lock.unlock(because, arguments, session)
    }
  }
}

extension ClusterLock {
  /// `silent`: members that are left out, because the lock of a dead run must not keep `belay recover` from starting.
  fileprivate func unlock(
    _ because: String, _ arguments: Arguments, _ session: Session, silent: [NodeName] = []
  ) async throws -> ExitCode {
    let view = await read(.unlock(force: true))
    guard view.answered >= view.majority else {
      guard view.answered > 0, view.barred.isEmpty, silent.isEmpty else {
        throw Stop(.tooFew(view), cluster: cluster)
      }
      let silent = members.filter { view.records[$0] == nil }
      for text in view.failureTexts { session.say("no answer: \(visible(text))") }
      return try await without(silent).unlock(because, arguments, session, silent: silent)
    }
    session.say(view.text(cluster))
    if view.holding == nil, view.highestToken == view.token {
      session.say(silent.isEmpty ? "this cluster is not locked" : "the members that answer are not locked")
      return .done
    }
    var phrases: [String] = []
    var danger = "the last heartbeat is recent, so the run may be in the middle of an act"
    if !silent.isEmpty {
      phrases = ["unlock \(cluster) without \(silent.map(\.rawValue).joined(separator: ","))"]
      danger = "most members do not answer. If they still run, the run may go on with them"
    }
    if let holding = view.holding {
      // The heartbeat may have got old since belay asked for the phrase.
      let phrase = "take \(cluster) from run \(holding.run)"
      if holding.isFresh || arguments.values(.confirm).contains(phrase) { phrases.append(phrase) }
    }
    let confirmed = try session.confirmDanger(phrases, arguments, danger: danger)
    var note = LockNote.ofThisProcess(run: view.holding?.run ?? RunID(""))
    note.because = because
    let log = try LocksLog(cluster)
    let holder = view.holding?.details.joined(separator: "; ") ?? "nobody"
    // This must be on disk before belay writes to any node.
    try log.append(
      "unlocking",
      [
        "by": note.by, "host": note.host, "because": because, "run": note.run, "token": view.token,
        "holder": holder,
      ])
    let fence: Fence
    do {
      fence = try await take(.unlock(force: !confirmed.isEmpty), note: note).fence
    } catch {
      try log.append("not-unlocked")
      throw Stop(error, cluster: cluster)
    }
    try log.append("unlocked", ["token": fence.token])
    session.print(
      "\(cluster) is unlocked; its nodes refuse every command with a fencing token below \(fence.token)")
    if let run = view.holding?.run {
      session.say(
        "what run \(run) did is not undone: use `belay resume \(run)` on the machine that started it")
    }
    return .done
  }
}
