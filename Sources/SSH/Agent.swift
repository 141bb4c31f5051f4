import Glibc
import Platform
import Synchronization

/// One ssh-agent. belay asks it on a thread of its own: the agent may hang, or wait for a touch or a confirmation. That
/// must not stop the event loop, which serves all nodes.
///
/// ssh-agent answers one request at a time. If it does not answer one, all waiting requests fail at once.
final class Agent: Sendable {
  typealias Answer = Result<[UInt8], AgentProblem>
  private struct Question {
    var message: [UInt8]
    var patience: Duration
    var answer: @Sendable (Answer) -> Void
  }

  let path: String
  private let waiting = Mutex<[Question]>([])

  init(path: String) { self.path = path }

  /// `message` and the answer are complete messages of the agent's protocol, each with its length first.
  func ask(_ message: [UInt8], patience: Duration, answer: @escaping @Sendable (Answer) -> Void) {
    let isFirst = waiting.withLock { waiting in
      waiting.append(Question(message: message, patience: patience, answer: answer))
      return waiting.count == 1
    }
    if isFirst, let code = onOwnThread({ self.serve() }) {
      tellAll(
        AgentProblem(text: "the agent cannot be asked: no thread for it (\(errnoText(code)))", isSilent: true)
      )
    }
  }

  private func serve() {
    var next = waiting.withLock { $0.first }
    while let question = next {
      let answer = exchange(question)
      if case .failure(let problem) = answer, problem.isSilent { return tellAll(problem) }
      question.answer(answer)
      next = waiting.withLock { waiting in
        waiting.removeFirst()
        return waiting.first
      }
    }
  }

  private func tellAll(_ problem: AgentProblem) {
    let questions = waiting.withLock { waiting in
      let questions = waiting
      waiting = []
      return questions
    }
    for question in questions { question.answer(.failure(problem)) }
  }

  private func exchange(_ question: Question) -> Answer {
    func problem(_ text: String) -> Answer { .failure(AgentProblem(text: text, isSilent: false)) }
    let silence = AgentProblem(
      text: "the agent at \(path) does not answer within \(durationText(question.patience))", isSilent: true)
    let deadline = ContinuousClock.now + question.patience
    let descriptor = Socket.open(family: AF_UNIX)
    guard descriptor >= 0 else { return problem("the agent cannot be asked (\(errnoText(errno)))") }
    defer { close(descriptor) }
    guard connect(descriptor, to: path) else {
      return errno == EAGAIN
        ? .failure(silence) : problem("no agent answers at \(path) (\(errnoText(errno)))")
    }
    let count = Socket.send(question.message, to: descriptor)
    guard count == question.message.count else {
      return problem("the agent at \(path) does not answer (\(errnoText(errno)))")
    }
    var answer: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 1 << 14)
    while true {
      var reader = AgentReader(answer[...])
      if let length = reader.number() {
        guard (1...(1 << 18)).contains(length) else {
          return problem("the agent at \(path) sends an invalid answer")
        }
        if answer.count >= 4 + length { return .success(Array(answer.prefix(4 + length))) }
      }
      var waiting = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
      let left = max((deadline - .now).milliseconds, 0)
      guard unsafe poll(&waiting, 1, Int32(clamping: left)) == 1 else {
        if errno == EINTR, left > 0 { continue }
        return .failure(silence)
      }
      let count = unsafe read(descriptor, &buffer, buffer.count)
      guard count > 0 else { return problem("the agent at \(path) hung up") }
      answer += buffer.prefix(count)
    }
  }

  private func connect(_ descriptor: Int32, to path: String) -> Bool {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let bytes = Array(path.utf8)
    let fits = unsafe withUnsafeMutableBytes(of: &address.sun_path) { field in
      guard bytes.count < field.count else { return false }
      unsafe field.copyBytes(from: bytes)
      return true
    }
    guard fits else {
      errno = ENAMETOOLONG
      return false
    }
    return unsafe withUnsafeBytes(of: address) { raw in
      guard let generic = unsafe raw.baseAddress?.assumingMemoryBound(to: sockaddr.self) else { return false }
      return unsafe Glibc.connect(descriptor, generic, socklen_t(raw.count)) == 0
    }
  }
}

struct AgentProblem: Error {
  var text: String
  /// The agent did not answer in time.
  var isSilent: Bool
}
