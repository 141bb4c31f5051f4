package import Model
import NodeScripts
package import YAML

/// `service: { name: etcd, state: stopped, enabled: false }`
package struct ServiceAct: WrittenAct {
  package static let key = "service"

  package var name: ScalarText
  package var state: ServiceState?
  var enabled: Bool?

  package static func shape(_ files: RunbookFiles) -> Shape<Self> {
    .mapping("a mapping with \"name\" and \"state\" or \"enabled\"") { keys in
      let unit = keys.required("name", .text)
      let state = keys.optional("state", Shape<ServiceState>.choice)
      let enabled = keys.optional("enabled", .flag)
      keys.require(
        oneOf: ["state", "enabled"], "has neither \"state\" nor \"enabled\"",
        help:
          "add \"state:\" with started, stopped, restarted or reloaded, or \"enabled:\" with true or false")
      guard let unit, state != nil || enabled != nil else { return nil }
      return Self(name: unit, state: state, enabled: enabled)
    }
  }

  package var texts: [ScalarText] { [name] }

  package func problems(wipeable: [String]?, _ text: (ScalarText) -> String) -> [Diagnostic] {
    unitProblems(text(name), at: name.location)
  }

  package func planned(on site: some PlanningSite) -> TaskKind {
    let name = site.text(name)
    let now = site.now(.service(name))
    // For a deferred act, the node records the earlier state when the act runs.
    if let reason = now?.failure, !site.isDeferred { site.refuse("\(name) could not be checked: \(reason)") }
    if now?.service?.isKnown == false, !site.followsAnAct { site.refuse("systemd has no unit \(name)") }
    return .service(
      PlannedService(
        name: name, state: state, enabled: enabled, previous: now?.service,
        byThen: site.byThen(.service(name))?.service))
  }
}

extension PreparedCommand {
  /// Stops a unit, and keeps no record for an undo.
  package init(stopping unit: String) {
    self.init(display: "stop \(unit)", command: NodeScript.service.command(["stop", unit, "", "", "", ""]))
  }
}

package enum ServiceState: String, CaseIterable, Codable, Sendable {
  case started, stopped, restarted, reloaded
}

func isSameUnit(_ one: String, _ other: String) -> Bool {
  one == other || one == "\(other).service" || other == "\(one).service"
}

func unitProblems(_ name: String, at place: SourceLocation) -> [Diagnostic] {
  let isValid = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "@:._-\\".contains($0)) }
  if name.contains("${") || isValid && !name.isEmpty && !name.hasPrefix("-") { return [] }
  return [Diagnostic(.error, "service-name", "\(quoted(name)) is not a valid systemd unit name", at: place)]
}

/// The node saves the unit's state before the act. The undo restores only what the act sets: running, enabled, or both.
package struct PlannedService: PlannedAct, Codable, Hashable {
  var name: String
  var state: ServiceState?
  var enabled: Bool?
  /// Nil if belay has not inspected the service.
  var previous: ServiceStatus?
  /// The state that earlier acts of the plan leave; nil if none changes this service.
  var byThen: ServiceStatus?

  private var expected: ServiceStatus? { byThen ?? previous }

  private var after: ServiceStatus? {
    var status = expected
    if state == .started || state == .restarted { status?.active = "active" }
    if state == .stopped { status?.active = "inactive" }
    if let enabled { status?.enabled = enabled ? "enabled" : "disabled" }
    return status
  }

  package var probes: [Probe] { [.service(name)] }
  package var stateAfter: [Probe: ProbeResult] { after.map { [.service(name): .service($0)] } ?? [:] }

  package func prepare(in site: ActSite) -> PreparedCommand {
    PreparedCommand(display: display, command: call("act", site))
  }

  package func prepareUndo(in site: ActSite) throws -> PreparedCommand {
    guard site.ended?.areBackupsDeleted == true else {
      return PreparedCommand(display: undoDisplay, command: call("undo", site))
    }
    guard let expected else { throw MissingValue(description: reasonToNeedBackup ?? "") }
    let known = "ActiveState=\(expected.active)\nUnitFileState=\(expected.enabled)"
    return PreparedCommand(display: undoDisplay, command: call("undo", site, known: known))
  }

  package func starts(_ unit: String) -> Bool {
    isSameUnit(name, unit) && (state == .started || state == .restarted)
  }

  package func stops(_ unit: String) -> Bool { isSameUnit(name, unit) && state == .stopped }

  package var unitStoppedByUndo: String? {
    (state == .started || state == .restarted) && expected?.active != "active" ? name : nil
  }

  package var undoStartsAUnit: Bool { state != nil && !["inactive", "failed"].contains(expected?.active) }

  package func cleanUpCommand(in site: ActSite) -> String? { call("forget", site) }
  package var reasonToNeedBackup: String? {
    expected == nil ? "the earlier state of \(name) is unknown" : nil
  }

  package var display: String {
    let verbs: [ServiceState: String] = [
      .started: "start", .stopped: "stop", .restarted: "restart", .reloaded: "reload",
    ]
    let words = [enabled.map { $0 ? "enable" : "disable" }, state.flatMap { verbs[$0] }].compactMap(\.self)
    return "\(words.joined(separator: " and ")) \(name)"
  }

  package var undoDisplay: String { "put \(name) back into its earlier state" }

  package var before: StateBefore? {
    let isNothingToDo = after == expected && state != .restarted && state != .reloaded
    return expected.map {
      StateBefore(text: $0.text(of: name), isNothingToDo: isNothingToDo, isForecast: byThen != nil)
    }
  }

  package func difference(to fresh: Self, in step: StepID) -> String? {
    previous == fresh.previous
      ? nil : "the service \(fresh.name) of step \(step) has changed its state"
  }

  /// `known`: what the plan knows of the earlier state, for a node that has deleted its record.
  private func call(_ verb: String, _ site: ActSite, known: String = "") -> String {
    NodeScript.service.command([
      verb, name, state?.rawValue ?? "", enabled.map { "\($0)" } ?? "", "\(site.run)", site.task, known,
    ])
  }
}
