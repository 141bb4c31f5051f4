import Platform

package enum BuiltPrograms {
  /// The programs are beside the bundle that holds the tests. The path is absolute, because tests start programs in
  /// other directories, while the bundle may have been started by a relative path.
  package static let directory: String = {
    let root = Path.normalized("../../..", from: #filePath)
    guard let bundle = CommandLine.arguments.first(where: { $0.hasSuffix(".xctest") }) else {
      return Path.join(root, ".build/debug")
    }
    return Path.parent(of: Path.normalized(bundle, from: (try? currentDirectory()) ?? root))
  }()

  package static let belay = Path.join(directory, "belay")
}
