import Glibc
import Platform

/// A lab's control groups: one directory per hierarchy, with one group per node inside. With them, `down` finds every
/// process of a node, even one that detached itself.
struct ControlGroups: Sendable {
  /// Such as `/sys/fs/cgroup/belay-3fa9c1`. There are two if this machine uses versions 1 and 2 together.
  let roots: [String]

  /// The mount points of the hierarchies that systemd needs in a node: version 2, and systemd's own version 1 hierarchy
  /// if there is one.
  static func mountPoints() throws -> [String] {
    let mounts = try readText("/proc/self/mountinfo", limit: 4 << 20)
    var points: [String] = []
    var hasVersion2 = false
    for line in mounts.split(separator: "\n") {
      // "36 35 98:0 /root /mount/point options - type source super-options"
      let fields = line.split(separator: " ")
      guard let dash = fields.firstIndex(of: "-"), dash + 3 < fields.count, dash > 4 else { continue }
      let type = fields[dash + 1]
      let isVersion2 = type == "cgroup2"
      guard isVersion2 || type == "cgroup" && fields[dash + 3].split(separator: ",").contains("name=systemd")
      else { continue }
      hasVersion2 = hasVersion2 || isVersion2
      if !points.contains(String(fields[4])) { points.append(String(fields[4])) }
    }
    return hasVersion2 ? points : []
  }

  func make(for nodes: [String]) throws {
    for root in roots {
      for group in [root] + nodes.map({ Path.join(root, $0) }) { try Self.makeGroup(group) }
    }
  }

  /// Why no group can be created there; nil if it works. Only a try tells, because containers often mount it read-only.
  static func obstacle(at mountPoint: String) -> String? {
    let probe = Path.join(mountPoint, "belay-probe-\(Host.processID)")
    do {
      try makeGroup(probe)
      try removeEmptyDirectory(probe)
      return nil
    } catch { return "\(error)" }
  }

  /// Not `makeDirectory`, because a control group cannot be synced.
  private static func makeGroup(_ path: String) throws(SystemError) {
    guard unsafe mkdir(path, 0o755) == 0 || errno == EEXIST else {
      throw SystemError("make the control group", path, code: errno)
    }
  }

  /// The directories that a node's first process must join.
  func joined(by node: String) -> [String] { roots.map { Path.join($0, node) } }

  /// Every process in a node's groups, including systemd's subgroups.
  func processes(of node: String) -> Set<Int32> {
    let lists = joined(by: node).flatMap(tree).compactMap {
      try? readText("\($0)/cgroup.procs", limit: 1 << 20)
    }
    return Set(lists.joined().split(separator: "\n").compactMap { Int32(String($0)) })
  }

  /// A group and all groups below it, the innermost first. A group may disappear during the search.
  private func tree(_ group: String) -> [String] {
    guard fileKind(group, followingLinks: false) == .directory else { return [] }
    return ((try? listDirectory(group)) ?? []).flatMap { tree(Path.join(group, $0)) } + [group]
  }

  /// Kills all processes in the nodes' groups, and removes the groups. A node that was just started may join its group
  /// after the others have ended. Then the group cannot be removed, and its processes are looked for again.
  func destroy(_ nodes: [String]) async throws {
    let ended = try await poll(atMost: .seconds(20), every: .milliseconds(20)) {
      let rest = nodes.reduce(into: Set<Int32>()) { $0.formUnion(processes(of: $1)) }
      // 0 stands for a process outside belay's process namespace, and kill(0) would end belay itself.
      for pid in rest where pid > 0 { kill(pid, SIGKILL) }
      return rest.isEmpty && roots.flatMap(tree).allSatisfy { (try? removeEmptyDirectory($0)) != nil }
    }
    guard ended else {
      throw LabError(
        "some processes of the lab do not end", help: "see them in \(roots.joined(separator: ", "))")
    }
  }
}
