import Model

extension Plan {
  /// The changes since this plan was reviewed, one sentence each; `fresh` is the plan as made now.
  /// `edits`: the changed lines of each file, by path.
  package func differences(from fresh: Plan, edits: [String: [SourceEdit]] = [:]) -> [String] {
    changes(to: fresh, edits: edits).map(\.text)
  }

  package func changes(to fresh: Plan, edits: [String: [SourceEdit]] = [:]) -> [PlanDifference] {
    var found = difference(.runbook, "the runbook", \.runbook, to: fresh) { $0.rawValue }
    found += sourceChanges(to: fresh, edits)
    for name in Set(inputs.keys).union(fresh.inputs.keys).sorted() {
      found += difference(.input, "input \(name)", \.inputs[name], name: name, to: fresh) {
        $0?.text ?? "absent"
      }
    }
    found += nodeChanges(to: fresh)
    found += difference(.danger, "what will be lost", \.dangerPhrases, to: fresh) {
      $0.isEmpty ? "nothing" : $0.joined(separator: "; ")
    }
    if dangerPhrases == fresh.dangerPhrases {
      found += difference(.danger, "the data to discard", \.discardedData, to: fresh) {
        $0.isEmpty ? "nothing" : $0.joined(separator: "; ")
      }
    }
    if approval != fresh.approval {
      func written(_ approval: PlanApproval?) -> String {
        guard let approval else { return "no approval" }
        let author = approval.author.map { " besides \($0)" } ?? ""
        return "approval by \(approval.required) of \(approval.allowedSigners)\(author)"
      }
      found.append(
        PlanDifference(
          .approval, "it needed \(written(approval)), and now needs \(written(fresh.approval))"))
    }
    found += membershipChanges(to: fresh) + stepChanges(to: fresh)
    return found.isEmpty ? otherChanges(to: fresh) : found
  }

  /// `label was … and is …`, if the part differs.
  private func difference<Part: Equatable>(
    _ subject: PlanDifference.Subject, _ label: String, _ part: (Plan) -> Part, name: String = "",
    to fresh: Plan,
    write: (Part) -> String
  ) -> [PlanDifference] {
    let (old, new) = (part(self), part(fresh))
    return old == new
      ? [] : [PlanDifference(subject, name, "\(label) was \(write(old)) and is \(write(new))")]
  }

  private func sourceChanges(to fresh: Plan, _ edits: [String: [SourceEdit]]) -> [PlanDifference] {
    let linesPerFile = 12
    var found: [PlanDifference] = []
    for path in Set(sources.keys).union(fresh.sources.keys).sorted()
    where sources[path] != fresh.sources[path] {
      found.append(
        fresh.sources[path] == nil
          ? PlanDifference(.source, path, .removed, "\(path) is no longer read")
          : sources[path] == nil
            ? PlanDifference(.source, path, .added, "\(path) is read now")
            : PlanDifference(.source, path, .changed, "\(path) was edited"))
      let lines = (edits[path] ?? []).flatMap { $0.told(in: path) }
      found += lines.prefix(linesPerFile).map { PlanDifference(.source, path, $0) }
      if lines.count > linesPerFile {
        found.append(PlanDifference(.source, path, "\(path): and \(lines.count - linesPerFile) more lines"))
      }
    }
    return found
  }

