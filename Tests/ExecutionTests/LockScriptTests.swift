@testable import Execution
import Model
import Platform
import TestSupport
import Testing
import Transport

/// The lock's script, run by real shells.
@Suite struct LockScriptTests {
  static let shells = ReceiptTests.shells
  private static let place = ".local/state/belay/locks/c"

  static func cluster(_ names: [NodeName], spares: [NodeName] = [], called name: String) -> Cluster {
    let place = SourceLocation(file: "inventory.yaml", line: 1, column: 1)
    return Cluster(
      name: ClusterName(name), system: Located(SystemName("mini"), at: place),
      nodes: (names + spares).map {
        Node(
          name: $0, address: "127.0.0.1", state: spares.contains($0) ? .spare : .member, ssh: SSHSettings(),
          variables: [:], location: place)
      }, location: place)
  }

  /// Three members and a spare. Each is a directory of this machine.
  struct Cluster3 {
    let machines: [NodeName: LocalShell]
    let members = ["n1", "n2", "n3"].map { NodeName($0) }
    let spare = NodeName("s1")

    init(_ kind: LocalShell.Kind = .sh) throws {
      machines = try Dictionary(
        uniqueKeysWithValues: (members + [spare]).map { ($0, try LocalShell(kind)) })
    }

    func lock(
      of name: String = "c", _ interceptor: @escaping FakeTransport.Interceptor = { _ in .none }
    ) -> ClusterLock {
      ClusterLock(
        LockScriptTests.cluster(members, spares: [spare], called: name), through: transport(interceptor))
    }

    func transport(_ interceptor: @escaping FakeTransport.Interceptor = { _ in .none }) -> FakeTransport {
      FakeTransport(machines, interceptor)
    }

    func act(_ token: Int, run: String, on node: String, _ command: String) async throws -> Receipt.State {
      let receipt = Receipt(run: RunID(run), name: "a.0")
      let fence = Fence(cluster: ClusterName("c"), token: token)
      let result = try await transport().run(
        CommandRequest(
          node: NodeName(node), command: receipt.runCommand(command, timeoutSeconds: 10, fence: fence)))
      return Receipt.read(result).state
    }

    func text(_ node: String, _ file: String) -> String? { machines[NodeName(node)]?.text(file) }
  }

  static func note(_ run: String, because: String? = nil) -> LockNote {
    LockNote(
      by: "it's \"me\" & ünïcode\n\u{1b}[31m", host: "laptop", processID: 4711,
      since: "2026-01-01T00:00:00.000Z", run: run,
      because: because)
  }

  @Test(
    "guarantee 8: one run holds the lock; other runs see its operator, time and machine",
    arguments: shells)
  func held(_ kind: LocalShell.Kind) async throws {
    let cluster = try Cluster3(kind)
    let lock = cluster.lock()
    let (fence, before) = try await lock.take(.begin(RunID("A")), note: Self.note("A"))
    #expect(fence.token == 1 && before.holding == nil && before.lastNote == LockNote())
    let holding = try #require(await lock.read().holding)
    #expect(holding.run == RunID("A") && holding.note == Self.note("A") && holding.nodes == cluster.members)
    #expect((50...60).contains(holding.leaseSeconds))
    await #expect(throws: LockRefusal.self) { try await lock.take(.begin(RunID("B")), note: Self.note("B")) }
    #expect(await lock.read().holding?.run == RunID("A"))
    #expect(cluster.text("s1", "\(Self.place)/record") == nil, "a spare is not asked before it is worked on")

    let held = HeldLock(lock, fence: fence, run: RunID("A"), note: Self.note("A"))
    await held.end()
    let free = await lock.read()
    #expect(free.holding == nil && free.token == 1 && free.lastNote?.run == "A")
    #expect(try await lock.take(.begin(RunID("B")), note: Self.note("B")).fence.token == 2)
  }

