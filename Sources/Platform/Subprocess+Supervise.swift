internal import Glibc
import Model

extension Subprocess {
  /// How long a process group may take to end after SIGTERM, before it gets SIGKILL.
  private static var killGrace: Duration { .seconds(1) }
  /// How long outputs are still read after the program has ended. A daemon that it started may hold them open forever.
  private static var drainGrace: Duration { .milliseconds(100) }

  /// Blocks until the program has ended.
  func supervise(isCancelled: () -> Bool) throws(SubprocessFailure) -> SubprocessResult {
    let (input, output, errors) = try (makePipe(), makePipe(), makePipe())
    let pid = try spawn(
      stdin: input.reader.descriptor, stdout: output.writer.descriptor, stderr: errors.writer.descriptor,
      ownSession: hasOwnSession)
    for end in [input.reader, output.writer, errors.writer] { end.close() }
    for end in [input.writer, output.reader, errors.reader] { _ = fcntl(end.descriptor, F_SETFL, O_NONBLOCK) }
    var supervision = Supervision(
      pid: pid, input: input.writer, output: output.reader, errors: errors.reader, limit: outputLimit,
      unsent: stdin[...])
    let start = ContinuousClock.now
    var verdict: SubprocessExit?
    var killAt: ContinuousClock.Instant?
    var tick = Duration.milliseconds(1)
    while !supervision.hasExited() {
      let now = ContinuousClock.now
      if verdict == nil, isCancelled() || now - start >= timeout {
        verdict = isCancelled() ? .cancelled : .timedOut
        kill(-pid, SIGTERM)
        killAt = now + Self.killGrace
      }
      if let deadline = killAt, now >= deadline {
        kill(-pid, SIGKILL)
        killAt = nil
      }
      let wasReading = supervision.isReading
      supervision.pump(waitingAtMost: tick)
      // When a program ends, both outputs mostly end a moment earlier. So check again soon. The longer waits are for
      // programs that close their outputs early or leave them to a child.
      let isEnding = wasReading && !supervision.isReading
      tick = isEnding ? .milliseconds(1) : min(tick * 2, .milliseconds(50))
    }
    // Processes of the group that ignored SIGTERM must not outlive a timeout.
    if verdict != nil { kill(-pid, SIGKILL) }
    let end = ContinuousClock.now
    while supervision.isReading, ContinuousClock.now - end < Self.drainGrace {
      supervision.pump(waitingAtMost: .milliseconds(10))
    }
    if let verdict { supervision.result.exit = verdict }
    return supervision.result
  }

  /// `spawn` closes everything above 2 in the child, so two children cannot hold each other's pipes.
  private func makePipe() throws(SubprocessFailure) -> (reader: PipeEnd, writer: PipeEnd) {
    var ends: [Int32] = [-1, -1]
    guard unsafe pipe(&ends) == 0 else { throw failure(errno, "make a pipe") }
    return (PipeEnd(ends[0]), PipeEnd(ends[1]))
  }
}

private final class PipeEnd {
  /// Negative once it is closed. `poll` ignores it then.
  private(set) var descriptor: Int32

  /// belay may run with stdin closed. A pipe numbered 0 to 2 gets a higher number, or the child would overwrite it.
  init(_ given: Int32) {
    let higher = given < 3 ? fcntl(given, F_DUPFD_CLOEXEC, 3) : -1
    descriptor = higher >= 0 ? higher : given
    if descriptor != given { Glibc.close(given) }
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
  }

  deinit { close() }

  func close() {
    if descriptor >= 0 { Glibc.close(descriptor) }
    descriptor = -1
  }

  func write(from bytes: inout ArraySlice<UInt8>) {
    let count = unsafe bytes.withUnsafeBytes {
      transferred(unsafe Glibc.write(descriptor, $0.baseAddress, $0.count))
    }
    bytes.removeFirst(count)
  }

  func read(into output: inout CapturedOutput, limit: Int) {
    unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 65536) { buffer in
      let count = transferred(unsafe Glibc.read(descriptor, buffer.baseAddress, buffer.count))
      unsafe output.append(UnsafeRawBufferPointer(start: buffer.baseAddress, count: count), limit: limit)
    }
  }

  /// Closes this end if the program has closed the other one. Its exit status tells whether that matters.
  private func transferred(_ count: Int) -> Int {
    if count == 0 || count < 0 && errno != EAGAIN && errno != EINTR { close() }
    return max(0, count)
  }
}

/// A started program and the three pipes to it.
private struct Supervision {
  let pid: Int32
  let input: PipeEnd
  let output: PipeEnd
  let errors: PipeEnd
  let limit: Int
  var unsent: ArraySlice<UInt8>
  var result = SubprocessResult(exit: .status(0), stdout: CapturedOutput(), stderr: CapturedOutput())

  var isReading: Bool { output.descriptor >= 0 || errors.descriptor >= 0 }

  mutating func hasExited() -> Bool {
    var status: Int32 = 0
    let ended = unsafe waitpid(pid, &status, WNOHANG)
    guard ended == pid else { return ended < 0 && errno == ECHILD }
    let signal = status & 0x7F
    result.exit = signal == 0 ? .status((status >> 8) & 0xFF) : .signal(signal)
    return true
  }

  /// Reads and writes what it can. If nothing is ready, it waits.
  mutating func pump(waitingAtMost time: Duration) {
    if unsent.isEmpty { input.close() }
    var polled = [(input, POLLOUT), (output, POLLIN), (errors, POLLIN)].map {
      pollfd(fd: $0.descriptor, events: Int16($1), revents: 0)
    }
    guard unsafe poll(&polled, 3, Int32(time / .milliseconds(1))) > 0 else { return }
    if polled[0].revents != 0 { input.write(from: &unsent) }
    if polled[1].revents != 0 { output.read(into: &result.stdout, limit: limit) }
    if polled[2].revents != 0 { errors.read(into: &result.stderr, limit: limit) }
  }
}
