package import Model
import NodeScripts
import YAML

/// `wipe: { path: /var/lib/etcd, service: etcd, archive: /var/backups }`
struct WipeAct: WrittenAct {
  static let key = "wipe"

  var path: ScalarText
  var service: ScalarText
  /// Nil if the data is not archived; the act is then irreversible.
  var archive: ScalarText?
  var because: String

  static func shape(_ files: RunbookFiles) -> Shape<Self> {
    .mapping("a mapping with \"path\", \"service\" and \"archive\"") { keys in
      let path = keys.required("path", .text)
      let service = keys.required("service", .text)
      let archive = keys.required(
        "archive", Shape<ScalarText>("a directory on the node, or none", read: Shape<ScalarText>.text.read))
      let because = keys.optional("because", .string)
      guard let path, let service, let archive else { return nil }
      let keeps = archive.text != "none"
      if keeps {
        keys.forbid("because", "belongs to \"archive: none\"")
      } else if !keys.has("because") {
        keys.problems.error(
          "missing-because", "\(keys.subject) keeps nothing and does not say why",
          at: keys.location(of: "archive"),
          help: "add \"because:\" with the reason, or \"archive:\" with a directory on the node")
      }
      return Self(path: path, service: service, archive: keeps ? archive : nil, because: because ?? "")
    }
  }

  var texts: [ScalarText] { [path, service, archive].compactMap(\.self) }
  var reasonForNoUndo: String? { archive == nil ? because : nil }

  func problems(wipeable: [String]?, _ text: (ScalarText) -> String) -> [Diagnostic] {
    let wiped = text(path)
    var found = pathProblems(wiped, at: path.location, toBe: "wiped")
    if let wipeable, found.isEmpty,
      !wipeable.contains(where: { wiped.contains("${") || isPath(wiped, within: $0) })
    {
      let allowed = wipeable.isEmpty ? "nothing" : wipeable.joined(separator: ", ")
      found.append(
        Diagnostic(
          .error, "wipe-not-allowed", "\(wiped) must not be wiped: its system allows \(allowed)",
          at: path.location,
          help: "add it to `wipe: { allow: […] }` of system.yaml if it only ever holds a member's data"))
    }
    found += unitProblems(text(service), at: service.location)
    guard let archive else { return found }
    // Comparing the texts works even with references: the same reference has the same value in both.
    if isPath(text(archive), within: wiped) {
      found.append(
        Diagnostic(
          .error, "wipe-archive", "the archive is inside the directory that is wiped", at: archive.location,
          help: "name a directory outside of \(wiped)"))
    }
    return found + pathProblems(text(archive), at: archive.location, toBe: "an archive's place")
  }

  func planned(on site: some PlanningSite) -> TaskKind {
    let (path, service) = (site.text(path), site.text(service))
    let (now, unit) = (site.now(.exactPath(path))?.path, site.now(.service(service)))
    switch now {
    case .link?: site.refuse("\(path) is or leads through a symbolic link, and is not wiped")
    case .file?, .other?: site.refuse("\(path) is not a directory")
    default: break
    }
    if let reason = unit?.failure { site.refuse("\(service) could not be checked: \(reason)") }
    // Earlier acts may still stop the service and remove the member. Then belay checks both right before wiping.
    if !site.followsAnAct {
      if unit?.service?.isKnown == false { site.refuse("systemd has no unit \(service)") }
      if let status = unit?.service, status.isKnown, !status.isInactive {
        site.refuse("\(service) is \(status.active), and its data is not wiped while it may be used")
      }
      if site.isMember { site.refuse("it is a member of the cluster, and a member's data is not wiped") }
    }
    return .wipe(
      PlannedWipe(
        path: path, service: service, archive: archive.map(site.text), previous: now, status: unit?.service))
  }
}

/// Empties a directory while its service is stopped. If an archive is wanted, it is on disk first.
package struct PlannedWipe: PlannedAct, Codable, Hashable {
  var path: String
  var service: String
  /// The directory for the archive.
  var archive: String?
  var previous: PathState?
  var status: ServiceStatus?

  package var probes: [Probe] { [.exactPath(path), .service(service)] }
  package var isRefusedOnMembers: Bool { true }

  package func prepare(in site: ActSite) throws -> PreparedCommand {
    PreparedCommand(display: display, command: try call("act", site))
  }

  /// If there is no complete archive, the act has deleted nothing. Files that were created after the run are kept: they
  /// move to `….made-since-RUN`.
  package func prepareUndo(in site: ActSite) throws -> PreparedCommand {
    let wasThere = if case .directory? = previous { site.ended?.wasDone == true } else { false }
    return PreparedCommand(
      display: undoDisplay,
      command: try call(site.ended == nil ? "undo" : "late", site, wasThere ? "must" : ""))
  }

  package var display: String { "empty \(path)" + (archive.map { ", with an archive in \($0)" } ?? "") }
  package var undoDisplay: String { "put the content of \(path) back" }

  package var before: StateBefore? {
    let texts = [previous?.text, status?.text(of: service)].compactMap(\.self)
    return StateBefore(text: texts.joined(separator: "; "), isNothingToDo: previous == .absent)
  }

  package func difference(to fresh: Self, in step: StepID) -> String? {
    self == fresh ? nil : "\(fresh.path) or \(fresh.service) of step \(step) has changed on its node"
  }

  private func call(_ verb: String, _ site: ActSite, _ detail: String = "") throws -> String {
    for path in [path, archive].compactMap(\.self) {
      if let problem = pathProblem(path) {
        throw MissingValue(description: "\(path) is not used: \(problem)")
      }
    }
    return NodeScript.wipe.command([verb, path, service, archive ?? "", "\(site.run)", site.task, detail])
  }
}
