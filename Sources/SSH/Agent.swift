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
    var timeout: Duration
    var answer: @Sendable (Answer) -> Void
  }

  let path: String
  private let waiting = Mutex<[Question]>([])

  init(path: String) { self.path = path }

  /// `message` and the answer are complete messages of the agent's protocol, each with its length first.
  func ask(_ message: [UInt8], timeout: Duration, answer: @escaping @Sendable (Answer) -> Void) {
    let isFirst = waiting.withLock { waiting in
      waiting.append(Question(message: message, timeout: timeout, answer: answer))
      return waiting.count == 1
    }
    if isFirst, let code = onOwnThread({ self.serve() }) {
      tellAll(
        AgentProblem(text: "the agent cannot be asked: no thread for it (\(errnoText(code)))", timedOut: true)
      )
    }
  }

  private func serve() {
    var next = waiting.withLock { $0.first }
    while let question = next {
      let answer = answer(to: question)
      if case .failure(let problem) = answer, problem.timedOut { return tellAll(problem) }
      question.answer(answer)
      next = waiting.withLock { waiting in
        waiting.removeFirst()
        return waiting.first
      }
    }
  }

  private func tellAll(_ problem: AgentProblem) {
    let questions = waiting.withLock { exchange(&$0, with: []) }
    for question in questions { question.answer(.failure(problem)) }
  }

  private func answer(to question: Question) -> Answer {
    func problem(_ text: String) -> Answer { .failure(AgentProblem(text: text, timedOut: false)) }
    let noAnswer = AgentProblem(
      text: "the agent at \(path) does not answer within \(durationText(question.timeout))", timedOut: true)
    let deadline = ContinuousClock.now + question.timeout
    let descriptor = Socket.open(family: AF_UNIX)
    guard descriptor >= 0 else { return problem("the agent cannot be asked (\(errnoText(errno)))") }
    defer { close(descriptor) }
    guard connect(descriptor, to: path) else {
      return errno == EAGAIN
        ? .failure(noAnswer) : problem("no agent answers at \(path) (\(errnoText(errno)))")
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
        return .failure(noAnswer)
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
    return SSH.connect(descriptor, to: address, length: socklen_t(MemoryLayout<sockaddr_un>.size))
  }
}

struct AgentProblem: Error {
  var text: String
  var timedOut: Bool
}
