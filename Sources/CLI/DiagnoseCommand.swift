import Execution
import Loading
import Model
import Planning
import Report

extension Command {
  static let diagnose = Command(
    name: "diagnose", usage: "RUNBOOK|CLUSTER",
    summary: "find problems of a cluster and the commands that fix them; changes nothing",
    flags: planning
  ) { arguments, session in
    var arguments = arguments
    guard !arguments.positionals.isEmpty else {
      let cluster = try await session.clusters(arguments).first.map { ": belay diagnose \($0.name)" }
      throw UsageError("belay diagnose needs a cluster or a runbook with findings\(cluster ?? "")")
    }
    let name = arguments.positionals.removeFirst()
    let inventory = try await session.loadInventory(session.inventoryPaths(arguments))?.value
    var runbooks = [name]
    if let cluster = inventory?.clusters.first(where: { $0.name.rawValue == name }) {
      if let limit = arguments.value(.limit), limit != name {
        throw UsageError("\(name) is a cluster, and --limit names another one: \(limit)")
      }
      arguments.set(.limit, to: name)
      runbooks = session.diagnoses(of: cluster.system.value)
      guard !runbooks.isEmpty else {
        throw Stop(
          .usage, "there is no runbook with findings for clusters of \(cluster.system.value)",
          help: "`belay runbooks` lists them")
      }
    }
    var (isSerious, isComplete) = (false, true)
    for runbook in runbooks {
      let report = try await diagnosis(runbook, arguments, session)
      session.print(arguments.has(.json) ? report.json : report.text(paint: session.outputPaint))
      isSerious = isSerious || report.findings.contains { $0.severity != .info }
      isComplete = isComplete && report.unchecked.isEmpty
    }
    return isSerious ? .refused : isComplete ? .done : .unreachable
  }

  private static func diagnosis(_ runbook: String, _ arguments: Arguments, _ session: Session) async throws
    -> Diagnosis.Report
  {
    let workspace = try await Workspace(.runbook(runbook), arguments, session)
    guard workspace.planner.runbook.isDiagnosis else {
      throw Stop(
        .usage, "\(workspace.planner.runbook.name) has no findings, so there is nothing to diagnose with it",
        help: "`belay run` runs it")
    }
    return try await workspace.closingAfter {
      let observation = await workspace.observer?.observeSettled(within: .seconds(3))
      try observation?.refuseIfUnreachable()
      let diagnosis = Diagnosis(
        planner: workspace.planner, transport: workspace.transport, observer: workspace.observer,
        secrets: workspace.secrets.values, atOnce: try arguments.forks())
      let runs = workspace.cluster.map(unfinishedRuns) ?? []
      let dangers = await workspace.observer?.lostNodesThatRun(after: runs, in: observation) ?? []
      return try await diagnosis.report(on: observation, dangers: dangers)
    }
  }
}

extension Session {
  func diagnoses(of system: SystemName) -> [String] {
    library.entries().map(\.name).filter { $0.system == system }
      .filter { library.loadRunbook($0.rawValue).value?.runbook.isDiagnosis ?? false }.map(\.rawValue)
  }
}

extension Runbook {
  /// Refuses to run a diagnosis as a normal runbook: it would stop at the first problem instead of listing all.
  func refuseDiagnosis() throws {
    if isDiagnosis { throw UsageError("\(name) looks for findings: type belay diagnose \(name)") }
  }
}
