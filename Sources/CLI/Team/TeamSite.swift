import Execution
import HTTP
import Journal
import Model
import Planning
import Platform
import Postgres
import Report
import Signing

/// The pages of `belay serve`: `?run=ID`, `?plan=ID`, and the list, with `?cluster=NAME` and `?before=ID`.
actor TeamSite {
  private let store = RunStore()
  /// By the id of a plan. Each check of a signature starts a program, so belay checks again only if there is a new one.
  private var approvals: [String: (signatures: [String]?, task: TeamHTML.Task?)] = [:]

  private struct Page {
    var html: String
    var isLive = false
    var task: TeamHTML.Task?
  }

  private static let pageSize = 50

  func page(_ query: [String: String]) async -> HTTPResponse {
    var (status, page) = (UInt32(404), Page(html: TeamHTML.page(saying: "There is no such run or plan.")))
    do {
      if let found = try await find(query) { (status, page) = (200, found) }
    } catch {
      (status, page.html) = (500, TeamHTML.page(saying: Stop(error).message))
    }
    let isLive = page.isLive && query["still"] == nil
    let still =
      "?" + (query.sorted { $0.key < $1.key }.map { "\($0)=\($1)" } + ["still"]).joined(separator: "&")
    let links = (query.isEmpty ? [] : [("", "All runs")]) + (isLive ? [(still, "Stop reloading")] : [])
    return HTTPResponse(
      status, TeamHTML.framed(page.html, links: links, task: page.task),
      headers: isLive ? ["Refresh": "5"] : [:])
  }

  private func find(_ query: [String: String]) async throws -> Page? {
    if let id = query["plan"] { return try await plan(id) }
    if let name = query["run"] { return try await run(name) }
    return await list(cluster: query["cluster"], before: query["before"])
  }

  private func run(_ name: String) async throws -> Page? {
    guard PlanDirectory.isFileName(name) else { return nil }
    if let entry = TeamStore.current?.queued(RunID(name)), !entry.hasBegun {
      var page = try await plan(entry.plan)
      page?.isLive = entry.state != .ended
      page?.task = TeamHTML.Task(
        name, "Run \(name), queued by \(entry.operatorName): \(entry.standing)",
        command: entry.state == .ended ? "belay queue" : "belay watch \(name)", link: "")
      return page
    }
    let path = store.path(of: RunID(name))
    guard fileKind(path) != nil else { return nil }
    let replay = try store.replay(path)
    var page = try await RunPage(replay, verifying: path)
    page.showProgress(of: replay, at: .now)
    return Page(html: RunHTML(page).text, isLive: !RunRow(replay).hasEnded)
  }

  private func plan(_ id: String) async throws -> Page? {
    guard PlanDirectory.isID(id), let file = try SavedPlan.find(id)?.read() else { return nil }
    return Page(html: PlanHTML(file.plan.page(digest: file.digest)).text, task: await missingApproval(of: id))
  }

  private func list(cluster: String?, before: String?) async -> Page? {
    guard [cluster, before].allSatisfy({ $0.map { PlanDirectory.isFileName($0) } ?? true }) else {
      return nil
    }
    let start = ContinuousClock.now
    var page = TeamHTML(at: .now)
    var search = RunSearch(limit: Self.pageSize + 1)
    search.before = before
    let runs = store.entries(RunFilter(cluster: cluster), search).map(\.row).reversed()
    (page.cluster, page.runs, page.hasOlder) = (
      cluster, Array(runs.prefix(Self.pageSize)), runs.count > Self.pageSize
    )
    if before == nil {
      page.tasks = await tasks(on: cluster)
      // An ended run with a journal is in the list of runs.
      let queued = ((try? TeamStore.current?.queue?.entries()) ?? []).filter { entry in
        (entry.state != .ended || !entry.hasBegun) && [nil, entry.cluster.rawValue].contains(cluster)
      }
      page.queue = RunsTable(queued: queued, width: nil)
    }
    if TeamStore.current?.hasFailed(since: start) == true {
      page.warning = "The store fails. This page shows only the files of this machine, which may be old."
    }
    return Page(html: page.text, isLive: before == nil)
  }

  private func tasks(on cluster: String?) async -> [TeamHTML.Task] {
    let filters = [
      RunFilter(cluster: cluster, hasPendingWork: true),
      RunFilter(cluster: cluster, state: "waits for an approval"),
    ]
    var tasks = filters.flatMap { store.latestEntries($0) }.compactMap { entry in
      store.replay(entry).map { replay in
        TeamHTML.Task(
          replay.start.plan.title, entry.row.state,
          command: replay.machine.hasPendingWork ? replay.pendingCommand : replay.summary().next ?? "",
          link: "?run=\(entry.row.run)")
      }
    }
    for id in store.journals.recentPlans() where id.hasPrefix(cluster.map { "\($0)/" } ?? "") {
      if let task = await missingApproval(of: id) { tasks.append(task) }
    }
    return tasks
  }

  private func missingApproval(of id: String) async -> TeamHTML.Task? {
    guard let saved = try? SavedPlan.find(id) else { return nil }
    let signatures = try? listDirectory(SignatureFolder(beside: saved.path).path)
    if let known = approvals[id], known.signatures == signatures { return known.task }
    var task: TeamHTML.Task?
    if let file = try? saved.read(), let approval = file.plan.approval {
      let missing = (try? await file.approvalState(at: saved.path).tally.missing) ?? approval.required
      if missing > 0 {
        task = TeamHTML.Task(
          file.plan.title,
          "the plan of \(approval.author ?? "an unknown author") needs \(counted(missing, "more approval"))",
          command: "belay approve \(id.dropLast(52))", link: "?plan=\(id)")
      }
    }
    approvals[id] = (signatures, task)
    return task
  }
}
