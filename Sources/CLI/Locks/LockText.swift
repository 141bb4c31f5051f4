import Execution
import Model
import Platform
import Report

extension LockObservation.Holding {
  /// For example `by ops on laptop, process 4711, since 2026-…`.
  var holderText: String {
    guard !note.by.isEmpty else { return "operator unknown: no reachable member has the holder's record" }
    let process = note.processID.map { ", process \($0)" } ?? ""
    return "by \(note.by) on \(note.host)\(process), since \(note.since)"
  }

  /// Seconds since the last heartbeat; nil if no member knows the lock holder.
  var heartbeatAgeSeconds: Int? {
    note.by.isEmpty ? nil : max(0, ClusterLock.leaseSeconds - leaseSeconds)
  }

  /// Whether the lock holder was a process of this machine that no longer exists.
  var isGone: Bool {
    note.host == Host.name && note.processID.map { !Host.isRunning($0) } ?? false
  }

  var details: [String] { [holderText, heartbeatText] }

  private var heartbeatText: String {
    let place = "token \(token) on \(nodes.commaList)"
    guard let heartbeatAgeSeconds else { return place }
    let heartbeat = "last heartbeat \(heartbeatAgeSeconds) s ago"
    if isGone { return "\(place); \(heartbeat): its process no longer runs. It still holds the lock" }
    return "\(place); \(heartbeat)" + (isFresh ? "" : ": this run may be dead. It still holds the lock")
  }
}

extension LockNote {
  /// The text about an earlier `belay unlock`; nil if the lock holder released the lock itself.
  var unlocking: String? {
    because.map { "\(by) on \(host) unlocked the cluster at \(since). Run \(run) had held it. Reason: \($0)" }
  }
}

extension LockObservation {
  var state: String { answered < majority ? "unknown" : holding == nil ? "free" : "held" }

  func text(_ cluster: ClusterName) -> String {
    var lines: [String]
    if answered < majority {
      lines = ["\(cluster): lock unknown: only \(answered) of \(members.count) members answered"]
    } else if let holding {
      lines = ["\(cluster): held by run \(holding.run)"] + holding.details.map { "  \($0)" }
    } else {
      lines = ["\(cluster): free" + (token == 0 ? ", and was never held" : "; its last token was \(token)")]
      if let lastNote, token > 0 {
        lines.append(
          "  "
            + (lastNote.unlocking ?? "last held by run \(lastNote.run), \(lastNote.by) on \(lastNote.host)"))
      }
    }
    lines += failureTexts.map { "  no answer: \($0)" }
    return lines.map(visible).joined(separator: "\n")
  }

  func json(_ cluster: ClusterName) -> String {
    let holding = state == "held" ? holding : nil
    let nodes = records.sorted { $0.key < $1.key }.map { node, record in
      let lease = record.run == nil ? nil : record.leaseSeconds
      return (
        node.rawValue, Value(fields: ["token": record.token, "run": record.run, "lease_seconds": lease])
      )
    }
    return jsonLine([
      "format": 1, "cluster": cluster, "state": state, "token": token, "run": holding?.run,
      "by": holding?.note.by, "host": holding?.note.host, "pid": holding?.note.processID,
      "since": holding?.note.since, "lease_seconds": holding?.leaseSeconds,
      "nodes": Value.object(.init(nodes)), "silent": failureTexts,
    ])
  }
}

extension Stop {
  /// Why the lock is not available, and what to do about it.
  init(_ refusal: LockRefusal, cluster: ClusterName) {
    switch refusal {
    case .tooFew(let view) where !view.barred.isEmpty:
      self.init(
        .refused, "this login may not write the lock files on the nodes; nothing was changed",
        details: view.failureTexts
      )
    case .barred(let obstacles):
      self.init(
        .refused, "a node would refuse the acts of this run; nothing was changed", details: obstacles,
        help:
          "if a node has a higher token, run `belay unlock \(cluster)`: it gives all nodes a new, higher token"
      )
    case .tooFew(let view) where view.members.isEmpty:
      self.init(
        .refused, "\(cluster) has no member that could hold its lock; nothing was changed",
        help: "do not name a node as lost that is to go on")
    case .tooFew(let view):
      self.init(
        view.answered == 0 ? .unreachable : .refused,
        view.answered == 0
          ? "belay reaches none of the nodes that hold the lock of \(cluster); nothing was changed"
          : "\(view.answered) of \(view.members.count) members of \(cluster) answered, and its lock needs \(view.majority); nothing was changed",
        details: view.failureTexts,
        help: view.helps.min { $0.key < $1.key }?.value
          ?? "start more members, or remove lost members from the inventory")
    case .held(let holding):
      self.init(
        .busy, "cluster \(cluster) is held by run \(holding.run)", details: holding.details,
        help: holding.isFresh && !holding.isGone
          ? "wait for it to end; `belay locks` shows the lock" : Self.takeover(of: holding, cluster))
    case .occupied(let runs):
      self.init(
        .busy, "another cluster on the same machines is being changed; nothing was changed",
        details: runs.sorted(), help: "wait until that run has ended")
    case .alive(let holding):
      self.init(
        .busy, "run \(holding.run) may still be running", details: holding.details,
        help: "stop it there, or wait until its last heartbeat is \(ClusterLock.leaseSeconds) s old")
    case .lostRace(let holding):
      self.init(
        .busy,
        (holding.map { "run \($0.run)" } ?? "another run") + " locked \(cluster) first",
        details: holding?.details ?? [], help: "`belay locks` shows the lock holder")
    case .exhausted:
      self.init(
        .busy, "a member of \(cluster) has an invalid lock token: the number is too large",
        help: "look at the file `record` in its directory `locks/\(cluster)`, beside belay's receipts")
    }
  }

  private static func takeover(of holding: LockObservation.Holding, _ cluster: ClusterName) -> String {
    // A run locks the cluster before it makes its plan, and begins its journal with that plan.
    if holding.isGone, (try? RunStore().find("\(holding.run)")) == nil {
      return
        "belay finds no journal of it here. If it died while it made its plan, it has changed nothing: belay unlock \(cluster) --because \"why\""
    }
    return
      "continue it on \(holding.note.host.isEmpty ? "its machine" : holding.note.host): belay resume \(holding.run)"
      + "; if that is impossible: belay unlock \(cluster) --because \"why\""
  }
}
