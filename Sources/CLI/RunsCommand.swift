import Execution
import Journal
import Model
import Platform
import Report

extension Flag {
  static let ofCluster = Flag(name: "limit", short: "l", value: "CLUSTER", help: "only runs on this cluster")
  static let state = Flag(
    name: "state", value: "STATE", help: "only runs in this state, such as done, \"rolled back\" or waits")
  static let since = Flag(
    name: "since", value: "DATE", help: "only runs since this day, such as 2026-12-20 (UTC)")
  static let last = Flag(name: "last", value: "N", help: "only the newest N of them")
  static let prometheus = Flag(
    name: "prometheus", help: "as metrics, for the textfile collector of the node exporter")
}

extension Command {
  static let runs = Command(
    name: "runs", usage: "", summary: "list the runs recorded here, newest last",
    flags: [.pending, .ofCluster, .state, .since, .last, .json, .prometheus]
  ) { arguments, session in
    let store = RunStore()
    var search = RunSearch(limit: try arguments.count(.last, or: Int.max))
    // The name of a run begins with its date.
    search.since = arguments.value(.since)?.filter(\.isNumber) ?? ""
    guard search.since.count == 8 || !arguments.has(.since) else {
      throw UsageError("--since takes a day, such as 2026-12-20")
    }
    let filter = RunFilter(
      cluster: arguments.value(.ofCluster), state: arguments.value(.state),
      hasPendingWork: arguments.has(.pending))
    let found = store.entries(filter, search, session)
    let replays = found.lazy.compactMap { store.replay($0, session) }
    if arguments.has(.prometheus) {
      session.print(RunMetrics(found.map(\.row)).text)
    } else if arguments.has(.pending) {
      for replay in replays where replay.machine.hasPendingWork {
        session.print(arguments.has(.json) ? replay.pendingJSON : replay.pendingText)
      }
    } else if arguments.has(.json) {
      for replay in replays { session.print(replay.json()) }
    } else if !found.isEmpty {
      session.print(RunsTable(found.map(\.row), at: .now, width: session.tableWidth).text)
    } else if store.journals.list(RunSearch(limit: 1)).isEmpty {
      session.say("no run is recorded in \(store.place)")
    }
    return .done
  }
}
