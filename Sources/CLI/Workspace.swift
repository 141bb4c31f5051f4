import Execution
import Hashing
import Loading
import Model
import Planning
import Platform
import Report
import SSH
import Transport

/// A runbook and its cluster, loaded and ready to be planned.
struct Workspace: Sendable {
  /// How the operator named the runbook. Saved with the plan, so that `apply` loads the same runbook.
  enum Request: Sendable {
    case runbook(String)
    case verb(String)
  }

  private(set) var planner: Planner
  let transport: any CommandTransport
  let observer: Observer?
  let hostKeys: [NodeName: [String]]
  /// Every file that the plan is made from.
  let sources: [SourceFile]
  let cluster: Cluster?
  /// The clusters that `cluster` depends on.
  private(set) var dependencies: [Cluster] = []
  let secrets: Secrets
  let arguments: Arguments
  let session: Session

  init(_ request: Request, _ arguments: Arguments, _ session: Session) async throws {
    let inventoryPaths = session.inventoryPaths(arguments)
    let inventory = try await session.loadInventory(inventoryPaths)
    let named = try NamedInputs(arguments)
    let cluster = try Workspace.cluster(for: request, named, arguments, inventory?.value)
    let loaded = try Workspace.runbook(request, cluster: cluster, session)
    let runbook = try loaded.get(session)
    guard cluster != nil || !runbook.runbook.needsCluster else {
      guard inventory == nil else {
        throw Stop(
          .invalid, "\(runbook.runbook.name) needs a cluster, and belay cannot tell which one",
          help: "name one with --limit CLUSTER")
      }
      throw Stop(
        .invalid, "\(runbook.runbook.name) needs a cluster, and no inventory was found",
        help: "name one with -i FILE, or try `belay lab up` and use the inventory it writes")
    }
    if let system = runbook.system?.name, let cluster, cluster.system.value != system {
      throw Stop(
        .invalid,
        "\(runbook.runbook.name) is for \(system), but the cluster \(cluster.name) runs \(cluster.system.value)",
        help: "name another cluster with --limit, or correct its `system:` in the inventory")
    }
    let inputs = try named.resolve(runbook.runbook, cluster: cluster)
    let secrets = try named.secrets(of: runbook.runbook, session)
    try await self.init(
      runbook, cluster: cluster, inputs: inputs, secrets: secrets,
      sources: loaded.sources + (inventory?.sources ?? []),
      inventories: inventoryPaths, arguments: arguments, session: session)
    dependencies = try (cluster?.depends ?? []).map { try Self.cluster($0.value, stillIn: inventory?.value) }
    planner.approval = try PlanApproval.asked(arguments, by: cluster?.approvals)
    planner.overrides = try Workspace.overrides(of: runbook.system, arguments)
    for input in runbook.runbook.inputs where input.mustLead && inputs[input.name] == nil {
      planner.inputs[input.name] = .node(try await leader())
    }
  }

  private func leader() async throws -> NodeName {
    let observation = await observer?.observeSettled(within: .seconds(3))
    let leaders = observation?.membership?.members.filter(\.leads).compactMap(\.node) ?? []
    if leaders.count == 1 { return leaders[0] }
    await transport.close()
    try observation?.refuseIfUnreachable()
    guard leaders.isEmpty else {
      throw Stop(.usage, "this cluster has several leaders", help: "name one of them: \(leaders.commaList)")
    }
    let why =
      observation?.membership == nil
      ? Observation.reasonForNoMembership(observation)
      : (["the cluster has no leader"] + (observation?.disagreements ?? [])).joined(separator: "; ")
    throw Stop(.refused, "refused, nothing was changed: \(why)", help: "`belay status` shows each member")
  }

  /// Loads the files of a saved plan again.
  init(again plan: Plan, _ arguments: Arguments, _ session: Session) async throws {
    let inventory = try await session.loadInventory(plan.origin.inventories)
    let cluster = try plan.cluster.map { try Self.cluster($0, stillIn: inventory?.value) }
    let loaded = session.library.loadRunbook(plan.origin.runbook, toRunOn: cluster)
    let runbook = try loaded.get(session)
    let named = try NamedInputs(arguments)
    try named.refuseAllButSecrets(of: runbook.runbook)
    try await self.init(
      runbook, cluster: cluster, inputs: plan.inputs,
      secrets: try named.secrets(of: runbook.runbook, session),
      sources: loaded.sources + (inventory?.sources ?? []), inventories: plan.origin.inventories,
      arguments: arguments, session: session)
    dependencies = try (plan.depends ?? []).map { try Self.cluster($0, stillIn: inventory?.value) }
    planner.approval = PlanApproval.again(plan.approval, by: cluster?.approvals)
    planner.overrides = plan.overrides ?? []
  }

