import Model
import YAML

/// Finds and keeps the shell files that a system names in `include`.
final class IncludedScripts {
  private let directories: [String]
  private(set) var files: [SourceFile] = []

  init(of system: SourceFile, library: [String]) {
    let home = parent(of: system.path)
    let own = home.isEmpty || home.hasSuffix(".") ? join(home, "..") : parent(of: home)
    directories = [own] + library.filter { $0 != own }
  }

  /// Nil if the file has a problem, or was included before.
  func read(_ name: Located<String>, _ problems: Problems) -> ScalarText? {
    do throws(FileProblem) {
      let path = try find(name.value)
      guard !files.contains(where: { $0.path == path }) else { return nil }
      let file = try readTextFile(path)
      guard !file.text.utf8.contains(where: { $0 < 0x20 && !"\t\n".utf8.contains($0) }) else {
        throw FileProblem(
          "control-character", "\(path) has a control character",
          help: "remove it, and save the file with Unix line ends")
      }
      files.append(file)
      return ScalarText(
        file.text, at: SourceLocation(file: path, line: 1, column: 1), layout: .block(firstLine: 1, indent: 0)
      )
    } catch {
      problems.report(error.diagnostic(at: error.location ?? name.location))
      return nil
    }
  }

  private func find(_ name: String) throws(FileProblem) -> String {
    guard staysInside(name), name.hasSuffix(".sh") else {
      throw FileProblem(
        "bad-path", "\(quoted(name)) is not a shell file inside the directory of the runbooks",
        help: "write a name such as common/redis.sh")
    }
    guard let path = directories.map({ join($0, name) }).first(where: isFile) else {
      throw FileProblem(
        "no-such-file", "there is no file \(quoted(name)) in \(directories.joined(separator: " or "))",
        help: "correct the name, or copy the file there")
    }
    return path
  }
}
