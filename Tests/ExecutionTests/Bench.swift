import Execution
import Hashing
import Journal
import Model
import Planning
import Platform
import TestSupport
import Testing
import Transport

@testable import Loading

/// A small made-up cluster with a runbook, from the runbook's text to the run's journal. The nodes are directories in
/// which real shells run the commands, and a fake transport replaces SSH.
struct Bench {
  static let names = ["n1", "n2", "n3"].map { NodeName($0) }

  /// Two acts on n1 that write a line each, and so do their undos.
  static let twoActs = """
    one:
      act: One
      at: n1
      run: echo one >> ${node.home}/acts
      rollback: { run: "echo undo-one >> ${node.home}/acts" }
    two:
      act: Two
      at: n1
      run: echo two >> ${node.home}/acts
      rollback: { run: "echo undo-two >> ${node.home}/acts" }

    """

  let planner: Planner
  let machines: [NodeName: LocalShell]
  let scratch = ScratchDirectory()
  let run = RunID("run-1")
  /// How long the cluster may take to return to its state before the run.
  var comparing = Duration.milliseconds(200)
  /// How long a run waits if no node can be reached.
  var offline = Duration.seconds(5)
  var clock: any RunClock = SystemClock()
  var atOnce = Int.max
  var progress: @Sendable (RunEvent) -> Void = { _ in }
  /// The cluster's lock, if the run holds one.
  var lock: (any RunLock)?
  /// The store of a team, if the run has one, and how long an act waits for it.
  var store: (any SharedJournal)?
  var delivering = Duration.milliseconds(50)

  /// `steps` is the YAML below `steps:`. Every node shows all three as healthy voters, with n1 as the leader. `library`
  /// holds the steps of runbooks that it may call, as `mini/…`.
  init(
    _ steps: String, library: [String: String] = [:], spare: NodeName? = nil, system: String = "",
    question: String = ""
  ) throws {
    let names = Self.names + [spare].compactMap(\.self)
    machines = try Dictionary(uniqueKeysWithValues: names.map { ($0, try LocalShell()) })
    planner = try Bench.planner(
      steps, homes: machines.mapValues(\.home), library: library, system: system, question: question)
    for name in Self.names { try show(on: name) }
  }

  static func planner(
    _ steps: String, homes: [NodeName: String] = [:], library: [String: String] = [:],
    system more: String = "", question: String = ""
  ) throws -> Planner {
    let wipeable = homes.isEmpty ? "" : "\nwipe: { allow: [\(homes.values.joined(separator: ", "))] }"
    let spares = homes.keys.filter { !names.contains($0) }
    let place = SourceLocation(file: "inventory.yaml", line: 1, column: 1)
    let cluster = Cluster(
      name: ClusterName("c"), system: Located(SystemName("mini"), at: place),
      nodes: (names + spares).map {
        Node(
          name: $0, address: "127.0.0.1", state: names.contains($0) ? .member : .spare, ssh: SSHSettings(),
          variables: ["home": .string(homes[$0] ?? "/nowhere"), "data_dir": "/var/lib/mini"], location: place)
      },
      location: place)
    let system = loadSystem(
      SourceFile(
        path: "system.yaml",
        text: """
          system: mini
          summary: A cluster that says of itself what a file holds.
          observe:
            timeout: 5s
            ask:
              view: { run: "cat ${here.home}/view.json", parse: json }
              \(question)
            view: .view
            identify: $member.name == $node.name
          """ + "\n" + more + wipeable), name: SystemName("mini"))
    try #require(system.value != nil, "\(system.diagnostics)")
    let context = RunbookContext(system: system.value, clusters: [cluster])
    let runbook = load("mini/test", "summary: A test.\nsteps:\n" + indented(steps), library, context)
    try #require(runbook.value != nil, "\(runbook.diagnostics)")
    let guarded = runbook.map { LoadedRunbook(runbook: $0, system: system.value) }
      .withGuardRunbooks(from: source(library, context))
    guard let loaded = guarded.value else { throw DiagnosticList(guarded.diagnostics) }
    return Planner(
      runbook: loaded.runbook, cluster: cluster, system: loaded.system, inputs: [:],
      origin: Plan.Origin(runbook: "mini/test.yaml", inventories: []), sources: [:])
  }

  private static func indented(_ steps: String) -> String {
    steps.split(separator: "\n", omittingEmptySubsequences: false).map { "  \($0)\n" }.joined()
  }

  private static func load(
    _ name: String, _ body: String, _ library: [String: String], _ context: RunbookContext
  ) -> LoadResult<Runbook> {
    loadRunbook(
      SourceFile(path: "\(name).yaml", text: "runbook: \(name)\n\(body)"), name: RunbookName(name),
      templates: { name throws(FileProblem) in throw FileProblem("no-such-template", name) },
      runbooks: source(library, context), context: context)
  }

  private static func source(_ library: [String: String], _ context: RunbookContext) -> RunbookSource {
    { name in
      guard let body = library[name] else { return noRunbooks(name) }
      return load(name, body, library, context).map { LoadedRunbook(runbook: $0, system: context.system) }
    }
  }

  /// Sets a node's view of the cluster.
  func show(on node: NodeName, unhealthy: [NodeName] = [], index: Int = 10) throws {
    guard let machine = machines[node] else { throw FixtureError("no node \(node)") }
    let text = Self.view(of: node, isHealthy: !unhealthy.contains(node), index: index)
    try replaceFile("\(machine.home)/view.json", with: Array(text.utf8), mode: 0o644)
  }