  @Test(
    "guarantee 3: a request that arrives after its run has ended and was cleaned up starts nothing",
    arguments: shells)
  func tooLate(_ kind: LocalShell.Kind) async throws {
    let cluster = try Cluster3(kind)
    func forget(_ run: String, _ token: Int, on node: String) async throws {
      let fence = Fence(cluster: ClusterName("c"), token: token)
      _ = try await cluster.transport().run(
        CommandRequest(node: NodeName(node), command: Receipt.cleanUpCommand(run: RunID(run), fence: fence)))
    }
    #expect(try await cluster.act(1, run: "A", on: "n1", "echo a >> acts") == .done(exit: 0))
    // No act has reached this node before.
    for node in ["n1", "s1"] {
      try await forget("A", 1, on: node)
      #expect(
        try await cluster.act(1, run: "A", on: node, "echo late >> acts") == .outranked(token: 1, run: ""))
    }
    #expect(cluster.text("n1", "acts") == "a\n" && cluster.text("s1", "acts") == nil)
    // The run is resumed to be undone, with a new token. Its receipts may be deleted twice.
    try await forget("A", 1, on: "n1")
    #expect(try await cluster.act(2, run: "A", on: "n1", "echo b >> acts") == .done(exit: 0))
    try await forget("B", 3, on: "n1")
    try await forget("A", 2, on: "n1")
    #expect(
      try await cluster.act(3, run: "B", on: "n1", "echo late >> acts") == .outranked(token: 3, run: ""))
    #expect(cluster.text("n1", "acts") == "a\nb\n")
  }

  @Test(
    "guarantee 3: a node remembers a cleaned-up run when the lock is released and taken again",
    arguments: shells)
  func stillTooLate(_ kind: LocalShell.Kind) async throws {
    let cluster = try Cluster3(kind)
    let lock = cluster.lock()
    let fence = try await lock.take(.begin(RunID("A")), note: Self.note("A")).fence
    #expect(try await cluster.act(fence.token, run: "A", on: "n1", "echo a >> acts") == .done(exit: 0))
    let forget = Receipt.cleanUpCommand(run: RunID("A"), fence: fence)
    _ = try await cluster.transport().run(CommandRequest(node: NodeName("n1"), command: forget))
    await HeldLock(lock, fence: fence, run: RunID("A"), note: Self.note("A")).end()
    let late = try await cluster.act(fence.token, run: "A", on: "n1", "echo late >> acts")
    #expect(late == .outranked(token: fence.token, run: ""))
    let next = try await lock.take(.begin(RunID("B")), note: Self.note("B")).fence
    #expect(try await cluster.act(next.token, run: "B", on: "n1", "echo b >> acts") == .done(exit: 0))
    #expect(cluster.text("n1", "acts") == "a\nb\n")
    #expect(cluster.text("n1", "\(Self.place)/record")?.hasSuffix("\n\(fence.token)\n") == true)
  }

  @Test(
    "guarantee 8: a node refuses an act with a lower token before it claims it, and learns a higher one",
    arguments: shells)
  func fenced(_ kind: LocalShell.Kind) async throws {
    let cluster = try Cluster3(kind)
    let lock = cluster.lock()
    _ = try await lock.take(.begin(RunID("A")), note: Self.note("A"))
    #expect(try await cluster.act(1, run: "A", on: "n1", "echo a >> acts") == .done(exit: 0))
    // An act without a fencing token is not compared with the lock.
    let plain = try await cluster.transport().run(
      CommandRequest(
        node: NodeName("n2"),
        command: Receipt(run: RunID("x"), name: "a.0").runCommand("echo x >> acts", timeoutSeconds: 9)))
    #expect(Receipt.read(plain).state == .done(exit: 0))

    let (fence, _) = try await lock.take(.resume(RunID("A"), host: "laptop"), note: Self.note("A"))
    #expect(fence.token == 2)
    #expect(try await cluster.act(1, run: "A", on: "n2", "echo a >> acts") == .outranked(token: 2, run: "A"))
    #expect(cluster.text("n2", "acts") == "x\n")
    #expect(try await cluster.act(2, run: "A", on: "n2", "echo b >> acts") == .done(exit: 0))
    // The outcome of an old act is returned under any token.
    #expect(try await cluster.act(1, run: "A", on: "n1", "echo again >> acts") == .done(exit: 0))
    #expect(cluster.text("n1", "acts") == "a\n")
    // The spare got the token when the run was resumed. It also remembers a token that arrives with an act.
    #expect(try await cluster.act(1, run: "A", on: "s1", "echo a >> acts") == .outranked(token: 2, run: "A"))
    #expect(try await cluster.act(5, run: "C", on: "s1", "echo c >> acts") == .done(exit: 0))
    #expect(try await cluster.act(4, run: "D", on: "s1", "echo d >> acts") == .outranked(token: 5, run: "C"))
    #expect(cluster.text("s1", "acts") == "c\n")
  }

  @Test(
    "guarantee 8: an unlock raises the token, and the next run learns of it", arguments: shells)
  func unlocked(_ kind: LocalShell.Kind) async throws {
    let cluster = try Cluster3(kind)
    let lock = cluster.lock()
    let (fence, _) = try await lock.take(.begin(RunID("A")), note: Self.note("A"))
    await #expect(throws: LockRefusal.self) {
      try await lock.take(.unlock(force: false), note: Self.note("A", because: "x"))
    }
    #expect(await lock.read().holding?.run == RunID("A"))
    #expect(
      try await lock.take(.unlock(force: true), note: Self.note("A", because: "it burnt")).fence.token == 2)
    let view = await lock.read()
    #expect(view.holding == nil && view.lastNote?.because == "it burnt")
    #expect(try await cluster.act(1, run: "A", on: "s1", "echo a >> acts") == .outranked(token: 2, run: ""))
    // The old lock holder wakes up.
    let held = HeldLock(lock, fence: fence, run: RunID("A"), note: Self.note("A"), leaseSeconds: 0)
    guard case .takenOver(let reason)? = await held.obstacle() else {
      Issue.record("it was not told")
      return
    }
    #expect(reason.contains("unlocked") && reason.contains("it burnt"))
    await held.end()
    #expect(await lock.read() == view, "what is not its own any more it does not let go")
    #expect(
      try await lock.take(.begin(RunID("B")), note: Self.note("B")).before.lastNote?.because == "it burnt")
  }

  @Test func aHeartbeatReachesMembersThatMissedTheLock() async throws {
    let cluster = try Cluster3()
    let partial = cluster.lock { $0.node == NodeName("n3") ? .refuse("off") : .none }
    let (fence, _) = try await partial.take(.begin(RunID("A")), note: Self.note("A"), leaseSeconds: 0)
    #expect(await cluster.lock().read().holding?.isFresh == false)
    #expect(cluster.text("n3", "\(Self.place)/record") == nil)
    let held = HeldLock(cluster.lock(), fence: fence, run: RunID("A"), note: Self.note("A"))
    #expect(await held.obstacle() == nil)
    #expect(await held.renewed() == nil)
    let holding = await cluster.lock().read().holding
    #expect(holding?.isFresh == true && holding?.nodes.count == 3)
  }

  @Test("guarantee 8: a lock holder whose heartbeat has expired confirms the lock before it acts")
  func awake() async throws {
    let cluster = try Cluster3()
    let (fence, _) = try await cluster.lock().take(.begin(RunID("A")), note: Self.note("A"))
    let long = ContinuousClock.now - .seconds(61)
    func woken(_ lock: ClusterLock) async -> LockLoss? {
      await HeldLock(lock, fence: fence, run: RunID("A"), note: Self.note("A"), takenAt: long).obstacle()
    }
    #expect(await woken(cluster.lock()) == nil)
    guard case .unconfirmed(let reason)? = await woken(cluster.lock { _ in .refuse("off") }) else {
      Issue.record("it acts although no member confirms its lock")
      return
    }
    #expect(reason.contains("n1: off"))
  }

  @Test("guarantee 8: two runs that race for the lock never both get it")
  func twoAtOnce() async throws {
    let cluster = try Cluster3()
    for round in 0..<4 {
      let fences = await withTaskGroup(of: Fence?.self) { group in
        for name in ["A\(round)", "B\(round)", "C\(round)"] {
          group.addTask {
            try? await cluster.lock().take(.begin(RunID(name)), note: Self.note(name)).fence
          }
        }
        return await group.reduce(into: [Fence]()) { fences, fence in if let fence { fences.append(fence) } }
      }
      #expect(fences.count <= 1)
      guard let fence = fences.first, let holding = await cluster.lock().read().holding else {
        #expect(await cluster.lock().read().holding == nil, "no run got it, and it is free")
        continue
      }
      #expect(holding.token == fence.token)
      await HeldLock(cluster.lock(), fence: fence, run: holding.run, note: holding.note).end()
    }
  }

  @Test(
    "guarantee 8: an unreadable lock record blocks every run",
    arguments: ["", "x\n\n0\n\n", "-1\n\n0\n\n", "5\nA\n"])
  func damaged(_ record: String) async throws {
    let cluster = try Cluster3()
    for node in ["n1", "n2"] {
      let machine = try #require(cluster.machines[NodeName(node)])
      _ = try await machine.run("mkdir -p \(Self.place) && printf '%s' '\(record)' > \(Self.place)/record")
    }
    await #expect(throws: LockRefusal.self) {
      try await cluster.lock().take(.begin(RunID("A")), note: Self.note("A"))
    }
    #expect(await cluster.lock().read().failures[NodeName("n1")]?.contains("damaged") == true)
    guard case .unknown(let reason) = try await cluster.act(9, run: "A", on: "n1", "echo x >> acts") else {
      Issue.record("an act passed")
      return
    }
    #expect(reason.contains("damaged"))
    #expect(cluster.text("n1", "acts") == nil)
  }
}
