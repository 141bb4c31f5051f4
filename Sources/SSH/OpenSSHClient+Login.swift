import Model
import Platform
import Transport

/// Opens the shared connection to a node or a bastion.
extension OpenSSHClient {
  /// A node behind a bastion is reached over the one connection to that bastion, which all such nodes share.
  func open(_ endpoint: SSHEndpoint, _ connection: Connection) async -> TransportFailure? {
    for isSecondTry in [false, true] {
      let shared: Connection?
      do { shared = try await bastion(before: endpoint) } catch { return error }
      let failure = await open(endpoint, connection, over: shared)
      guard let shared, let bastion = endpoint.bastion, failure != nil, !isSecondTry, !Task.isCancelled,
        await !control("check", shared.socket)
      else { return failure }
      forget(shared, of: bastion)
    }
    return nil
  }

  /// The connection to the node's last bastion. Nil if it has none.
  func bastion(before endpoint: SSHEndpoint) async throws(TransportFailure) -> Connection? {
    guard let bastion = endpoint.bastion else { return nil }
    do {
      return try await connect(bastion)
    } catch {
      throw endpoint.failure(throughBastion: error, help: error.help)
    }
  }

  private func open(
    _ given: SSHEndpoint, _ connection: Connection, over bastion: Connection?
  ) async -> TransportFailure? {
    let own = given.isBastion ? await settings(of: given, connection) : nil
    let endpoint = given.withKeys(of: own)
    func logIn(agent: String?) async -> Refusal? {
      await inTurn(endpoint) { await self.logIn(endpoint, connection, bastion?.asProxy ?? [], agent: agent) }
    }
    if let agent = await passphrases.agent(holdingOneOf: endpoint.identityFiles) {
      let failure = await logIn(agent: agent)?.failure
      guard failure?.kind == .authentication else { return failure }
    }
    guard let refusal = await logIn(agent: nil) else { return nil }
    guard refusal.failure.kind == .authentication else { return refusal.failure }
    if let theirs = own?["controlpath"], await borrow(theirs, as: connection) { return nil }
    guard let file = refusal.encryptedKey,
      let agent = await passphrases.agent(holding: file, in: Path.parent(of: connection.socket))
    else { return refusal.failure }
    return await logIn(agent: agent)?.failure
  }

  private struct Refusal {
    var failure: TransportFailure
    /// A key that the server accepts, but that needs its passphrase.
    var encryptedKey: String?
  }

  private func logIn(_ endpoint: SSHEndpoint, _ connection: Connection, _ options: [String], agent: String?)
    async -> Refusal?
  {
    let closed = Refusal(failure: endpoint.failure(.cancelled, "the connections were closed"))
    if Task.isCancelled { return closed }
    func call(_ more: [String], command: [String] = []) async throws -> SubprocessResult {
      let seconds = max(1, endpoint.connectTimeout.milliseconds / 1000)
      let arguments = ["-F", connection.config, "-o", "ConnectTimeout=\(seconds)"] + options + more
      // A login through a bastion takes two connections.
      let limit = endpoint.connectTimeout * 2 + .seconds(5)
      return try await ssh(arguments + endpoint.clientCall + command, agent: agent, timeout: limit)
    }
    let sharing = [
      "-M", "-N", "-f", "-S", connection.socket, "-o", "ControlPersist=60",
      "-o", "ServerAliveInterval=\((endpoint.keepalive ?? .zero).milliseconds / 1000)",
    ]
    let start = ContinuousClock.now
    do {
      let result = try await call(sharing)
      let duration = ContinuousClock.now - start
      if result.isSuccess {
        longestLogin = max(longestLogin, duration)
        // A new login would need another touch, perhaps in the middle of a rollback.
        if endpoint.hasOnlySecurityKeys { keepOpen(connection) }
        return nil
      }
      if result.exit == .cancelled { return closed }
      let failure = endpoint.clientFailure(result.stderr.text)
      let isLate = duration >= endpoint.connectTimeout && [.unreachable, .broken].contains(failure.kind)
      if failure.kind == .timeout || isLate { return Refusal(failure: endpoint.noAnswer(within: duration)) }
      // If the client is not set, libssh has already said why.
      if endpoint.client == nil && ![.unreachable, .broken].contains(failure.kind) || failure.mayBeOverloaded
      {
        return Refusal(failure: failure)
      }
      // A shared connection hides what the login to the bastion prints. So `ssh` logs in again, without sharing.
      let second = try await call(["-v", "-S", "none"], command: ["exit 0"])
      if second.isSuccess, failure.kind != .authentication {
        return Refusal(failure: endpoint.hungUp(failure.message))
      }
      if second.isSuccess || second.stderr.text.isEmpty { return Refusal(failure: failure) }
      return Refusal(
        failure: endpoint.clientFailure(second.stderr.text),
        encryptedKey: endpoint.encryptedKey(second.stderr.text))
    } catch {
      let help = "install the OpenSSH client: apt-get install openssh-client"
      return Refusal(failure: endpoint.failure(.configuration, "\(error)", help: help))
    }
  }

  /// Uses the operator's own shared connection (ControlMaster), if one is open. It may have needed a one-time password,
  /// which belay cannot give.
  ///
  /// belay cannot tell for certain where that connection leads. So this is only for bastions: the host key of the node behind
  /// it is checked all the same.
  private func borrow(_ theirs: String, as connection: Connection) async -> Bool {
    await control("check", theirs) && (try? makeSymbolicLink(connection.socket, to: theirs)) != nil
  }

  private func settings(of bastion: SSHEndpoint, _ connection: Connection) async -> ClientConfig {
    let result = try? await ssh(["-G", "-F", connection.config] + bastion.clientCall, timeout: .seconds(20))
    return ClientConfig(result?.stdout.text ?? "")
  }
}

extension SSHEndpoint {
  /// A bastion has keys of its own in ssh_config.
  fileprivate func withKeys(of config: ClientConfig?) -> SSHEndpoint {
    var endpoint = self
    if let files = config?.all("identityfile") {
      endpoint.identityFiles = files.map(expandingHome).filter { fileKind($0) == .file }
    }
    return endpoint
  }
}