  private func nodeChanges(to fresh: Plan) -> [PlanDifference] {
    var found: [PlanDifference] = []
    func add(_ node: PlannedNode, _ text: String, _ change: PlanDifference.Change = .changed) {
      found.append(PlanDifference(.node, node.name.rawValue, change, text))
    }
    func written(_ keys: [String]) -> String { keys.isEmpty ? "none" : keys.joined(separator: ", ") }
    let now = Dictionary(fresh.nodes.map { ($0.name, $0) }) { first, _ in first }
    for node in nodes {
      guard let now = now[node.name] else {
        add(node, "node \(node.name) is no longer in the inventory", .removed)
        continue
      }
      if now.hostKeys != node.hostKeys {
        add(
          node,
          "the recorded host key of \(node.name) has changed: it was \(written(node.hostKeys)) "
            + "and is \(written(now.hostKeys))")
      }
      if now.address != node.address {
        add(node, "the address of \(node.name) was \(node.address) and is \(now.address)")
      }
      let changes = node.settings.changes(to: now.settings)
      if !changes.isEmpty {
        add(
          node,
          "the settings of \(node.name) in the inventory have changed: \(changes.joined(separator: "; "))")
      }
    }
    let old = Set(nodes.map(\.name))
    for node in fresh.nodes where !old.contains(node.name) {
      add(node, "node \(node.name) is new in the inventory", .added)
    }
    return found
  }

  private func membershipChanges(to fresh: Plan) -> [PlanDifference] {
    var found = difference(.cluster, "the cluster", \.cluster, to: fresh) { $0?.rawValue ?? "none" }
    found += difference(.cluster, "the cluster's id", \.before?.membership?.cluster, to: fresh) {
      $0 ?? "unknown"
    }
    let old = before?.membership
    let now = fresh.before?.membership
    for member in (old?.identity ?? []).subtracting(now?.identity ?? []).sorted() {
      found.append(PlanDifference(.member, member, .removed, "member is gone or changed: \(member)"))
    }
    for member in (now?.identity ?? []).subtracting(old?.identity ?? []).sorted() {
      found.append(PlanDifference(.member, member, .added, "member is new or changed: \(member)"))
    }
    return found
  }

  /// Names the changed parts of the plan that no sentence above covers.
  private func otherChanges(to fresh: Plan) -> [PlanDifference] {
    func parts(_ plan: Plan) -> Value.Object {
      (try? JSONReader.parse(plan.reviewed.encoded()).objectValue) ?? [:]
    }
    let (old, now) = (parts(self), parts(fresh))
    let names = Set(old.keys).union(now.keys).filter { old[$0] != now[$0] }.sorted()
    return names.map { PlanDifference(.part, $0, "its part \"\($0)\" is another") }
  }
}

extension PlannedNode {
  fileprivate var settings: Value.Object {
    var all: Value.Object = ["state": .string(state.rawValue)]
    if let host = ssh.host { all["ssh.host"] = .string(host) }
    if let port = ssh.port { all["ssh.port"] = .number(Double(port)) }
    if let user = ssh.user { all["ssh.user"] = .string(user) }
    if let files = ssh.identityFiles { all["ssh.identity"] = .array(files.map { .string($0) }) }
    if let files = ssh.knownHostsFiles { all["ssh.known_hosts"] = .array(files.map { .string($0) }) }
    if let agent = ssh.useAgent { all["ssh.agent"] = .bool(agent) }
    if let jump = ssh.jump { all["ssh.jump"] = .array(jump.map { .string($0) }) }
    if let file = ssh.configFile { all["ssh.config"] = .string(file) }
    if let user = ssh.become { all["ssh.become"] = .string(user) }
    if let client = ssh.client { all["ssh.client"] = .string(client.rawValue) }
    if let timeout = ssh.connectTimeoutSeconds { all["ssh.connect_timeout"] = .number(timeout) }
    for (name, value) in variables.entries { all["vars.\(name)"] = value }
    return all
  }
}

extension Value.Object {
  /// `name was old and is new` for each value that differs.
  func changes(to new: Value.Object) -> [String] {
    Set(keys).union(new.keys).sorted().filter { self[$0] != new[$0] }.map { name in
      "\(name) was \(Self.short(self[name])) and is \(Self.short(new[name]))"
    }
  }

  private static func short(_ value: Value?) -> String {
    guard let text = value?.json() else { return "absent" }
    return text.count > 100 ? "\(text.prefix(99))…" : text
  }
}
