import Glibc
import Transport

/// One command on its way through a connection.
final class Command {
  enum Stage {
    case queued
    case opening(Channel)
    /// From here on the command may have started.
    case requesting(Channel)
    case running(Channel)
    /// It was answered, but its channel cannot be closed before the server has opened it.
    case abandoned(Channel)
    case done
  }

  let ticket: Ticket
  private let reactor: Reactor
  var stage = Stage.queued
  /// Set when the command gets its channel.
  var deadline: ContinuousClock.Instant?
  /// Set when the command has exited but another process still holds its output open.
  var quiet: (until: ContinuousClock.Instant, seen: Int)?
  var inputSent = 0
  var inputFinished = false
  /// How often the server refused it a channel, and when to ask again.
  var refusals = 0
  var retryAt: ContinuousClock.Instant?
  /// Set while other commands use all channels: when it stops waiting, and moves to another connection.
  var leavesAt: ContinuousClock.Instant?
  /// Whether it was already moved to a new session once.
  var wasMoved = false

  init(_ ticket: Ticket, reactor: Reactor) {
    self.ticket = ticket
    self.reactor = reactor
  }

  var isQueued: Bool { if case .queued = stage { true } else { false } }
  var isDone: Bool { if case .done = stage { true } else { false } }
  var hasChannel: Bool { !isQueued && !isDone }

  func finish(_ answer: Ticket.Answer) {
    stage = .done
    reactor.answer(ticket, answer)
  }

  func finish(_ channel: Channel, exit: CommandExit) {
    finish(.success(CommandResult(exit: exit, stdout: channel.stdout, stderr: channel.stderr)))
  }

  /// Ends the command now. If it may have started, its outcome is unknown, unless its exit has arrived.
  func abandon(unstarted: TransportFailure, reason: String) {
    switch stage {
    case .queued:
      finish(.failure(unstarted))
    case .opening(let channel):
      finish(.failure(unstarted))
      stage = .abandoned(channel)
    case .requesting(let channel), .running(let channel):
      finish(channel, exit: channel.exit ?? .unknown(reason: reason))
    case .abandoned, .done:
      break
    }
  }
}
