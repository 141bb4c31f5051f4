import Model
import Planning
import Report

extension Workspace {
  /// The guards that the operator overrides: those of `system.yaml`, `groups` and `answers`, never the quorum guard.
  static func overrides(of system: ClusterSystem?, _ arguments: Arguments) throws -> [GuardOverride] {
    let names = arguments.values(.override)
    let because = arguments.because
    guard !names.isEmpty else {
      if arguments.has(.because) { throw UsageError("--because needs --override GUARD") }
      return []
    }
    guard !because.isEmpty else {
      throw UsageError("--override needs --because \"…\": the journal keeps your reason")
    }
    var known = (system?.guards ?? []).map {
      (name: $0.name, isOverridable: $0.isOverridable, location: $0.location)
    }
    known += (system?.guardRunbooks ?? []).map { ($0.name, $0.isOverridable, $0.use.location) }
    let all = known.map(\.name)
    return try names.map { word in
      let listed = word.wholeMatch(of: /([^:]+):(.+)/)
      let name = listed.map { String($0.1) } ?? word
      guard let declared = known.first(where: { $0.name == name }) else {
        if [MemberGroups.guardName, Membership.answersGuardName, Membership.listedGuardName].contains(name) {
          return GuardOverride(guardName: name, because: because)
        }
        let near = didYouMean(name, among: all)
        throw Stop(
          .usage,
          "no guard \"\(name)\" can be overridden: \(system?.name.rawValue ?? "nothing") declares "
            + (all.isEmpty ? "none" : all.commaList),
          help: near ?? "only guards of `system.yaml` can be overridden, never the quorum guard")
      }
      guard declared.isOverridable else {
        throw Stop(
          .refused, "the guard \"\(name)\" cannot be overridden (\(declared.location)); nothing was changed")
      }
      let accepted = listed?.2.split(separator: ",").map(String.init)
      return GuardOverride(guardName: name, because: because, accepted: accepted)
    }
  }
}