  /// Every member shows these members. Other nodes show nothing.
  func show(members: [(name: String, id: String)]) throws {
    for machine in machines.values {
      try replaceFile("\(machine.home)/view.json", with: [], mode: 0o644)
    }
    for (name, id) in members {
      let view: Value = [
        "cluster": "k", "self": .string(id), "term": 1, "index": 10, "leader": .string(members[0].id),
        "healthy": true,
        "members": .array(
          members.map { ["id": .string($0.id), "name": .string($0.name), "learner": false] }),
      ]
      let machine = try #require(machines[NodeName(name)])
      try replaceFile("\(machine.home)/view.json", with: Array(view.json().utf8), mode: 0o644)
    }
  }

  static func view(of node: NodeName, isHealthy: Bool = true, index: Int = 10) -> String {
    let view: Value = [
      "cluster": "k", "self": .string(node.rawValue), "term": 1, "index": .number(Double(index)),
      "leader": "n1",
      "healthy": .bool(isHealthy),
      "members": .array(
        names.map { ["id": .string($0.rawValue), "name": .string($0.rawValue), "learner": false] }),
    ]
    return view.json()
  }

  static var observation: Observation {
    let members = names.map {
      MemberView.ReportedMember(
        id: MemberID($0.rawValue), name: $0.rawValue, isLearner: false, node: $0,
        record: ["id": .string($0.rawValue), "name": .string($0.rawValue), "learner": false])
    }
    return agree(
      names.map {
        NodeReport(
          node: $0,
          answer: .view(
            MemberView(
              reporter: $0, cluster: "k", selfID: MemberID($0.rawValue), leader: MemberID("n1"), term: 1,
              index: 10, isHealthy: true, members: members)))
      })
  }

  func plan() throws -> Plan {
    var seen = Self.observation
    if planner.system?.voting.hasVotes == false, var membership = seen.membership {
      membership.votes = false
      for index in membership.members.indices { membership.members[index].isLeader = false }
      seen.membership = membership
    }
    return try planner.plan(PlanningFacts(observation: seen))
  }

  /// Makes a plan as belay does, from what is on the nodes.
  func survey(_ transport: FakeTransport) async throws -> Plan {
    try await Survey(
      transport: transport, observer: try world(transport, approve: { _, _ in .unanswered }).observer
    )
    .plan(with: planner, hostKeys: [:])
  }

  var journalPath: String { scratch.path(of: "journal.jsonl") }

  func transport(_ interceptor: @escaping FakeTransport.Interceptor = { _ in .none }) -> FakeTransport {
    FakeTransport(machines, interceptor)
  }

  /// Runs the plan from its beginning with a new journal.
  func start(
    _ transport: FakeTransport, plan made: Plan? = nil, storage: any JournalStorage = DiskStorage(),
    rehearsal: Rehearsal? = nil, phrases: [String] = [], begun: @Sendable (Runner) -> Void = { _ in },
    approve: @escaping ApprovalDesk = { _, _ in .unanswered }
  ) async throws -> ExitCode {
    let plan = try made ?? plan()
    let binding = RunLog.Start(
      run: run, plan: plan, planDigest: try plan.digest().hex, belay: "test", operatorName: "tester",
      host: "here", directory: "/", previousHead: nil)
    let journal = try JournalWriter.create(
      journalPath, kind: RunLog.startKind, binding: try RunLog.binding(binding), storage: storage)
    let runner = Runner(
      world: try world(transport, rehearsal: rehearsal, approve: approve), machine: RunMachine(plan: plan),
      journal: journal)
    await runner.confirm(phrases, by: "tester")
    begun(runner)
    return try await runner.run()
  }

  /// Resumes the run from its journal, as another process would.
  func resume(
    _ transport: FakeTransport, approve: @escaping ApprovalDesk = { _, _ in .unanswered }
  ) async throws -> ExitCode {
    let (journal, contents) = try JournalWriter.open(journalPath)
    let replay = try RunLog.replay(contents.records)
    let runner = Runner(
      world: try world(transport, approve: approve), machine: replay.machine, journal: journal)
    await runner.resumed(by: "tester")
    return try await runner.run()
  }

  func world(
    _ transport: FakeTransport, rehearsal: Rehearsal? = nil,
    approve: @escaping ApprovalDesk = { _, _ in .unanswered }
  ) throws -> Runner.World {
    guard let system = planner.system, let cluster = planner.cluster else { throw FixtureError("no cluster") }
    var world = Runner.World(
      run: run, transport: transport,
      observer: try Observer(
        system: system, cluster: cluster, nodes: planner.nodeValues, transport: transport,
        clock: clock),
      nodes: planner.nodeValues, rehearsal: rehearsal, progress: progress)
    world.approve = approve
    world.comparing = comparing
    world.offline = offline
    world.clock = clock
    world.atOnce = atOnce
    world.lock = lock
    world.store = store
    world.delivering = delivering
    return world
  }

  /// The journal of a writer that died, without its torn end.
  func replayAfterRepair() throws -> RunLog.Replay {
    _ = try JournalRepair.repair(journalPath)
    return try replay()
  }

  func replay() throws -> RunLog.Replay { try RunLog.replay(JournalReader.read(journalPath).records) }

  func events() throws -> [RunEvent] { try replay().events.map(\.event) }

  /// The lines that the acts wrote on a node.
  func acts(on node: String = "n1") -> [String] {
    (machines[NodeName(node)]?.text("acts") ?? "").split(separator: "\n").map(String.init)
  }
}

extension CommandRequest {
  /// Whether this request runs a task under its receipt: an act (`join.0`) or an undo (`join.0.undo.1`).
  func runs(_ receipt: String) -> Bool { isAct && command.contains(" '\(receipt)' ") }
  var isAct: Bool { command.contains(" 'run' 'run-1' ") }
  /// Whether this request asks for the node's view of the cluster.
  var isObservation: Bool { command.contains("view.json") }
}
