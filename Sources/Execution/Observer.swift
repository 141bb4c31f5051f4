import Acts
internal import Expressions
package import Model
package import Planning
package import Transport

/// Asks the nodes for their views of the cluster. Nothing is cached: each observation asks again.
package struct Observer: Sendable {
  let system: ClusterSystem
  let cluster: Cluster
  private let nodes: [NodeName: Value.Object]
  private var transport: any CommandTransport
  private let questions: [(rule: ObserveRules.Question, template: ShellTemplate)]
  private let viewQuery: Query
  private let identify: Query
  let clock: any RunClock
  private var changes = MembershipChanges()
  private var doubted: Set<NodeName> = []
  /// Decides whether a rollback has restored the cluster.
  let comparison: RestorationJudge
  private(set) var liveness: LivenessProbe

  package init(
    system: ClusterSystem, cluster: Cluster, nodes: [NodeName: Value.Object], transport: any CommandTransport,
    clock: any RunClock = SystemClock()
  ) throws {
    self.clock = clock
    self.system = system
    self.cluster = cluster
    self.nodes = nodes
    self.transport = transport
    questions = system.observe.questions.map { ($0, ShellTemplate.parse($0.run.text).template) }
    viewQuery = try Query.compile(system.observe.view.text)
    identify = try Query.compile(system.observe.identify.text)
    comparison = try RestorationJudge(system.observe.compare)
    liveness = LivenessProbe(rules: system.observe, nodes: nodes, transport: transport)
  }

  /// For a run that adds or removes members itself: the inventory does not have these changes yet.
  package func expecting(_ changes: MembershipChanges) -> Observer {
    var observer = self
    observer.changes = changes
    return observer
  }

  func asking(through transport: any CommandTransport) -> Observer {
    var observer = self
    observer.transport = transport
    observer.liveness = LivenessProbe(rules: system.observe, nodes: nodes, transport: transport)
    return observer
  }

  /// For undos: a new node that has begun a cluster of its own must not keep belay from stopping it. If the others
  /// agree only without these nodes, their answers count as unknown.
  package func doubting(_ nodes: Set<NodeName>) -> Observer {
    var observer = self
    observer.doubted = nodes
    return observer
  }

  /// Asks the inventory's members, then any other members that they list: a node that just joined is still a spare in
  /// the inventory. If none of them lists members, or none serves, it asks all other nodes.
  package func observe() async -> Observation {
    let expected = cluster.nodes.filter { $0.state == .member }.map(\.name)
    // A node that this run has added is asked at once, to save a round trip. Its report counts only if it is listed.
    let first = await ask(expected + changes.joined.subtracting(changes.gone).subtracting(expected).sorted())
    let members = Set(expected)
    var reports = first.filter { members.contains($0.node) }
    let lists = reports.compactMap { $0.view?.members }
    let isLost = lists.isEmpty || !reports.contains { $0.state == .serves }
    let others =
      isLost ? Set(cluster.nodes.map(\.name)) : Set(lists.joined().compactMap(\.node) + unseen(in: reports))
    reports += first.filter { !members.contains($0.node) && others.contains($0.node) }
    reports += await ask(others.subtracting(first.map(\.node)).sorted())
    // An inventory that is so far out of date may name only the smaller part of a split cluster.
    if changes == MembershipChanges(), members.intersection(others).count * 2 <= members.count {
      let spares = cluster.nodes.map(\.name).filter { !members.contains($0) && !others.contains($0) }
      reports += await ask(spares).filter { $0.state == .serves && $0.view?.members?.count ?? 0 > 1 }
    }
    for index in reports.indices where !members.contains(reports[index].node) {
      reports[index].isSpare = true
    }
    var observation = agree(reports.sorted { $0.node < $1.node }, voting: system.voting)
    if observation.membership == nil, !doubted.isEmpty {
      var rest = observation.reports
      for index in rest.indices where doubted.contains(rest[index].node) && rest[index].view != nil {
        (rest[index].answer, rest[index].down) = (.noView("it contradicts the other members"), nil)
      }
      let agreed = agree(rest, voting: system.voting)
      if agreed.membership != nil { observation = agreed }
    }
    if system.observe.port != nil, !observation.unchecked.isEmpty {
      observation = agree(
        await liveness.settling(observation).sorted { $0.node < $1.node }, voting: system.voting)
    }
    observation.noteAbsent(of: expected, except: changes, listsDead: system.observe.listsDead)
    return observation
  }

  /// The spares that a member knows and does not reach. One may be an old leader that still takes writes.
  private func unseen(in reports: [NodeReport]) -> [NodeName] {
    let listed = Set(reports.flatMap { $0.view?.members ?? [] }.map(\.id.rawValue))
    let ids = reports.flatMap { $0.view?.own?["unseen"]?.arrayValue ?? [] }.compactMap(\.stringValue)
    return Set(ids).subtracting(listed).flatMap { nodes(fitting: ["id": .string($0)]) }
      .filter { $0.state == .spare && !changes.gone.contains($0.name) }.map(\.name)
  }

  /// Observes again while different revisions cannot be compared. A question may write to the log while belay still
  /// logs in to another member, and then their indexes differ.
  package func observeCompared() async -> Observation {
    var observation = await observe()
    for _ in 0..<3 where observation.membership?.mayHaveDiverged == true && !Task.isCancelled {
      observation = await observe()
    }
    return observation
  }

  /// Observes again while the members disagree or have no leader, as during an election: they learn of a membership
  /// change one after the other. A question to a healthy member may also fail for a moment.
  package func observeSettled(within limit: Duration = .seconds(8)) async -> Observation {
    // Asking a node that is off takes longer than an election, so the timeout starts after the first observation.
    var deadline: ContinuousClock.Instant?
    while true {
      let observation = await observeCompared()
      let isSettled =
        observation.membership.map {
          ($0.leader != nil || !system.voting.hasLeader) && $0.partlyChecked.isEmpty
        }
        ?? false
      let isOver = deadline.map { clock.now >= $0 } ?? false
      if isSettled || isOver || Task.isCancelled { return observation }
      deadline = deadline ?? clock.now + limit
      await clock.sleep(for: .milliseconds(400))
    }
  }

  func stray(in observation: Observation?, after run: Expectation?) -> NodeName? {
    observation.flatMap { run?.stray(in: $0, voting: system.voting) }
  }

  private func ask(_ nodes: [NodeName]) async -> [NodeReport] {
    await inParallel(nodes) { await ask($0) }.sorted { $0.node < $1.node }
  }

  func ask(_ node: NodeName) async -> NodeReport {
    do {
      let answers = try await inParallel(questions) { try await answer(to: $0.rule, $0.template, from: node) }
      var report = read(answers, of: node)
      if report.state == .unknown { report.down = await liveness.reasonToCallStopped(node) }
      return report
    } catch {
      let failure = error as? TransportFailure
      return NodeReport(
        node: node, answer: .unreachable(why: failure?.message ?? "\(error)", help: failure?.help))
    }
  }

  private func read(_ answers: [Answer], of node: NodeName) -> NodeReport {
    let optional = Set(questions.filter(\.rule.isOptional).map(\.rule.name))
    let sorted = answers.sorted { $0.question < $1.question }
    let needed = sorted.filter { !optional.contains($0.question) }.compactMap(\.problem)
    // An optional question may always fail, so its error must not hide the cause.
    let failures = needed + sorted.filter { optional.contains($0.question) }.compactMap(\.problem)
    let more =
      failures.count > 1 ? "; \(failures.count - 1) more of its \(questions.count) questions failed" : ""
    let failure = failures.first.map { $0 + more }
    var reason = "its answers make no view of the cluster"
    do {
      let input = Value.Object(answers.map { ($0.question, $0.value) })
      let value = try viewQuery.firstValue(.object(input), ["node": .object(nodes[node] ?? [:])])
      let down = value["down"]?.stringValue
      if let down, value["self"] == nil { return NodeReport(node: node, answer: .noView(down), down: down) }
      var reading = ViewReading(value, system.voting)
      var twins: [String] = []
      let found = reading.memberView(of: node) { member in
        let fitting = nodes(fitting: member)
        let members = fitting.filter { $0.state == .member }.map(\.name.rawValue)
        if members.count > 1 { twins = members }
        // A removed node may stay in the inventory as a spare, while another one has its number.
        return (fitting.first { $0.state == .member } ?? fitting.first)?.name
      }
      guard twins.isEmpty else {
        let names = twins.joined(separator: " and ")
        return NodeReport(
          node: node, answer: .noView("the inventory describes \(names) as the same member. Correct it"))
      }
      if var view = found {
        let problems = answers.filter(\.isUnreadable).compactMap(\.problem).sorted() + reading.problems
        if !problems.isEmpty { view.problems = problems }
        if view.isHealthy {
          view.doubt = needed.first
        } else {
          view.doubt =
            failure ?? (value["healthy"] == false ? nil : "its answers do not say whether it serves")
        }
        return NodeReport(node: node, answer: .view(view), down: view.isHealthy ? nil : down)
      }
      let problems = reading.problems.isEmpty ? reading.nulls : reading.problems
      if !problems.isEmpty { reason = problems.sorted().joined(separator: "; ") }
    } catch {
      reason += ": \(error.message)"
    }
    // If questions failed, report those failures: they are the cause.
    return NodeReport(node: node, answer: .noView(failure ?? reason))
  }

  private struct Answer {
    var question: String
    var value = Value.null
    var complaint: String?
    /// The command succeeded, but `parse` could not read its output.
    var isUnreadable = false

    /// On one line, because it becomes a part of other sentences.
    var problem: String? { complaint.map { "\(question): \($0.replacing("\n", with: " "))" } }
  }

  private func answer(
    to question: ObserveRules.Question, _ template: ShellTemplate, from node: NodeName
  ) async throws -> Answer {
    let command: String
    do {
      command = try self.command(template, for: node)
    } catch let error as ShellTemplate.RenderError {
      return Answer(question: question.name, complaint: error.message)
    } catch {
      return Answer(question: question.name, complaint: "\(error)")
    }
    let result = try await transport.run(
      CommandRequest(node: node, command: command, timeout: system.observe.timeout))
    if let complaint = result.problem ?? result.ignoredError {
      return Answer(question: question.name, complaint: complaint)
    }
    // A text or a list of lines may be empty to say "none". These formats would only lack each value.
    if [.keys, .prometheus].contains(question.parse), result.stdout.text.allSatisfy(\.isWhitespace) {
      return Answer(question: question.name, complaint: "it printed nothing")
    }
    do {
      return Answer(question: question.name, value: try question.parse.parse(result.stdout.bytes))
    } catch {
      return Answer(question: question.name, complaint: error.message, isUnreadable: true)
    }
  }

  private func command(_ template: ShellTemplate, for node: NodeName) throws -> String {
    var scope = Scope(nodes: nodes, inputs: [:], before: nil, now: nil)
    scope.here = node
    let others = cluster.nodes.filter {
      $0.state == .member && $0.name != node && !changes.gone.contains($0.name)
    }
    let addresses = others.compactMap { nodes[$0.name]?["address"]?.stringValue }
    scope.additions["others"] = .string(addresses.joined(separator: ","))
    return try preamble(system.beforeRun, values: scope, programs: system.dataPrograms)
      + template.render(programs: system.dataPrograms) { scope.text(at: $0.path) ?? "" }
  }

  /// The unit of the database on each node.
  package var units: [NodeName: String] {
    Dictionary(
      uniqueKeysWithValues: nodes.keys.compactMap { node in liveness.service(on: node).map { (node, $0) } })
  }

  /// The command for each question of `observe:`, by the question's name.
  package func commands(for node: NodeName) throws -> [String: String] {
    var commands: [String: String] = [:]
    for (rule, template) in questions { commands[rule.name] = try command(template, for: node) }
    return commands
  }

  private func nodes(fitting member: Value) -> [Node] {
    cluster.nodes.filter { node in
      let bindings: [String: Value] = ["member": member, "node": .object(nodes[node.name] ?? [:])]
      return (try? identify.isTrue(.null, bindings)) == true
    }
  }
}
