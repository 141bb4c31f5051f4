import Model
import Platform
import Postgres
import Report

extension Flag {
  static let site = Flag(name: "site", value: "NAME", help: "take only the runs of this site")
  static let drain = Flag(name: "drain", help: "stop when no run is ready, instead of waiting for one")
}

extension Command {
  static let worker = Command(
    name: "worker", usage: "", summary: "do the runs in the queue of your team, one at a time",
    flags: [.inventory, .site, .drain]
  ) { arguments, session in
    let store = try TeamStore.required(for: "a worker").store
    var clusters = try await session.clusters(ofWorker: arguments)
    var loaded = ContinuousClock.now
    let worker = Worker(
      store: store, lease: try WorkerLease(store), inventories: session.inventoryPaths(arguments),
      session: session)
    let lock = try lockWorkerDirectory()
    defer { withExtendedLifetime(lock) {} }
    let isStopping = Shared(false)
    BackgroundOutput.begin()
    SignalWatch.handleForGood { signal, count in
      if count > 1 { exitNow(ExitCode.interrupted.rawValue) }
      isStopping.value = true
      worker.log("\(signal): the worker stops after its current run. A second signal stops it at once")
    }
    worker.log("waiting for runs on \(counted(clusters.count, "cluster"))")
    var trouble: String?
    while !isStopping.value {
      if ContinuousClock.now - loaded > .seconds(60) {
        do { clusters = try await session.clusters(ofWorker: arguments) } catch { _ = session.report(error) }
        loaded = .now
      }
      do {
        let didWork = try await worker.doNextRun(on: clusters)
        if trouble.take() != nil { worker.log("the store works again") }
        if didWork { continue }
        if arguments.has(.drain) { break }
      } catch  where !arguments.has(.drain) {
        if trouble != "\(error)" { worker.log("\(error); the worker keeps trying") }
        trouble = "\(error)"
      }
      try await Task.sleep(for: .milliseconds(Int.random(in: 500...1000)))
    }
    return .done
  }

  /// The store knows a worker by its directory.
  private static func lockWorkerDirectory() throws -> FileLock {
    do {
      return try FileLock(Path.join(RunStore.directory, "worker.lock"), holder: LockHolder(run: "worker"))
    } catch .held {
      throw Stop(
        .busy, "another worker uses \(RunStore.directory)", help: "give each worker its own BELAY_HOME")
    }
  }
}

extension Session {
  fileprivate func clusters(ofWorker arguments: Arguments) async throws -> [Cluster] {
    let all = try await clusters(arguments)
    guard let site = arguments.value(.site) else { return all }
    let chosen = all.filter { $0.queue.site == site }
    if !chosen.isEmpty { return chosen }
    throw Stop(
      .usage, "no cluster is at the site \"\(site)\"",
      help: didYouMean(site, among: all.compactMap(\.queue.site))
        ?? "write `queue: { site: \(site) }` into its clusters")
  }
}
