@testable import Execution
import Model
import Platform
import Synchronization
import TestSupport
import Testing
import Transport

@testable import Planning

/// Nodes on which each operator has a login. The logins are numeric user ids of this machine.
private struct Logins: CommandTransport {
  static let group = 61_000
  /// This login is in the group that owns the locks.
  static let alice = 61_001
  static let bob = 61_002
  static let stranger = 61_003

  let scratch: ScratchDirectory
  let user: Int
  let groups: [Int]
  let shell: String

  func run(_ request: CommandRequest) async throws(TransportFailure) -> CommandResult {
    let words =
      user == 0
      ? []
      : ["setpriv", "--reuid=\(user)", "--regid=\(user)"]
        + (groups.isEmpty
          ? ["--clear-groups"] : ["--groups=\(groups.map(String.init).joined(separator: ","))"]) + ["--"]
    let node = scratch.path(of: request.node.rawValue)
    let line = words + (shell == "busybox" ? ["busybox", "sh"] : [shell]) + ["-c", request.command]
    do {
      return CommandResult(
        try await Subprocess(
          line[0], Array(line.dropFirst()),
          environment: [
            "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "\(node)/home-\(user)",
            "BELAY_LOCKS": "\(node)/belay/locks",
          ],
          directory: "/", stdin: request.stdin, timeout: .seconds(20)
        ).run())
    } catch {
      throw TransportFailure(node: request.node, kind: .broken, message: "\(error)")
    }
  }

  func close() async {}
}

@Suite(.enabled(if: LocalShell.isRoot, "needs root, to be several users"))
struct TwoOperatorsTests {
  private static let shells = ["sh", "dash", "bash", "busybox"].filter { shell in
    ["/bin/", "/usr/bin/"].contains { fileKind($0 + shell) != nil }
  }
  private static let names = ["n1", "n2", "n3", "n4", "n5"]

  /// Nodes with or without the directory for locks, which an administrator creates.
  private static func nodes(isPrepared: Bool = true) async throws -> ScratchDirectory {
    let scratch = ScratchDirectory()
    let homes = [Logins.alice, Logins.bob, Logins.stranger].map { "install -d -o \($0) $n/home-\($0);" }
      .joined(separator: " ")
    let place = isPrepared ? "install -d -m 2775 -g \(Logins.group) $n/belay/locks;" : ""
    let script =
      "chmod 755 .; for n in \(names.joined(separator: " ")); do install -d $n; \(homes) \(place) done"
    let made = try await Subprocess("sh", ["-c", script], directory: scratch.path).run()
    try #require(made.isSuccess, "\(made.stderr.text)")
    return scratch
  }

  private static func lock(
    _ scratch: ScratchDirectory, _ user: Int, _ shell: String = "sh", members: [String] = ["n1", "n2", "n3"],
    seen: Membership? = nil
  ) -> ClusterLock {
    let place = SourceLocation(file: "inventory.yaml", line: 1, column: 1)
    let cluster = Cluster(
      name: ClusterName("c"), system: Located(SystemName("mini"), at: place),
      nodes: members.map {
        Node(
          name: NodeName($0), address: "127.0.0.1", state: .member, ssh: SSHSettings(), variables: [:],
          location: place)
      }, location: place)
    return ClusterLock(cluster, seen: seen, through: login(scratch, user, shell))
  }

  private static func login(_ scratch: ScratchDirectory, _ user: Int, _ shell: String = "sh") -> Logins {
    Logins(
      scratch: scratch, user: user, groups: [Logins.alice, Logins.bob].contains(user) ? [Logins.group] : [],
      shell: shell)
  }

  private static func note(_ run: String) -> LockNote { LockNote(by: run, host: "laptop", run: run) }

