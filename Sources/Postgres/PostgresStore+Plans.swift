package import Journal
internal import Platform

/// The files of a saved plan: `plan`, and one for each signature. A file in the store never changes.
extension PostgresStore {
  private static let planName = "plan"
  private static let planByteLimit = 256 << 20

  package func plans(beginningWith text: String) -> [String] {
    let shared = asking { try link.rows(Schema.plans, [text]).map { $0[0] } } ?? []
    return Set(shared.filter { PlanDirectory.isID($0) } + files.plans(beginningWith: text)).sorted()
  }

  package func recentPlans() -> [String] {
    (asking { try link.rows(Schema.recentPlans).map { $0[0] } } ?? []).filter { PlanDirectory.isID($0) }
  }

  package func file(ofPlan id: String) -> String {
    _ = asking { try copy(plan: id, to: files.plans) }
    return files.file(ofPlan: id)
  }

  func copy(plan id: String, to plans: PlanDirectory, mustBeEqual: Bool = false) throws {
    for row in try link.rows(Schema.planFiles, [id]) where PlanDirectory.isFileName(row[0]) {
      let file = row[0] == Self.planName ? plans.file(of: id) : Path.join(plans.signatures(of: id), row[0])
      if fileKind(file) != nil {
        guard mustBeEqual, try readFile(file, limit: Self.planByteLimit) != Array(row[1].utf8) else {
          continue
        }
        throw SystemError(
          "archive", file, code: 0, reason: "another file is there; move it away. The plan stays in the store"
        )
      }
      try makeDirectory(Path.parent(of: file))
      try createFile(file, with: Array(row[1].utf8))
    }
  }

  package func sharePlan(_ id: String) throws(JournalError) {
    if isOffline { return warn("with --offline, only this machine has the plan and its signatures") }
    let folder = files.plans.signatures(of: id)
    let signatures = ((try? listDirectory(folder)) ?? []).filter { PlanDirectory.isFileName($0) }
    do {
      for name in [Self.planName] + signatures {
        let file = name == Self.planName ? files.file(ofPlan: id) : Path.join(folder, name)
        let text = try readText(file, limit: Self.planByteLimit)
        let isKept = try !link.rows(Schema.addPlanFile, [id, name, text]).isEmpty
        // The same plan may be saved twice. A signature has one form only.
        guard isKept || name == Self.planName else {
          throw StoreProblem(state: "other", message: "it has another file \(name)")
        }
      }
    } catch {
      throw .store(
        reason: "the store does not take plan \(id): \(error)")
    }
  }
}
