import Glibc
import Model
import Transport

extension Connection {
  /// How long belay waits for more output after a command's exit. A background child that inherited stdout would
  /// otherwise hold the channel open for as long as it lives.
  static let grace = Duration.seconds(1)

  /// How long a command waits for a channel, before it moves to another connection.
  private static let channelWait = Duration.seconds(2)

  /// Moves every command as far as it goes without waiting.
  func advanceCommands() {
    guard case .ready(let session) = phase else { return }
    guard session.pump() else { return lose(session) }
    let inUse = channelCount
    for _ in 0..<16 {
      let before = session.bytesRead
      startQueued(session)
      for command in commands { step(command, session) }
      commands.removeAll(where: \.isDone)
      guard case .ready = phase else { return }
      if !endpoint.isBastion { ahead.fill(session, besides: max(inUse, channelCount), limit: channelLimit) }
      let isBusy = advanceTunnels(session)
      let wasBlocked = session.wantsToWrite
      if session.wantsToWrite && !session.pump() || !session.isConnected { return lose(session) }
      // Any call may have read data for another channel, so repeat until nothing new was read.
      let mayCarryMore = isBusy || wasBlocked && !session.wantsToWrite && !tunnels.isEmpty
      if session.bytesRead == before && !canStartQueued && !mayCarryMore { return settle(session) }
    }
    settle(session)
    reactor.wakeAgain(index)
  }

  private var channelCount: Int { commands.count(where: \.hasChannel) }

  private var canStartQueued: Bool {
    channelCount < channelLimit && commands.contains(where: { $0.isQueued && $0.retryAt == nil })
  }

  private func startQueued(_ session: Session) {
    var free = channelLimit - channelCount
    for command in commands where command.isQueued && command.retryAt == nil && free > 0 {
      guard let channel = ahead.take() ?? Channel(session: session) else {
        command.finish(.failure(endpoint.failure(.broken, "libssh cannot open a channel: out of memory")))
        continue
      }
      channel.outputLimit = max(0, command.ticket.request.outputLimit)
      let deadline = Instant.now + command.ticket.request.timeout
      command.deadline = deadline
      reactor.note(deadline)
      command.stage = .opening(channel)
      free -= 1
    }
    for command in commands where free <= 0 && command.isQueued && command.leavesAt == nil {
      let time = Instant.now + Self.channelWait
      command.leavesAt = time
      reactor.note(time)
    }
  }

  /// Gives commands that have waited too long for a channel to another connection.
  private func passOnWaitingCommands(_ now: Instant) {
    for command in commands where command.leavesAt.map({ $0 <= now }) == true {
      command.leavesAt = nil
      guard command.isQueued, isReady, let other = reactor.otherConnection?(self) else { continue }
      command.stage = .done
      other.submit(command.ticket)
    }
  }

  private func step(_ command: Command, _ session: Session) {
    if case .opening(let channel) = command.stage {
      switch channel.open() {
      case .pending: return
      case .failed: return openingFailed(command, session)
      case .done:
        if let deadline = command.deadline {
          ahead.noteWait(command.ticket.request.timeout - (deadline - .now), far: endpoint.farAway)
        }
        if let limit = command.ticket.request.startBefore, limit < Instant.now {
          command.abandon(unstarted: endpoint.waitedTooLong, reason: "")
        } else {
          command.stage = .requesting(channel)
        }
      }
    }
    if case .requesting(let channel) = command.stage {
      switch channel.request(command.ticket.request.command) {
      case .pending: return
      case .failed where session.isConnected && !channel.isClosed && channel.exit == nil:
        return command.finish(
          .failure(
            endpoint.failure(
              .broken, "\(endpoint.place) refuses to run commands: \(session.errorText)",
              help: "check ForceCommand and `command=` in authorized_keys on the node")))
      case .failed, .done: command.stage = .running(channel)
      }
    }
    if case .running(let channel) = command.stage {
      feed(command, channel, session)
      conclude(command, channel)
    }
    if case .abandoned(let channel) = command.stage, channel.open() != .pending { command.stage = .done }
  }

