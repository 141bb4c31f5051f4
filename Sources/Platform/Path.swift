/// Works on paths as text, without reading the disk.
package enum Path {
  /// `name` inside `directory`. An absolute name is returned as it is.
  package static func join(_ directory: String, _ name: String) -> String {
    if name.hasPrefix("/") || directory.isEmpty { return name }
    return directory.hasSuffix("/") ? directory + name : directory + "/" + name
  }

  /// The last component, as `basename` prints it.
  package static func name(of path: String) -> String {
    let trimmed = trimmingSlashes(path)
    guard let slash = trimmed.lastIndex(of: "/") else { return String(trimmed) }
    return trimmed == "/" ? "/" : String(trimmed[trimmed.index(after: slash)...])
  }

  /// The directory that holds it, as `dirname` prints it.
  package static func parent(of path: String) -> String {
    let trimmed = trimmingSlashes(path)
    guard let slash = trimmed.lastIndex(of: "/") else { return "." }
    return slash == trimmed.startIndex ? "/" : String(trimmingSlashes(String(trimmed[..<slash])))
  }

  package static func isAbsolute(_ path: String) -> Bool { path.hasPrefix("/") }

  /// The absolute path, without `.` and `..`. Does not follow symbolic links.
  package static func normalized(_ path: String, from directory: String) -> String {
    var components: [Substring] = []
    for component in join(directory, path).split(separator: "/") {
      switch component {
      case ".": continue
      case "..": _ = components.popLast()
      default: components.append(component)
      }
    }
    return "/" + components.joined(separator: "/")
  }

  private static func trimmingSlashes(_ path: String) -> Substring {
    var trimmed = path[...]
    while trimmed.count > 1, trimmed.hasSuffix("/") { trimmed.removeLast() }
    return trimmed
  }
}
