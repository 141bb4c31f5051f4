import Acts
import Expressions
package import Model
package import Planning
package import Transport

/// Runs checks and judges their output, while planning and during a run.
package struct StepChecker: Sendable {
  package let transport: any CommandTransport
  package var observer: Observer?
  /// For standard input only, never for a command.
  package var secrets: [String: Secret] = [:]
  package var clock: any RunClock = SystemClock()
  /// Called after each attempt of a step that polls.
  var tried: @Sendable (Attempt) -> Void = { _ in }
  /// How long a step polls while the cluster has an outage; nil if that is no reason to stop.
  var outageLimit: (time: Duration, run: Expectation)?
  /// The guards of a start must work without a quorum: the start may bring it back.
  var needsMembers = true

  /// Only for the tasks of one step. An observation of another step may have begun before the steps that this one needs.
  var shared = SharedObservations()

  /// A task joins an observation that is under way. Otherwise a step on n nodes would ask each member n times at once.
  struct SharedObservations: Sendable {
    fileprivate let first = SharedAnswer<(Observation, ContinuousClock.Instant)>()
    fileprivate let settled = SharedAnswer<Observation>()
  }

  /// For the tasks of a new step.
  var forOneStep: StepChecker {
    var checker = self
    checker.shared = SharedObservations()
    return checker
  }

  package struct Attempt: Sendable {
    package var outcome: TaskOutcome
    package var output = TaskOutput()
    /// False if the step failed without an answer: a node was unreachable, or its output unreadable.
    package var isAnswered = true
    /// Whether the step's check ran, and its answer was no. A command that fails before its output is read gives none.
    var isDenied = false
    /// How much is left to do, from the step's `progress:`.
    package var left: Double?
    /// The values that `expect:` compared, if it is not true.
    var found: String?
    /// This attempt's observation of the cluster, and when it began; nil if it made none.
    package var observation: Observation?
    var observedAt: ContinuousClock.Instant?

    package var reason: String {
      switch outcome {
      case .done: ""
      case .failed(let reason), .refused(let reason), .unnecessary(let reason), .unknown(let reason): reason
      }
    }
  }

  /// Polls until the step has held often enough in a row, or times out.
  package func check(
    _ step: PlannedStep, _ task: PlannedTask, in scope: Scope, isStopping: () async -> Bool
  ) async -> Attempt {
    var deadline = AwakeDeadline(.seconds(step.poll?.withinSeconds ?? 0), clock: clock)
    // Each attempt has timeouts of its own. If one takes longer than this, belay was not running.
    let attemptMax = Duration.seconds(step.timeoutSeconds + 60)
    let wanted = step.poll?.steady ?? 1
    var inARow = 0
    var detector = step.poll?.progress.map { StallDetector(limit: .seconds($0.stalledSeconds)) }
    var outage = outageLimit.map { OutageWatch(limit: $0.time, run: $0.run, clock: clock) }
    var split: AwakeDeadline?
    while true {
      let start = deadline.now
      var attempt = await attempt(step, task, in: scope)
      if step.poll != nil { tried(attempt) }
      let absence = deadline.exclude(deadline.now - start, instead: attemptMax)
      detector?.exclude(absence)
      inARow = attempt.outcome == .done ? inARow + 1 : 0
      if inARow >= wanted { return attempt }
      // On a slow network, the time may end while the check holds. It may then finish its series.
      let isOver = deadline.isOver && inARow == 0
      let isStopped = await isStopping()
      if isOver || isStopped {
        if attempt.outcome == .done {
          attempt.outcome = .failed(
            reason:
              "it passed \(inARow) \(inARow == 1 ? "time" : "times") in a row; `steady:` needs \(wanted)")
        }
        return attempt
      }
      if let problem = outage?.lastingProblem(in: attempt.observation) {
        attempt.outcome = .failed(
          reason: "belay does not wait longer, because the cluster has a new problem: \(problem)")
        return attempt
      }
      if let stray = observer?.stray(in: attempt.observation, after: outageLimit?.run) {
        // Where members find each other by gossip, each one is alone for a moment.
        split = split ?? AwakeDeadline(.seconds(5), clock: clock)
        if split?.isOver == true {
          attempt.outcome = .failed(reason: Expectation.text(forStray: stray))
          return attempt
        }
      } else {
        split = nil
      }
      // A check that holds and is only repeated for `steady:` has nothing left to do.
      if let why = detector?.stall(left: attempt.left, at: deadline.now), attempt.outcome != .done {
        attempt.outcome = .failed(reason: "\(why); \(attempt.reason)")
        return attempt
      }
      // A slow network does not stretch the time for which `steady:` wants the check to hold.
      let spent = inARow > 0 ? deadline.now - start : .zero
      let sleep = await deadline.pause(max(.seconds(step.poll?.everySeconds ?? 1) - spent, .zero))
      detector?.exclude(sleep)
    }
  }

  package func attempt(_ step: PlannedStep, _ task: PlannedTask, in given: Scope) async -> Attempt {
    var scope = given.inside(step.locals)
    guard mustObserve(step, task, in: scope), let observer else { return await ask(step, task, in: scope) }
    let (seen, start) = await shared.first.value(isKept: false) { [clock] in
      let start = clock.now
      return (await observer.observe(), start)
    }
    scope.now = seen
    // Members disagree for a moment after each change, and this step has no second attempt.
    if step.poll == nil, scope.before?.membership != nil, reasonForNoAnswer(step, task, in: scope) != nil {
      scope.now = await shared.settled.value(isKept: false) { await observer.observeSettled() }
    }
    var attempt = await ask(step, task, in: scope)
    (attempt.observation, attempt.observedAt) = (scope.now, start)
    return attempt
  }

  private func ask(_ step: PlannedStep, _ task: PlannedTask, in scope: Scope) async -> Attempt {
    guard case .command(let command) = task.kind else { return judge(step, task, nil, in: scope) }
    guard let node = scope.node(at: task.place) else {
      let unknown = scope.now.flatMap { $0.membership == nil ? $0.reasonForNoMembership : nil }
      return Attempt(outcome: .failed(reason: unknown ?? "the cluster has no leader"), isAnswered: false)
    }
    do {
      let prepared = try command.prepare(scope.at(node, loop: task.loop), secrets)
      let result = try await transport.run(
        CommandRequest(
          node: node, command: prepared.command, stdin: prepared.stdin,
          timeout: .seconds(step.timeoutSeconds),
          rootFor: command.become))
      var attempt = judge(step, task, result, in: scope)
      if let error = result.ignoredError {
        attempt = Attempt(outcome: .done, output: TaskOutput(result))
        attempt.fail(for: "belay could not check this: \(error)")
      }
      if result.lacksProgram { attempt.isDenied = false }
      // A check changes nothing, so its unknown outcome is only a missing answer.
      if case .unknown(let reason) = attempt.outcome {
        attempt.outcome = .failed(reason: reason)
        attempt.isAnswered = false
      }
      return attempt
    } catch let failure as TransportFailure {
      // The plan may rely on a node that belay has reached before, so its loss is a failure.
      if step.unreachable != nil, scope.before?.wasReached(node) != true {
        return Attempt(outcome: .done, output: TaskOutput(stdout: "not needed: \(node) is unreachable"))
      }
      return Attempt(outcome: .failed(reason: "\(node): \(failure.message)"), isAnswered: false)
    } catch {
      return Attempt(outcome: .failed(reason: "\(error)"), isAnswered: false)
    }
  }

  /// Whether the step depends on the cluster's state at this moment.
  private func mustObserve(_ step: PlannedStep, _ task: PlannedTask, in scope: Scope) -> Bool {
    if case .leader = task.place { return true }
    if case .command(let command) = task.kind, command.dependsOnTheCluster { return true }
    let placed = scope.at(scope.node(at: task.place), loop: task.loop)
    return ([step.expect, step.otherwise, step.poll?.progress?.left].compactMap(\.self) + step.out.values)
      .contains { text in
        guard let query = try? Query.compile(text) else { return false }
        // Of a node, only `.member` changes. A needless observation takes long while machines are down.
        return query.variables.contains { ["cluster", "leader"].contains($0.name) }
          || placed.readsAMember(query)
      }
  }

  private func reasonForNoAnswer(_ step: PlannedStep, _ task: PlannedTask, in scope: Scope) -> String? {
    guard needsMembers, step.role != .act else { return nil }
    return scope.at(scope.node(at: task.place), loop: task.loop)
      .reasonForNoAnswer(to: [step.expect].compactMap(\.self) + step.out.values)
  }

  /// Reads a command's output with `parse:`, and evaluates `expect:`, `out:` and `progress:`.
  func judge(_ step: PlannedStep, _ task: PlannedTask, _ result: CommandResult?, in given: Scope) -> Attempt {
    let scope = given.inside(step.locals)
    var attempt = Attempt(outcome: .done)
    if let result {
      attempt.output = TaskOutput(result)
      if case .unknown(let reason) = result.exit {
        attempt.outcome = .unknown(reason: reason)
      } else if !result.exit.isSuccess {
        attempt.outcome = .failed(reason: result.failureText)
        // From 124 on, the status comes from the shell or from a timeout.
        if case .status(1..<124) = result.exit { attempt.isDenied = !step.readsOutput }
      }
      guard attempt.outcome == .done else { return attempt }
      // The missing part could hold what the check looks for.
      if step.readsOutput, let truncation = result.stdout.truncation {
        attempt.fail(for: "\(truncation), and belay does not judge incomplete output")
        return attempt
      }
    }
    do {
      let parsed = try result.map { try step.parse.parse($0.stdout.bytes) } ?? .null
      lazy var bindings = scope.at(scope.node(at: task.place), loop: task.loop).bindings
      if let left = step.poll?.progress?.left {
        attempt.left = try Query.compile(left).firstValue(parsed, bindings).numberValue
      }
      let expect = try step.expect.map(Query.compile)
      let holds = try expect?.holds(parsed, bindings) ?? true
      for (name, query) in step.out {
        // `out:` may rely on `expect:`. Its error must not hide why the step has failed.
        let value = Result { try Query.compile(query).firstValue(parsed, bindings) }
        attempt.output.out[name] = holds ? try value.get() : try? value.get()
      }
      if !secrets.isEmpty,
        let masked = attempt.output.out.entries.first(where: { $0.value.json().contains(Secret.shown) })
      {
        attempt.fail(for: "the output \(masked.key) holds a secret, so later steps would get only its mask")
      }
      if holds, let reason = reasonForNoAnswer(step, task, in: scope) { attempt.fail(for: reason) }
      if let expect, !holds {
        attempt.isDenied = true
        if let otherwise = try? step.otherwise.map(Query.compile),
          let sentence = try? otherwise.firstValue(parsed, bindings).stringValue
        {
          let namesThem = otherwise.variables.contains { ["cluster", "before"].contains($0.name) }
          let troubles = namesThem ? [] : troubles(behind: expect, scope)
          attempt.outcome = .failed(
            reason: sentence + (troubles.isEmpty ? "" : " (\(troubles.joined(separator: "; ")))"))
          return attempt
        }
        let findings = expect.findings(parsed, bindings)
        if !findings.isEmpty { attempt.found = findings }
        let first = "expected \(expect.line)\(findings.isEmpty ? "" : "; \(findings)")\(seen(parsed))"
        attempt.outcome = .failed(reason: ([first] + troubles(behind: expect, scope)).joined(separator: "; "))
      }
    } catch let error as QueryError {
      // Without agreed members, most queries meet a null. Their error would only hide that cause.
      let cause = disagreement(scope)
      let isItsResult = !cause.isEmpty && error.message.contains("null")
      attempt.fail(for: (isItsResult ? "belay could not check this" : error.message) + cause)
    } catch let error as OutputError {
      attempt.fail(for: error.message)
    } catch {
      attempt.fail(for: "\(error)")
    }
    return attempt
  }

  /// If the members do not agree, `$cluster` is unknown, and that is why the step failed.
  private func disagreement(_ scope: Scope) -> String {
    guard let now = scope.now, now.membership == nil else { return "" }
    return "; \(now.reasonForNoMembership)"
  }

  /// What is wrong with the cluster that a false `expect:` has read: who is not healthy, or why the members do not agree.
  private func troubles(behind expect: Query, _ scope: Scope) -> [String] {
    let readsNow = expect.variables.contains { $0.name == "cluster" }
    let readsBefore = expect.variables.contains { $0.name == "before" && $0.path == ["healthy"] }
    guard let seen = readsNow ? scope.now : readsBefore ? scope.before : nil else { return [] }
    guard let members = seen.membership?.members else { return [seen.reasonForNoMembership] }
    return members.filter { $0.health != .healthy }.map { "\($0.label) is \($0.health.rawValue)" }
  }

  private func seen(_ parsed: Value) -> String {
    let text = parsed == .null ? "" : parsed.json()
    if text.isEmpty { return "" }
    return ", and the output was \(text.prefix(200))\(text.count > 200 ? "…" : "")"
  }
}

extension PlannedStep {
  /// Whether the step uses the command's output, and not only its exit status.
  fileprivate var readsOutput: Bool {
    expect != nil || !out.isEmpty || poll?.progress != nil || parse != .text
  }
}

extension StepChecker.Attempt {
  /// For output that could not be read or judged.
  fileprivate mutating func fail(for reason: String) {
    outcome = .failed(reason: reason)
    isAnswered = false
  }
}
