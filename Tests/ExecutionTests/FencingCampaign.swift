@testable import Execution
import Model
import Platform
import TestSupport
import Testing
import Transport

/// Two controllers and real nodes. The lock holder is stopped at some point, and wakes up after the other has taken
/// over.
@Suite struct FencingCampaign {
  @Test("guarantee 8: a stopped lock holder that wakes up after a takeover does nothing more")
  func woken() async throws {
    try await Campaign("holders stopped past their lease", ci: 100, soak: 5_000).run { one in
      let stage = try FencingCase(&one)
      return try await stage.play(one)
    }
  }
}

private struct FencingCase {
  enum Stop: CaseIterable {
    /// It checks the lock before its next act.
    case beforeTheLook
    /// It has checked the lock, and sends its command when it wakes up.
    case afterTheLook
    /// Its command is on the way while the other takes over.
    case whileSending
    /// The other takes over while the node reads the command's input.
    case whileReading
    /// The node hears of the other's lock while it records the first one's token.
    case whileClaiming
    /// The other takes over while the node syncs the claim.
    case whileClaimed
  }

  let stop: Stop
  let isTakenUp: Bool
  let members: [NodeName]
  let machines: [NodeName: LocalShell]
  /// This node does not hear of the other's lock. No act runs there either.
  let deaf: NodeName?
  let target: NodeName

  init(_ one: inout Campaign.Case) throws {
    let stop = Stop.allCases[one.number % Stop.allCases.count]
    self.stop = stop
    isTakenUp = Bool.random(using: &one.random)
    members = (1...Int.random(in: 1...3, using: &one.random)).map { NodeName("n\($0)") }
    machines = try Dictionary(
      uniqueKeysWithValues: (members + [NodeName("s1")]).map { ($0, try LocalShell()) })
    let nodes = members + [NodeName("s1")]
    let deaf =
      members.count == 3 && Bool.random(using: &one.random) ? members.randomElement(using: &one.random) : nil
    self.deaf = deaf
    if stop == .whileClaiming {
      // This spare knows no run yet, because a new run tells only the members.
      target = NodeName("s1")
      return
    }
    // After the check, nothing stops an act on a node that missed the other's lock. This limit is documented.
    target =
      nodes.filter { stop == .beforeTheLook || $0 != deaf }.randomElement(using: &one.random) ?? nodes[0]
  }

  private func lock(hearing: Bool = true) -> ClusterLock {
    let place = SourceLocation(file: "inventory.yaml", line: 1, column: 1)
    let nodes = (members + [NodeName("s1")]).map {
      Node(
        name: $0, address: "127.0.0.1", state: members.contains($0) ? .member : .spare, ssh: SSHSettings(),
        variables: [:], location: place)
    }
    let cluster = Cluster(
      name: ClusterName("c"), system: Located(SystemName("mini"), at: place), nodes: nodes, location: place)
    return ClusterLock(
      cluster,
      through: FakeTransport(machines) { request in
        if !hearing, request.node == deaf { return .refuse("off") }
        if !hearing, request.node == target, request.command.contains(" 'take' ") {
          try? mark("told")
        }
        return .none
      })
  }

