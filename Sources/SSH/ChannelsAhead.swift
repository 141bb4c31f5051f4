/// Channels that are opened before a command needs them. A command then takes one round trip instead of two. For a near
/// node the extra packets would cost more than they save.
struct ChannelsAhead {
  var channels: [Channel] = []
  var isFarAway = false
  private var slowOnes = 0
  /// As many commands have run at once. The next observation of the cluster asks as many questions again.
  private var wanted = 1
  /// How many channels the server allows, if it has refused one.
  private var allowed = Int.max

  /// How long a command waited for its channel. The connection may go through a near proxy to a far node. One long wait
  /// may only mean that this machine is busy.
  mutating func noteWait(_ wait: Duration, far: Duration) {
    if wait >= far { slowOnes += 1 }
    if slowOnes > 1 { isFarAway = true }
  }

  /// For a connection that opens before its first command: it has time to open channels too.
  mutating func expectCommands() { (isFarAway, wanted) = (true, max(wanted, 6)) }

  /// The oldest one, because it is the first to be open.
  mutating func take() -> Channel? {
    while !channels.isEmpty {
      let channel = channels.removeFirst()
      if !channel.isClosed, channel.open() != .failed { return channel }
    }
    return nil
  }

  /// - Parameters:
  ///   - used: How many channels the commands have. Those of commands that have just ended count too: the server takes a
  ///     moment to free them.
  ///   - limit: How many channels the server allows, as far as the commands have found out.
  mutating func fill(_ session: Session, besides used: Int, limit: Int) {
    guard isFarAway else { return }
    wanted = max(wanted, used)
    let count = channels.count
    channels.removeAll { $0.isClosed || $0.open() == .failed }
    if channels.count < count { allowed = used + channels.count }
    while channels.count < min(wanted, min(limit, allowed) - used), let channel = Channel(session: session),
      channel.open() != .failed
    {
      channels.append(channel)
    }
  }
}
