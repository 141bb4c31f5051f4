import Journal
import Model
import Planning
import Platform
import Report
import Signing

extension Flag {
  static let save = Flag(
    name: "save",
    help: "save the plan in the store, under a name such as orders/7f3a, to approve and apply it later")
}

/// A saved plan: a file that the operator named, or a plan in the store.
struct SavedPlan {
  /// As the operator types it.
  let name: String
  let path: String
  /// Nil for a file that the operator named.
  private let id: String?

  private static let shortest = 4

  /// Nil if the text names neither a plan file nor a plan in the store.
  static func find(_ name: String) throws -> SavedPlan? {
    if PlanFile.isOne(name) { return SavedPlan(name: name, path: name, id: nil) }
    guard fileKind(name) == nil, PlanDirectory.isID(name, digits: shortest...64) else { return nil }
    let store = RunStore().journals
    let ids = store.plans(beginningWith: name)
    guard let id = ids.first else { return nil }
    guard ids.count == 1 else {
      throw Stop(.usage, "\"\(name)\" could be \(ids.commaList)", help: "type more of it")
    }
    return SavedPlan(name: name, path: store.file(ofPlan: id), id: id)
  }

  /// Like `find`, but a text that names nothing is an error, at the latest when belay reads the file.
  static func named(_ name: String) throws -> SavedPlan {
    if let saved = try find(name) { return saved }
    if fileKind(name) == nil, PlanDirectory.isID(name, digits: shortest...64) {
      throw Stop(
        .invalid, "there is no file and no saved plan \(name)",
        help: "`belay plan … --save` saves one for your team")
    }
    return SavedPlan(name: name, path: name, id: nil)
  }

  /// Saves the plan in the store, under the shortest name that is free.
  static func save(_ file: PlanFile, approvals: [PlanSignature] = []) throws -> SavedPlan {
    let store = RunStore().journals
    let path = store.file(ofPlan: file.id)
    try makeDirectory(Path.parent(of: path))
    var file = file
    // An inventory may have the URL of a webhook, which is a secret.
    file.texts = file.texts.filter { !file.plan.origin.inventories.contains(where: $0.key.hasPrefix) }
    try file.write(to: path)
    for approval in approvals {
      _ = try SignatureFolder(beside: path).add(
        approval.signature, of: approval.person, fingerprint: approval.fingerprint)
    }
    try store.sharePlan(file.id)
    let digits = file.id.count - file.evidence.count + shortest
    let name = (digits...file.id.count).lazy.map { String(file.id.prefix($0)) }
      .first { store.plans(beginningWith: $0).count == 1 }
    return SavedPlan(name: name ?? file.id, path: path, id: file.id)
  }

  func read() throws -> PlanFile {
    let file = try PlanFile.read(path)
    if let id, file.id != id {
      throw Stop(
        .invalid, "the store has another plan under the name \(name)", help: "make and review a new plan")
    }
    return file
  }

  /// Gives new signatures to the team. Does nothing for a file that the operator named.
  func share() throws {
    if let id { try RunStore().journals.sharePlan(id) }
  }
}
