import Model
import Transport

/// The keys that are still to be offered, and what happened to the others.
struct Authentication {
  enum Offer {
    case file(PrivateKey)
    /// The agent may hold the same key.
    case locked(LockedKey)
    /// The agent does not hold it. belay asks for its passphrase only if the server accepts it.
    case encrypted(LockedKey)
    /// The agent's keys that the inventory does not name.
    case otherKeysOfAgent
    case agentKey(AgentKey)
  }
  var offers: ArraySlice<Offer> = []
  var refused: [String] = []
  var unusable: [String] = []
  /// Nil until the agent has listed its keys.
  var agentKeys: [AgentKey]?
  /// The agent's signature for the first of the offers.
  var signature: [UInt8]?
  /// Public keys. No key is offered twice, because a server allows only a few tries.
  var offered: Set<String> = []
  /// The rest of the handshake's timeout, which pauses while belay waits for the agent.
  var timeLeft = Duration.zero

  /// Replaces the first offer by the agent's keys for it.
  mutating func findInAgent() {
    let keys = agentKeys ?? []
    switch offers.popFirst() {
    case .locked(let key):
      if let held = keys.first(where: { $0.publicHalf == key.publicHalf }) { return offer([held]) }
      setAside(key)
    case .otherKeysOfAgent: offer(keys)
    default: break
    }
  }

  /// Keys that can be used at once come first.
  mutating func setAside(_ key: LockedKey) {
    if key.isEncrypted { offers.append(.encrypted(key)) } else { unusable.append(key.problem) }
  }

  private mutating func offer(_ keys: [AgentKey]) {
    let new = keys.filter { offered.insert($0.publicHalf).inserted }
    offers.insert(contentsOf: new.map { Offer.agentKey($0) }, at: offers.startIndex)
  }

  /// Gives up on the agent.
  mutating func drop(agentBecauseOf problem: String) {
    unusable.append(problem)
    agentKeys = []
    offers.removeAll { if case .agentKey = $0 { true } else { false } }
  }
}

extension Connection {
  /// The keys that the inventory names come first, even if the agent holds them: a server allows only a few tries.
  func prepareAuthentication() -> Authentication {
    var authentication = Authentication()
    let hasAgent = endpoint.useAgent && endpoint.agentPath != nil
    var locked: [LockedKey] = []
    for file in endpoint.identityFiles {
      switch reactor.credentials.identity(file) {
      case .key(let key):
        if let certified = key.certified { authentication.offers.append(.file(certified)) }
        authentication.offers.append(.file(key))
        if let publicHalf = key.publicHalf { authentication.offered.insert(publicHalf) }
      case .locked(let key) where hasAgent: authentication.offers.append(.locked(key))
      case .locked(let key): locked.append(key)
      case .unusable(let problem): authentication.unusable.append(problem)
      }
    }
    for key in locked { authentication.setAside(key) }
    if hasAgent {
      if !endpoint.identitiesOnly { authentication.offers.append(.otherKeysOfAgent) }
    } else if endpoint.useAgent {
      authentication.unusable.append("no agent is running (SSH_AUTH_SOCK is not set)")
    }
    return authentication
  }

  /// Offers one key after the other, and no password.
  func authenticate(_ session: Session, _ current: Authentication) {
    var authentication = current
    while let offer = authentication.offers.first {
      let name: String
      let verdict: Session.Verdict
      switch offer {
      case .file(let key):
        name = key.path
        verdict = session.authenticate(with: key)
      case .locked, .otherKeysOfAgent:
        guard authentication.agentKeys != nil else {
          return askAgent(
            AgentKey.question, timeout: min(endpoint.connectTimeout, .seconds(3)), session, authentication)
        }
        authentication.findInAgent()
        continue
      case .encrypted(let key):
        name = key.path
        verdict = session.wouldAccept(key)
        if case .accepted = verdict {
          return failHandshake(endpoint.needsPassphrase(key), remedy: .passphrase(of: key.path))
        }
      case .agentKey(let key):
        name = key.name
        verdict = session.authenticate(with: key, signature: authentication.signature)
      }
      switch verdict {
      case .accepted:
        releaseSlot()
        phase = .ready(session)
        probe(session, .now)
        for node in exchange(&waitingNodes, with: []) { reactor.slotQueue.append(node.index) }
        return advanceCommands()
      case .pending:
        phase = .authenticating(session, authentication)
        return settle(session)
      case .needsSignature(let request):
        return askAgent(request, timeout: endpoint.connectTimeout, session, authentication)
      case .partial:
        return failHandshake(endpoint.needsMoreThanAKey(), remedy: .openSSHClient)
      case .denied, .failed:
        authentication.offers.removeFirst()
        authentication.signature = nil
        authentication.refused.append(name)
        if !session.isConnected {
          return failHandshake(
            endpoint.refusedKeys(authentication, session, hungUp: session.errorText), remedy: .openSSHClient)
        }
      }
    }
    failHandshake(
      authentication.refused.isEmpty
        ? endpoint.noKeys(authentication) : endpoint.refusedKeys(authentication, session, hungUp: nil),
      remedy: .openSSHClient)
  }

  /// Frees the handshake slot, so that other nodes can log in while the agent answers.
  private func askAgent(
    _ question: [UInt8], timeout: Duration, _ session: Session, _ current: Authentication
  ) {
    guard let path = endpoint.agentPath else { return failHandshake(endpoint.noKeys(current)) }
    var authentication = current
    authentication.timeLeft = max(handshakeDeadline - .now, .zero)
    phase = .askingAgent(session, authentication)
    releaseSlot()
    settle(session)
    let (mailbox, index, attempt) = (reactor.mailbox, index, attempt)
    reactor.credentials.agent(path).ask(question, timeout: timeout) { answer in
      mailbox.post(.agentAnswered(connection: index, attempt: attempt, answer))
    }
  }

  func agentAnswered(_ answer: Agent.Answer, attempt: Int) {
    guard attempt == self.attempt, case .askingAgent(let session, var authentication) = phase else { return }
    handshakeDeadline = .now + authentication.timeLeft
    let agent = "the agent at \(endpoint.agentPath ?? "")"
    switch (answer, authentication.offers.first) {
    case (.success(let answer), .agentKey(let key)?):
      if AgentKey.isSignature(answer) {
        authentication.signature = answer
      } else {
        authentication.offers.removeFirst()
        authentication.unusable.append("\(agent) refuses to sign with \(key.name)")
      }
    case (.success(let answer), _):
      authentication.agentKeys = AgentKey.list(answer) ?? []
      if AgentKey.list(answer) == nil {
        authentication.unusable.append("\(agent) refuses to list its keys")
      } else if authentication.agentKeys?.isEmpty == true {
        authentication.unusable.append("\(agent) holds no key (`ssh-add`)")
      }
    case (.failure(let problem), .agentKey(let key)?):
      authentication.drop(
        agentBecauseOf:
          "\(problem.text) when it was asked to sign with \(key.name), which may wait for a touch or a confirmation"
      )
    case (.failure(let problem), _): authentication.drop(agentBecauseOf: problem.text)
    }
    phase = .authenticating(session, authentication)
    noteHandshakeDeadline()
    authenticate(session, authentication)
  }

  func hungUpWhileAskingAgent(_ session: Session) -> TransportFailure {
    endpoint.failure(
      .authentication,
      "\(endpoint.place) hung up while the agent at \(endpoint.agentPath ?? "") was asked (\(session.errorText))",
      help: "see whether the agent waits for a touch or a confirmation")
  }
}
