import Model
import Transport

/// Finds out how to run commands as another user on each node: with `sudo` or `doas`, or else with `su`.
actor OtherUser {
  enum Way: Sendable {
    case sudo
    case sudoWithPassword(String)
    case doas
    /// With the other user's password.
    case su(String)

    /// The password comes first on standard input; sudo reads only its line. `-k` makes sudo ask in any case: a cached
    /// login would leave the password to the command.
    func request(_ request: CommandRequest, as user: String, isTrial: Bool = false) -> CommandRequest {
      var request = request
      if case .su(let password) = self {
        // su leaves PATH as it is, and prints its prompt among the errors of the command.
        let command = "exec 2>&3 3>&-; PATH=$PATH:/usr/sbin:/sbin; export PATH\n\(request.lineForNode)"
        let call = "exec su -s /bin/sh -c \(shellQuoted(command)) \(shellWord(user)) 3>&2"
        request.command = "exec sh -c \(shellQuoted(call + (isTrial ? "" : " 2>/dev/null")))"
        request.endsOnNode = false
        request.stdin = Array("\(password)\n".utf8) + request.stdin
        return request
      }
      let call =
        switch self {
        case .sudo: "sudo -n -H -u"
        case .sudoWithPassword: "sudo -k -S -p '' -H -u"
        case .doas, .su: "doas -n -u"
        }
      let end = if case .doas = self { "" } else { "-- " }
      // The time limit runs under sudo too: another user's `timeout` could not end root's processes.
      request.command = "exec \(call) \(shellWord(user)) \(end)sh -c \(shellQuoted(request.lineForNode))"
      request.endsOnNode = false
      if case .sudoWithPassword(let password) = self {
        request.stdin = Array("\(password)\n".utf8) + request.stdin
      }
      return request
    }
  }

  typealias Deliver = @Sendable (CommandRequest) async throws(TransportFailure) -> CommandResult
  private typealias Search = Task<Result<Way, TransportFailure>, Never>

  private let askPassword: @Sendable (String) async -> String?
  /// By question. One answer is for all nodes.
  private var passwords: [String: Task<String?, Never>] = [:]
  private var searches: [NodeName: [String: Search]] = [:]
  /// Nodes that did not take the password. Some lock a login after three wrong ones.
  private var wrongPassword: [NodeName: [String: TransportFailure]] = [:]

  init(password: @escaping @Sendable (String) async -> String?) { askPassword = password }

  /// Found out once for each node and user: later a refusal by sudo would look like a failure of the command.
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
    if case .failure = result { searches[endpoint.node]?[user] = nil }
    return try result.get()
  }

  private func find(
    _ user: String, _ endpoint: SSHEndpoint, _ deliver: Deliver
  ) async throws(TransportFailure) -> Way {
    guard let refused = try await refusal(.sudo, user, endpoint, deliver) else { return .sudo }
    let (login, other) = (printable(endpoint.user), printable(user))
    let sudoers = "add this line with `visudo`: \(login) ALL=(\(other)) NOPASSWD: ALL"
    if refused.exit != .status(127) {
      return try await way(
        Way.sudoWithPassword, "password for sudo on the nodes:", help: sudoers, refused, user, endpoint,
        deliver)
    }
    guard let refused = try await refusal(.doas, user, endpoint, deliver) else { return .doas }
    if refused.exit != .status(127) {
      let line = "permit nopass \(login) as \(other)"
      throw failure(refused, user, endpoint, help: "add this line to /etc/doas.conf: \(line)")
    }
    return try await way(
      Way.su, "password of \(other) on the nodes, for su:", help: "install sudo there, and \(sudoers)",
      refused, user, endpoint, deliver)
  }

  private func way(
    _ way: (String) -> Way, _ question: String, help: String, _ refused: CommandResult, _ user: String,
    _ endpoint: SSHEndpoint, _ deliver: Deliver
  ) async throws(TransportFailure) -> Way {
    let asking = passwords[question] ?? Task { [askPassword] in await askPassword(question) }
    passwords[question] = asking
    guard let password = await asking.value else {
      throw failure(refused, user, endpoint, help: "set BELAY_SUDO_PASSWORD, or \(help)")
    }
    if let refused = try await refusal(way(password), user, endpoint, deliver) {
      let failure = failure(refused, user, endpoint, help: "check the password, or \(help)")
      wrongPassword[endpoint.node, default: [:]][user] = failure
      throw failure
    }
    return way(password)
  }

  private func refusal(
    _ way: Way, _ user: String, _ endpoint: SSHEndpoint, _ deliver: Deliver
  ) async throws(TransportFailure) -> CommandResult? {
    let question = CommandRequest(node: endpoint.node, command: "exit 0", timeout: .seconds(30))
    let result = try await deliver(way.request(question, as: user, isTrial: true))
    if case .unknown(let why) = result.exit {
      throw endpoint.failure(.broken, "no answer from sudo, doas or su: \(why)")
    }
    return result.exit.isSuccess ? nil : result
  }

  private func failure(
    _ refusal: CommandResult, _ user: String, _ endpoint: SSHEndpoint, help: String
  ) -> TransportFailure {
    let why = lastLine(of: refusal.stderr.text) ?? "\(refusal.exit)"
    return endpoint.failure(
      .authentication,
      "\(printable(endpoint.user)) may not run commands as \(printable(user)) on \(endpoint.node): \(why)",
      help: help)
  }
}