  func play(_ one: Campaign.Case) async throws -> String {
    let own = LockNote(by: "A", host: "laptop", run: "A")
    let second = LockNote(by: "B", host: "laptop", run: "B", because: isTakenUp ? nil : "it sleeps")
    let (fence, _) = try await lock().take(.begin(RunID("A")), note: own, leaseSeconds: 0)
    let held = HeldLock(lock(), fence: fence, run: RunID("A"), note: own, leaseSeconds: 0)
    if stop != .whileClaiming {
      try one.expect(await act(1, fence, run: "A") == .done(exit: 0), "its first act")
    }
    if stop != .beforeTheLook { try one.expect(await held.renewed() == nil, "it still holds") }

    if stop == .whileReading { try slowDown("cat", at: "", until: "over") }
    if stop == .whileClaiming { try slowDown("sync", at: "new", until: "told") }
    if stop == .whileClaimed { try slowDown("sync", at: "act.2.boot", until: "over") }
    async let inFlight = sentMeanwhile(2, fence)
    if [.whileReading, .whileClaiming, .whileClaimed].contains(stop) { try await slowedDown() }
    let taken = try await takeOver(second)
    let wasClaimed = machines[target]?.text("\(Self.state)/receipts/A/act.2.boot") != nil
    try mark("over")
    let late: Receipt.State?
    switch stop {
    case .beforeTheLook:
      guard case .takenOver? = await held.obstacle() else {
        throw FixtureError("it was not told: \(target), deaf \(deaf?.rawValue ?? "nobody")")
      }
      late = nil
    case .afterTheLook: late = await act(2, fence, run: "A")
    case .whileSending, .whileReading, .whileClaiming, .whileClaimed: late = await inFlight
    }
    _ = await inFlight
    // A run that takes over can ask about acts that were claimed before. No act is claimed and done after that.
    if case .done? = late { try one.expect(wasClaimed, "\(stop): claimed after the cluster was taken over") }
    try one.expect(await act(3, taken, run: isTakenUp ? "A" : "B") == .done(exit: 0), "the other's act")
    // A node on which the other has acted refuses everything from the first run.
    let last = await act(4, fence, run: "A")
    try one.expect(last == .outranked(token: taken.token, run: isTakenUp ? "A" : "B"), "\(last)")
    let log = (machines[target]?.text("acts") ?? "").split(separator: "\n").map(String.init)
    let first = stop == .whileClaiming ? [] : ["1"]
    switch late {
    case nil, .outranked?: try one.expect(log == first + ["3"], "\(stop): \(log)")
    case .done? where stop != .afterTheLook && stop != .whileClaimed:
      try one.expect(Set(log) == Set(first + ["2", "3"]), "\(stop): \(log)")
    default: throw FixtureError("\(stop): \(late.map { "\($0)" } ?? "") although the cluster was taken over")
    }
    return late == .done(exit: 0)
      ? "done before it was taken over" : late == nil ? "noticed in time" : "refused by the node"
  }

  private static let state = ".local/state/belay"

  /// Slows down one run of this program on this file: it waits until `mark` exists, and a little longer. If `file` is
  /// empty, this means the run that reads standard input.
  private func slowDown(_ program: String, at file: String, until mark: String) throws {
    try machines[target]?.install(
      program,
      script: """
        if [ "${1##*/}" = "\(file)" ] && mkdir "$HOME/slow" 2>/dev/null; then
          left=200
          until [ -e "$HOME/\(mark)" ] || [ $left = 0 ]; do sleep 0.01; left=$((left - 1)); done
          sleep 0.03
        fi
        PATH=${PATH#*:}; exec \(program) "$@"
        """)
  }

  private func mark(_ name: String) throws {
    try replaceFile(Path.join(machines[target]?.home ?? "", name), with: [], mode: 0o644)
  }

  private func slowedDown() async throws {
    let mark = Path.join(machines[target]?.home ?? "", "slow")
    for _ in 0..<10_000 where fileKind(mark) == nil { try await Task.sleep(for: .milliseconds(2)) }
    guard fileKind(mark) != nil else { throw FixtureError("\(stop): \(target) never came that far") }
  }

  private func sentMeanwhile(_ number: Int, _ fence: Fence) async -> Receipt.State? {
    if stop == .beforeTheLook || stop == .afterTheLook { return nil }
    return await act(number, fence, run: "A")
  }

  private func takeOver(_ note: LockNote) async throws -> Fence {
    if isTakenUp {
      return try await lock(hearing: false).take(.resume(RunID("A"), host: "desk"), note: note).fence
    }
    _ = try await lock(hearing: false).take(.unlock(force: false), note: note)
    return try await lock(hearing: false).take(.begin(RunID("B")), note: note).fence
  }

  private func act(_ number: Int, _ fence: Fence, run: String) async -> Receipt.State {
    let receipt = Receipt(run: RunID(run), name: "act.\(number)")
    let input = Array("input".utf8)
    let request = CommandRequest(
      node: target,
      command: receipt.runCommand(
        "echo \(number) >> acts", timeoutSeconds: 9, fence: fence, inputSize: input.count),
      stdin: input)
    guard let result = try? await FakeTransport(machines, { _ in .none }).run(request) else { return .never }
    return Receipt.read(result).state
  }
}