  @Test(
    "guarantee 8: operators with logins of their own share one lock, one after the other", arguments: shells)
  func shared(_ shell: String) async throws {
    let scratch = try await Self.nodes()
    let (alice, bob) = (Self.lock(scratch, Logins.alice, shell), Self.lock(scratch, Logins.bob, shell))
    let (fence, _) = try await alice.take(.begin(RunID("A")), note: Self.note("A"))
    #expect(await bob.read().holding?.run == RunID("A"))
    #expect(
      await Self.lock(scratch, Logins.stranger, shell).read().holding?.run == RunID("A"), "anybody may look")
    await #expect(throws: LockRefusal.self) { try await bob.take(.begin(RunID("B")), note: Self.note("B")) }
    await HeldLock(alice, fence: fence, run: RunID("A"), note: Self.note("A")).end()
    // Each login replaces the other's files, and so does root.
    var token = fence.token
    for (user, run) in [(Logins.bob, "B"), (0, "R"), (Logins.alice, "C"), (Logins.bob, "D")] {
      let lock = Self.lock(scratch, user, shell)
      let taken = try await lock.take(.begin(RunID(run)), note: Self.note(run)).fence
      #expect(taken.token == token + 1)
      token = taken.token
      await HeldLock(lock, fence: taken, run: RunID(run), note: Self.note(run)).end()
    }
  }

  @Test(
    "a login that may not write there is refused with the command that an administrator types",
    arguments: shells)
  func barred(_ shell: String) async throws {
    let scratch = try await Self.nodes()
    do {
      _ = try await Self.lock(scratch, Logins.stranger, shell).take(.begin(RunID("S")), note: Self.note("S"))
      Issue.record("a stranger took the lock")
    } catch {
      guard case .tooFew(let view) = error else { throw error }
      #expect(view.barred.count == 3)
      let said = try #require(view.failures[NodeName("n1")])
      #expect(
        said.contains("sudo install -d -m 2775 -g GROUP \(scratch.path(of: "n1"))/belay/locks "), "\(said)")
      // The operator can type the command as it is, and it works.
      let command = said.split(separator: "sudo ").last.map(String.init) ?? ""
      for name in ["n1", "n2", "n3"] {
        let typed = command.replacing("GROUP", with: "\(Logins.stranger)").replacing(
          "/n1/", with: "/\(name)/")
        #expect(try await Subprocess("sh", ["-c", typed]).run().isSuccess, "\(typed)")
      }
    }
    _ = try await Self.lock(scratch, Logins.stranger, shell).take(.begin(RunID("S")), note: Self.note("S"))
  }

  @Test("a lock that this login cannot read does not count as free")
  func hidden() async throws {
    let scratch = try await Self.nodes()
    let (fence, _) = try await Self.lock(scratch, 0).take(.begin(RunID("R")), note: Self.note("R"))
    for name in Self.names {
      let changed = try await Subprocess("chmod", ["700", scratch.path(of: name) + "/belay"]).run()
      #expect(changed.isSuccess)
    }
    let view = await Self.lock(scratch, Logins.alice).read()
    #expect(view.answered == 0 && view.barred.count == 3)
    #expect(view.failures[NodeName("n1")]?.contains("sudo chmod a+x") == true)
    #expect(fence.token == 1)
  }

  @Test("root creates the directory of locks for a group of administrators")
  func madeByRoot() async throws {
    let scratch = try await Self.nodes(isPrepared: false)
    _ = try await Self.lock(scratch, 0).take(.begin(RunID("R")), note: Self.note("R"))
    let made = try await Subprocess(
      "stat", ["-c", "%a %G", scratch.path(of: "n1/belay/locks"), scratch.path(of: "n1/belay/locks/c")]
    ).run()
    let groups = try await Subprocess(
      "sh", ["-c", "for g in belay sudo wheel root; do getent group $g && exit; done"]
    ).run()
    let group = groups.stdout.text.prefix { $0 != ":" }
    #expect(made.stdout.text == "2775 \(group)\n2775 \(group)\n")
  }

  @Test("guarantee 3: a run cannot be resumed with another login, which could not see its receipts")
  func otherLogin() async throws {
    let scratch = try await Self.nodes()
    let (fence, _) = try await Self.lock(scratch, Logins.alice).take(.begin(RunID("A")), note: Self.note("A"))
    let act = Receipt(run: RunID("A"), name: "a.0").runCommand("true", timeoutSeconds: 9, fence: fence)
    let done = try await Self.login(scratch, Logins.alice).run(
      CommandRequest(node: NodeName("n1"), command: act))
    #expect(Receipt.read(done).state == .done(exit: 0), "\(done)")
    let bob = Self.lock(scratch, Logins.bob)
    let taken = try await bob.take(.resume(RunID("A"), host: "laptop"), note: Self.note("A")).fence
    let held = HeldLock(bob, fence: taken, run: RunID("A"), note: Self.note("A"))
    do {
      try await held.prepare(for: [NodeName("n1")])
      Issue.record("bob may go on with it")
    } catch {
      guard case .barred(let obstacles) = error else { throw error }
      #expect(obstacles.first?.contains("take it up with the same login") == true, "\(obstacles)")
    }
  }

  @Test("guarantee 8: two inventories that name different members of one cluster do not give two locks")
  func twoInventories() async throws {
    let scratch = try await Self.nodes()
    let seen = Membership(
      cluster: "k", term: 1,
      members: Self.names.map {
        Member(
          id: MemberID($0), node: NodeName($0), name: $0, isVoter: true, health: .healthy, isLeader: false,
          index: nil,
          record: [:])
      })
    let alice = Self.lock(scratch, Logins.alice, members: ["n1", "n2", "n3"], seen: seen)
    let bob = Self.lock(scratch, Logins.bob, members: ["n4", "n5"], seen: seen)
    _ = try await alice.take(.begin(RunID("A")), note: Self.note("A"))
    await #expect(throws: LockRefusal.self) { try await bob.take(.begin(RunID("B")), note: Self.note("B")) }
    // This run took the lock with another membership. Once it observes the current one, it must not act.
    let late = Self.lock(scratch, Logins.bob, members: ["n4", "n5"])
    _ = await alice.release(Fence(cluster: ClusterName("c"), token: 1), run: RunID("A"))
    let (fence, _) = try await late.take(.begin(RunID("L")), note: Self.note("L"))
    _ = try await Self.lock(scratch, Logins.alice, members: ["n1", "n2", "n3"]).take(
      .begin(RunID("A2")), note: Self.note("A2"))
    let held = HeldLock(late, fence: fence, run: RunID("L"), note: Self.note("L"))
    #expect(await held.obstacle(among: seen.lockMembers) != nil)
  }

  @Test("one lost message does not leave the cluster locked after a run")
  func releasedAgain() async throws {
    let machines = try Dictionary(
      uniqueKeysWithValues: ["n1", "n2", "n3"].map { (NodeName($0), try LocalShell()) })
    let place = SourceLocation(file: "inventory.yaml", line: 1, column: 1)
    let lost = Mutex(0)
    let cluster = Cluster(
      name: ClusterName("c"), system: Located(SystemName("mini"), at: place),
      nodes: machines.keys.map {
        Node(
          name: $0, address: "127.0.0.1", state: .member, ssh: SSHSettings(), variables: [:], location: place)
      }, location: place)
    let lock = ClusterLock(
      cluster,
      through: FakeTransport(machines) { request in
        guard request.command.contains(" 'let-go' ") else { return .none }
        return lost.withLock {
          $0 += 1; return $0
        } <= 3 ? .refuse("lost") : .none
      })
    let (fence, _) = try await lock.take(.begin(RunID("A")), note: Self.note("A"))
    let held = HeldLock(lock, fence: fence, run: RunID("A"), note: Self.note("A"))
    #expect(await held.end() == [])
    #expect(await lock.read().holding == nil)
    let (again, _) = try await lock.take(.begin(RunID("B")), note: Self.note("B"))
    let unheard = HeldLock(lock, fence: again, run: RunID("B"), note: Self.note("B"))
    lost.withLock { $0 = 0 }
    #expect(await unheard.end(within: .zero).count == 3, "it says who could not be told")
  }
}
