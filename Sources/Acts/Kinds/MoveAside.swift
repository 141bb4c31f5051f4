package import Model
import NodeScripts
import YAML

/// `move-aside: { path: /var/lib/x, missing: ok }`, or only the path.
struct MoveAct: WrittenAct {
  static let key = "move-aside"

  var path: ScalarText
  var mayBeMissing: Bool

  static func shape(_ files: RunbookFiles) -> Shape<Self> {
    Shape("a path, or a mapping with \"path\"") { node, name, problems in
      if case .scalar = node.content {
        return Shape<ScalarText>.text.read(node, name, problems)
          .map { Self(path: $0, mayBeMissing: false) }
      }
      guard var keys = MappingReader(node, name, problems) else { return nil }
      let path = keys.required("path", .text)
      let missing = keys.optional("missing", Shape<String>.ok)
      keys.finish()
      return path.map { Self(path: $0, mayBeMissing: missing != nil) }
    }
  }

  var texts: [ScalarText] { [path] }

  func problems(wipeable: [String]?, _ text: (ScalarText) -> String) -> [Diagnostic] {
    pathProblems(text(path), at: path.location, toBe: "moved aside")
  }

  func planned(on site: some PlanningSite) -> TaskKind {
    let path = site.text(path)
    let now = site.now(.path(path))?.path
    if now == .link {
      site.refuse(
        "\(path) is a symbolic link, and is not moved. Name its target instead, or mount the target there")
    }
    if now == .absent, !mayBeMissing, !site.followsAnAct {
      site.refuse("\(path) does not exist; write `missing: ok` if it may be missing")
    }
    return .moveAside(PlannedMove(path: path, mayBeMissing: mayBeMissing, previous: now))
  }
}

func pathProblems(_ path: String, at place: SourceLocation, toBe purpose: String) -> [Diagnostic] {
  guard !path.contains("${"), let problem = pathProblem(path) else { return [] }
  let help = "write an absolute path such as /var/lib/etcd, without `..` or wildcards"
  return [
    Diagnostic(
      .error, "inexact-path", "\(quoted(path)) cannot be \(purpose): \(problem)", at: place, help: help)
  ]
}

/// Renames a file or directory within its directory. Neither the act nor its undo overwrites or deletes anything.
package struct PlannedMove: PlannedAct, Codable, Hashable {
  var path: String
  var mayBeMissing: Bool
  var previous: PathState?

  package var probes: [Probe] { [.path(path)] }

  package func prepare(in site: ActSite) throws -> PreparedCommand {
    PreparedCommand(display: display, command: try call("act", site, mayBeMissing ? "ok" : ""))
  }

  /// If something new exists at the path, the undo keeps it as `….made-during-RUN`.
  package func prepareUndo(in site: ActSite) throws -> PreparedCommand {
    let wasThere = site.ended?.wasDone == true && previous != .absent && previous != nil
    return PreparedCommand(display: undoDisplay, command: try call("undo", site, wasThere ? "missing" : ""))
  }

  package var display: String { "move \(path) aside" }
  package var undoDisplay: String { "move \(path) back" }
  package var before: StateBefore? {
    previous.map { StateBefore(text: $0.text, isNothingToDo: $0 == .absent && mayBeMissing) }
  }

  package func difference(to fresh: Self, in step: StepID) -> String? {
    previous == fresh.previous ? nil : "\(fresh.path) of step \(step) has changed on its node"
  }

  private func call(_ verb: String, _ site: ActSite, _ detail: String) throws -> String {
    if let problem = pathProblem(path) { throw MissingValue(description: "\(path) is not moved: \(problem)") }
    return NodeScript.move.command([
      verb, path, "\(path).set-aside-\(site.run)", "\(path).made-during-\(site.run)", detail,
    ])
  }
}
