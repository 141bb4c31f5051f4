import Model
import Synchronization
import Transport

/// Finds out how to run commands as another user on each node: with `sudo` or `doas`, or else with `su`.
actor OtherUser {
  struct Way: Sendable {
    enum Program: String, Sendable { case sudo, doas, su }

    var program: Program
    var user: String
    /// For `sudo`, that of the login. For `su`, that of the other user.
    var password: String?

    private static let inputMark = "belay: the input starts"

    /// The call before `sh`. So the time limit runs as the other user too: `timeout` could not end that user's processes.
    var words: [String] {
      switch program {
      // `-k` ignores a password that sudo still remembers: it may forget it in the middle of the run.
      case .sudo: ["sudo", "-k"] + (password == nil ? ["-n"] : ["-S", "-p", ""]) + ["-H", "-u", user, "--"]
      case .doas: ["doas", "-n", "-u", user]
      case .su: []
      }
    }

    /// Adds the password, and the call of su, which takes its command as one word.
    func wrapping(_ request: CommandRequest, isTrial: Bool) -> CommandRequest {
      var (request, script) = (request, request.command)
      if let password {
        // The password comes first on standard input. If the program does not ask for it, the command must not get it.
        let mark = request.stdin.isEmpty ? "" : "\(Self.inputMark)\n"
        request.stdin = Array("\(password)\n\(mark)".utf8) + request.stdin
        script =
          "while IFS= read -r skipped && [ \"$skipped\" != '\(Self.inputMark)' ]; do :; done; unset skipped\n"
          + script
      }
      request.command = script
      guard program == .su else { return request }
      // su leaves PATH as it is, and prints its prompt among the errors of the command.
      script = "exec 2>&3 3>&-; PATH=$PATH:/usr/sbin:/sbin; export PATH\n" + script
      request.command =
        "exec su -s /bin/sh -c \(shellQuoted(script)) \(shellWord(user)) 3>&2"
        + (isTrial ? "" : " 2>/dev/null")
      return request
    }
  }

  typealias Deliver = @Sendable (CommandRequest) async throws(TransportFailure) -> CommandResult
  private typealias Search = Task<Result<Way, TransportFailure>, Never>

  private let passwords: Passwords
  private var searches: [NodeName: [String: Search]] = [:]
  /// Nodes that did not take the password. Some lock a login after three wrong ones.
  private var wrongPassword: [NodeName: [String: TransportFailure]] = [:]

  init(password: @escaping @Sendable (String) async -> String?) { passwords = Passwords(ask: password) }

  /// Found out once for each node and user.
  func way(
    to user: String, on endpoint: SSHEndpoint, _ deliver: @escaping Deliver
  ) async throws(TransportFailure) -> Way {
    if let failure = wrongPassword[endpoint.node]?[user] { throw failure }
    let search =
      searches[endpoint.node]?[user]
      ?? Search {
        do throws(TransportFailure) {
          return .success(try await find(user, endpoint, deliver))
        } catch {
          return .failure(error)
        }
      }
    searches[endpoint.node, default: [:]][user] = search
    let result = await search.value
    // The next command tries again, as the node may be back by then.
    if case .failure = result { forgetWays(on: endpoint.node) }
    return try result.get()
  }

  /// Call this if a command did not start: the rules of sudo may have changed.
  func forgetWays(on node: NodeName) { searches[node] = nil }

  private func find(
    _ user: String, _ endpoint: SSHEndpoint, _ deliver: @escaping Deliver
  ) async throws(TransportFailure) -> Way {
    let (login, other) = (printable(endpoint.user), printable(user))
    let sudoers = "add this line with `visudo`: \(login) ALL=(\(other)) NOPASSWD: ALL"
    var way = Way(program: .sudo, user: user)
    guard var refused = try await refusal(way, endpoint, deliver) else { return way }
    var (question, help) = ("password for sudo on the nodes:", sudoers)
    if refused.stderr.text.contains("must have a tty") {
      throw failure(
        refused, way, endpoint, help: "add this line with `visudo`: Defaults:\(login) !requiretty")
    }
    let doas = Way(program: .doas, user: user)
    guard let refusedByDoas = try await refusal(doas, endpoint, deliver) else { return doas }
    if refused.exit == .status(127) {
      guard refusedByDoas.exit == .status(127) else {
        throw failure(
          refusedByDoas, doas, endpoint,
          help: "add this line to /etc/doas.conf: permit nopass \(login) as \(other)")
      }
      (way.program, refused) = (.su, refusedByDoas)
      (question, help) = ("password of \(other) on the nodes, for su:", "install sudo there, and \(sudoers)")
    }
    let program = way.program
    let last = Mutex(refused)
    let outcome = try await passwords.answer(question, on: endpoint.node) {
      (password) throws(TransportFailure) in
      let way = Way(program: program, user: user, password: password)
      guard let result = try await self.refusal(way, endpoint, deliver) else { return .accepted(password) }
      last.withLock { $0 = result }
      // With these words, sudo does not refuse the password.
      let rules = [Self.forbidden, "is not in the sudoers file", " run sudo on ", "unknown user"]
      return rules.contains { result.stderr.text.contains($0) } ? .forbidden : .wrong
    }
    switch outcome {
    case .accepted(let password): return Way(program: program, user: user, password: password)
    case .missing: throw failure(refused, way, endpoint, help: "set BELAY_SUDO_PASSWORD, or \(help)")
    case .notTried(let nodes):
      let others = nodes.map(\.rawValue).joined(separator: " and ")
      throw endpoint.failure(
        .authentication, "belay did not try the password on \(endpoint.node): it failed on \(others)",
        help: "check the password, or \(help)")
    case .wrong: help = "check the password, or \(help)"
    case .forbidden: break
    }
    let failure = failure(last.withLock { $0 }, way, endpoint, help: help)
    wrongPassword[endpoint.node, default: [:]][user] = failure
    throw failure
  }

  /// Nil if a command starts in this way.
  private func refusal(
    _ way: Way, _ endpoint: SSHEndpoint, _ deliver: Deliver
  ) async throws(TransportFailure) -> CommandResult? {
    let trial = CommandRequest(node: endpoint.node, command: "exit 0", timeout: .seconds(30))
    let result = try await deliver(trial.forLoginShell(becoming: way, isTrial: true))
    if case .unknown(let why) = result.exit {
      throw endpoint.failure(.broken, "no answer from \(way.program): \(why)")
    }
    return result.afterStart(outputLimit: 0) == nil ? result : nil
  }

  /// sudo's message goes on with the whole script.
  private static let forbidden = "is not allowed to execute"

  private func failure(
    _ refusal: CommandResult, _ way: Way, _ endpoint: SSHEndpoint, help: String
  ) -> TransportFailure {
    let why =
      refusal.stderr.text.contains(Self.forbidden)
      ? "sudo does not allow sh" : refusal.lastWords ?? "\(refusal.exit)"
    return endpoint.failure(
      .authentication,
      "\(printable(endpoint.user)) may not run commands as \(printable(way.user)) on \(endpoint.node): \(why)",
      help: help)
  }
}
