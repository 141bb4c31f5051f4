import Platform

/// What nodes must not see of this machine: home directories, temporary files, the checkout from which the lab was
/// started, and the files of belay and etcd, since this machine may be a node itself. Programs that were installed by
/// hand are hidden too: a real `docker` would answer in place of a stand-in.
enum HiddenPaths {
  private static let always = [
    "/root", "/home", "/tmp", "/var/tmp", "/var/lib/etcd", "/var/lib/belay", "/etc/systemd/system",
    "/usr/local/bin", "/usr/local/sbin",
  ]
  /// A node needs these, even if they are part of a checkout.
  private static let needed = [
    "/bin", "/sbin", "/lib", "/lib64", "/usr/bin", "/usr/sbin", "/usr/lib", "/usr/share", "/etc",
    "/var/lib",
    "/var/log", "/dev", "/proc", "/sys", "/run",
  ]

  /// No path in the result lies inside another one.
  static func choose(labDirectory: String) -> [String] {
    var paths = always
    if let home = Host.homeDirectory { paths.append(home) }
    if let current = try? currentDirectory() { paths.append(workTree(of: current)) }
    paths.append(labDirectory)
    var chosen: [String] = []
    // The script takes one path per line, so a path must not contain a line break.
    let candidates = Set(paths.map { Path.normalized($0, from: "/") }).filter {
      !$0.contains("\n") && !holdsNeeded($0)
    }
    for path in candidates.sorted() where !chosen.contains(where: { path.hasPrefix("\($0)/") }) {
      chosen.append(path)
    }
    return chosen
  }

  private static func holdsNeeded(_ path: String) -> Bool {
    path == "/" || needed.contains { $0 == path || $0.hasPrefix("\(path)/") }
  }

  /// The git checkout that contains the directory, or the directory itself.
  private static func workTree(of directory: String) -> String {
    var path = directory
    while path != "/" {
      if fileKind(Path.join(path, ".git")) != nil { return path }
      path = Path.parent(of: path)
    }
    return directory
  }
}