  private init(
    _ loaded: LoadedRunbook, cluster: Cluster?, inputs: [String: InputValue], secrets: Secrets,
    sources: [SourceFile],
    inventories: [String], arguments: Arguments, session: Session
  ) async throws {
    var digests: [String: String] = [:]
    for source in sources { digests[source.path] = sha256(Array(source.text.utf8)).hex }
    planner = Planner(
      runbook: loaded.runbook, cluster: cluster, system: loaded.system, inputs: inputs,
      origin: Plan.Origin(runbook: loaded.runbook.location.file, inventories: inventories), sources: digests)
    self.sources = sources
    self.cluster = cluster
    let endpoints = try await SSHEndpoint.all(cluster?.nodes ?? [], arguments)
    let wire = ControllerTransport(nodes: try session.transport(to: endpoints, arguments))
    self.secrets = secrets
    (self.arguments, self.session) = (arguments, session)
    transport = secrets.values.isEmpty ? wire : MaskingTransport(wire, mask: secrets.mask)
    hostKeys = recordedHostKeys(for: endpoints)
    observer = try loaded.system.flatMap { [transport] in try cluster?.observer(of: $0, through: transport) }
  }

  /// Observes the cluster and plans. Refuses if no node is reachable.
  func plan() async throws -> Plan {
    // Runs in parallel with the planning, which does not need the result.
    async let mixedUp =
      planner.runbook.acts ? await MixedUpNode.find(among: cluster?.nodes ?? [], through: transport) : []
    var plan = try await Survey(
      transport: transport, observer: observer, secrets: secrets.values, atOnce: arguments.forks()
    )
    .plan(with: planner, hostKeys: hostKeys)
    for index in plan.nodes.indices { plan.nodes[index].ssh.dropDirectories() }
    try plan.before?.refuseIfUnreachable()
    try secrets.refuseCollisions(with: plan)
    if planner.runbook.acts {
      plan.noteWaitingRuns(in: RunStore())
      plan.warnings += TeamStore.queuedRuns(on: cluster?.name).map { "in the queue for this cluster: \($0)" }
      if let danger = TeamStore.danger(on: cluster) { plan.warnings.insert(danger, at: 0) }
    }
    for mixed in await mixedUp { plan.refuse(mixed.text) }
    return plan
  }

  private static func runbook(_ request: Request, cluster: Cluster?, _ session: Session) throws
    -> LoadResult<LoadedRunbook>
  {
    switch request {
    case .runbook(let name): return session.library.loadRunbook(name, toRunOn: cluster)
    case .verb(let verb):
      if let cluster, let loaded = session.library.loadRunbook(giving: verb, for: cluster) { return loaded }
      guard let cluster else {
        throw Stop(
          .usage, "`belay \(verb)` needs an inventory",
          help: "name one with -i FILE, or try `belay lab up` and use the inventory it writes")
      }
      throw Stop(
        .usage, "\(cluster.system.value) has no runbook for \(verb)", help: "`belay runbooks` lists them")
    }
  }

  /// The cluster given by name, or the cluster of the named nodes, or the only one.
  private static func cluster(
    for request: Request, _ named: NamedInputs, _ arguments: Arguments, _ inventory: Inventory?
  ) throws -> Cluster? {
    guard let inventory else { return nil }
    if let limit = arguments.value(.limit) { return try inventory.cluster(limit) }
    let words = Set(named.words)
    let holding = inventory.clusters.filter { cluster in
      words.contains(cluster.name.rawValue) || cluster.nodes.contains { words.contains($0.name.rawValue) }
    }
    let candidates = holding.isEmpty ? inventory.clusters.filter { $0.fits(request) } : holding
    if candidates.count > 1 {
      throw Stop(
        .usage,
        "this command fits more than one cluster: \(candidates.map(\.name).commaList)",
        help: "name one with --limit CLUSTER")
    }
    return candidates.first
  }

  private static func cluster(_ name: ClusterName, stillIn inventory: Inventory?) throws -> Cluster {
    if let cluster = inventory?.clusters.first(where: { $0.name == name }) { return cluster }
    throw Stop(.changed, "cluster \(name) is no longer in the inventory")
  }
}

extension SSHSettings {
  /// `~` differs between colleagues, which must not make a plan stale. The digest of the inventory covers the paths.
  fileprivate mutating func dropDirectories() {
    identityFiles = identityFiles?.map(Path.name)
    knownHostsFiles = knownHostsFiles?.map(Path.name)
    configFile = configFile.map(Path.name)
  }
}

extension Cluster {
  fileprivate func fits(_ request: Workspace.Request) -> Bool {
    if case .runbook(let name) = request { return name.contains("\(system.value)/") }
    return true
  }
}

extension Runbook {
  /// Whether the runbook may change anything. Read-only runbooks need no lock.
  var acts: Bool { steps.contains(where: \.containsAnAct) }

  /// Whether any step or input concerns nodes. A runbook that runs only on the controller needs no inventory.
  var needsCluster: Bool {
    steps.contains(where: \.needsCluster) || inputs.contains { $0.type.isPositional }
  }
}

extension Step {
  var needsCluster: Bool {
    switch kind {
    case .loop: true
    case .call(let call): call.runbook.steps.contains(where: \.needsCluster)
    case .run, .builtIn, .query:
      effect != nil || each != nil || (at != nil && at?.value != .controller)
    }
  }
}