  /// A server takes a moment to free the channel of a command that ended. It may allow fewer channels than belay
  /// assumed, or still count commands that belay gave up on. So belay asks again, then uses fewer channels, then opens
  /// a new session once.
  private func openingFailed(_ command: Command, _ session: Session) {
    guard session.isConnected else { return }
    let others = channelCount - 1
    command.deadline = nil
    command.stage = .queued
    command.refusals += 1
    if command.refusals > 1 && others > 0 { channelLimit = others }
    if others > 0 || command.refusals < 8 {
      let next = Instant.now + .milliseconds(min(5 << command.refusals, 200))
      command.retryAt = next
      return reactor.note(next)
    }
    if !command.wasMoved {
      command.wasMoved = true
      return lose(session)
    }
    command.finish(
      .failure(
        endpoint.failure(
          .broken, "\(endpoint.place) opens no channel for a command: \(session.errorText)",
          help: "check MaxSessions in sshd_config on the node")))
  }

  /// Sends input only as fast as the socket takes it, so that neither libssh nor belay buffers it.
  private func feed(_ command: Command, _ channel: Channel, _ session: Session) {
    let input = command.ticket.request.stdin
    while !command.inputFinished && !channel.isClosed {
      guard command.inputSent < input.count else {
        channel.finishInput()
        command.inputFinished = true
        return
      }
      if session.wantsToWrite {
        guard session.pump(), !session.wantsToWrite else { return }
        continue
      }
      let end = min(command.inputSent + 65_536, input.count)
      guard let count = channel.write(input[command.inputSent..<end]) else {
        // The command stopped reading, which is no error. Its exit will tell.
        command.inputFinished = true
        return
      }
      command.inputSent += count
      if count == 0 { return }
    }
  }

  private func conclude(_ command: Command, _ channel: Channel) {
    if channel.isClosed {
      return command.finish(
        channel,
        exit: channel.exit ?? .unknown(reason: "the server closed the channel without an exit status"))
    }
    guard let exit = channel.exit else { return }
    let seen = channel.stdout.total + channel.stderr.total
    let now = Instant.now
    if let quiet = command.quiet, quiet.seen == seen {
      if quiet.until <= now { command.finish(channel, exit: exit) }
      return
    }
    let until = now + Connection.grace
    command.quiet = (until, seen)
    reactor.note(until)
  }

  func cancel(_ ticket: Ticket) {
    guard let command = commands.first(where: { $0.ticket === ticket }) else { return }
    command.abandon(
      unstarted: endpoint.cancelled,
      reason: "cancelled while the command ran")
    commands.removeAll(where: \.isDone)
    // The end of one command may let another begin.
    advanceCommands()
  }

  func expireCommands(_ now: Instant) {
    passOnWaitingCommands(now)
    var acted = commands.contains { $0.isQueued && $0.leavesAt == nil }
    for command in commands {
      if let deadline = command.deadline, deadline <= now {
        let limit = durationText(command.ticket.request.timeout)
        command.deadline = nil
        command.abandon(
          unstarted: endpoint.failure(.timeout, "\(endpoint.place) opened no channel within \(limit)"),
          reason: "no exit within \(limit)")
        acted = true
      }
      if let quiet = command.quiet, quiet.until <= now { acted = true }
      if let retryAt = command.retryAt, retryAt <= now {
        command.retryAt = nil
        acted = true
      }
    }
    commands.removeAll(where: \.isDone)
    if acted { advanceCommands() }
    for command in commands {
      if let deadline = command.deadline { reactor.note(deadline) }
      if let quiet = command.quiet { reactor.note(quiet.until) }
      if let retryAt = command.retryAt { reactor.note(retryAt) }
      if let leavesAt = command.leavesAt { reactor.note(leavesAt) }
    }
  }

  /// The connection broke. Commands that certainly did not start are tried once more, on a new session.
  func lose(_ session: Session, because cause: String? = nil) {
    let reason = "the connection to \(endpoint.place) was lost: \(cause ?? session.errorText)"
    for tunnel in tunnels { tunnel.deliver() }
    let behind = tunnels.compactMap(\.node)
    lastLoss = reason
    drop()
    for node in behind { node.bastionWasLost(reason) }
    for command in commands {
      switch command.stage {
      case .opening where !command.wasMoved:
        command.wasMoved = true
        command.deadline = nil
        command.stage = .queued
      default:
        if case .running(let channel) = command.stage { conclude(command, channel) }
        if !command.isQueued { command.abandon(unstarted: endpoint.failure(.broken, reason), reason: reason) }
        if case .abandoned = command.stage { command.stage = .done }
      }
    }
    commands.removeAll(where: \.isDone)
    if !commands.isEmpty { queueHandshake() }
  }
}
