internal import Model
internal import Planning

/// Reads the result of a system's `view:` for one node, and collects its mistakes.
struct ViewReading {
  let value: Value
  private(set) var problems: [String] = []

  init(_ value: Value, _ voting: Voting) {
    self.value = value
    guard value != .null else { return }
    guard let keys = value.objectValue?.keys else {
      complain("the view is of type \(value.typeName), but must be a mapping")
      return
    }
    let needed = ObserveRules.neededViewKeys(voting).filter { !keys.contains($0) }
    var meant: Set<String> = []
    for key in keys where !ObserveRules.viewKeys.contains(key) {
      let near = suggestion(for: key, among: ObserveRules.viewKeys.filter { !keys.contains($0) })
      complain("the view has an unknown key \"\(key)\"" + (near.map { "; did you mean \"\($0)\"?" } ?? ""))
      if let near { meant.insert(near) }
    }
    for key in needed where !meant.contains(key) { complain("the view has no \"\(key)\"") }
  }

  /// Needed keys that are null: the node cannot answer, or the query looks in the wrong place.
  var nulls: [String] {
    ["cluster", "self", "term"].filter { value[$0] == .null }.map { "\"\($0)\" of the view is null" }
  }

  mutating func complain(_ problem: String) { problems.append(problem) }

  /// Nil if the view has no such key. A list that is only partly readable counts as no answer.
  mutating func takeGroups() -> MemberGroups? {
    guard value["groups"] != nil else { return nil }
    let wanted = "a list of {name, members, down, needs} with the ids of members, or null"
    return take("groups", wanted, MemberGroups.init(listed:)) ?? .unknown
  }

  /// Nil if the key is missing or null. A value of another type is recorded as a problem.
  mutating func take<T>(_ key: String, _ wanted: String, _ read: (Value) -> T?) -> T? {
    guard let found = value[key], found != .null else { return nil }
    if let result = read(found) { return result }
    complain("\"\(key)\" of the view must be \(wanted), found \(found.json().prefix(60))")
    return nil
  }
}
