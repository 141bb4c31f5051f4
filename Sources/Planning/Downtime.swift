import Acts
package import Model

/// The acts that a plan does on a member between its stop and its start. They rely on the stop: a member that starts
/// earlier does not read the changed files.
package struct Downtime: Sendable {
  package var node: NodeName
  package var stop: PlannedStep
  package var acts: [PlannedStep]
  package var start: PlannedStep

  /// The downtime of this node that the step belongs to; nil if there is none, or if it has no acts.
  /// `steps`: those of the plan that are not skipped.
  package init?(of node: NodeName, around id: StepID, in steps: [PlannedStep]) {
    let changes = steps.indices.filter { steps[$0].effect?.node == node && steps[$0].effect?.kind != .wipe }
    guard let place = steps.firstIndex(where: { $0.id == id }),
      let (first, last) = zip(changes, changes.dropFirst()).first(where: { first, last in
        (first...last).contains(place) && steps[first].effect?.kind == .stop
          && steps[last].effect?.kind.startsAServer == true
      })
    else { return nil }
    (self.node, stop, start) = (node, steps[first], steps[last])
    acts = steps[first + 1..<last].filter { $0.role == .act && $0.tasks.contains { $0.place.name == node } }
    if acts.isEmpty { return nil }
  }

  /// The act that a second stop would not make good: it has worked on the data, and the member has run since it began.
  /// A copy of the data is stale then, and an emptied directory is in use again. `begun`: the acts that have run.
  package func outdatedAct(among begun: Set<StepID>, on nodes: [NodeName: Value.Object]) -> PlannedStep? {
    acts.filter { begun.contains($0.id) }.first { act in
      act.tasks.contains { task in
        let isOnData = namesTheData(task.act?.display, nodes)
        // `wipe:` and `move-aside:` refuse a directory in use. After the last act, the member is meant to start.
        return switch task.kind {
        case .wipe: act.id != acts.last?.id
        case .moveAside: act.id != acts.last?.id && isOnData
        case .command: act.effect?.kind == .wipe || isOnData
        case .file, .copy, .service, .query: false
        }
      }
    }
  }

  /// The act whose undo would give the member its old data back, or lead it to its old directory. Once the member has
  /// served again, this data lacks what it has acknowledged since, and it may never start with it.
  package func actWithOldData(on nodes: [NodeName: Value.Object]) -> PlannedStep? {
    acts.filter(\.undo.acts).first { act in
      act.tasks.contains { task in
        switch task.kind {
        case .wipe: true
        case .moveAside, .command: namesTheData(task.act?.undoDisplay, nodes)
        case .file(let file):
          if case .present(let old, _, _) = file.previous {
            namesTheData(old, nodes) && !namesTheData(file.content, nodes)
          } else {
            false
          }
        case .copy, .service, .query: false
        }
      }
    }
  }

  private func namesTheData(_ text: String?, _ nodes: [NodeName: Value.Object]) -> Bool {
    let directories = nodes[node]?.texts(endingIn: "data_dir") ?? []
    let words = (text ?? "").split { !$0.isLetter && !$0.isNumber && !"/._-".contains($0) }
    return words.contains { word in
      directories.contains { "\(word)/".hasPrefix($0.hasSuffix("/") ? $0 : $0 + "/") }
    }
  }
}

extension Value.Object {
  /// The texts in the variables whose names end like this.
  fileprivate func texts(endingIn suffix: String) -> [String] {
    entries.filter { $0.key.hasSuffix(suffix) }.compactMap(\.value.stringValue).filter { !$0.isEmpty }
  }
}

extension Plan {
  /// The members that start with the file of a step, and not again after its undo. `begun`: the acts that have run.
  package func staleStarts(after begun: Set<StepID>, undoing undone: Set<StepID>) -> [(
    node: NodeName, file: StepID, start: StepID
  )] {
    // An undo with an effect stops or starts the member itself.
    steps.indices.filter { undone.contains(steps[$0].id) && steps[$0].undo.effect == nil }.flatMap { place in
      steps[place].tasks.compactMap { task in
        // For these acts, only the node can tell.
        if case .command = task.kind { return nil }
        if case .copy = task.kind { return nil }
        guard let node = task.place.name, before?.report(of: node)?.state == .serves,
          !task.settingsFiles(on: node, among: nodes).isEmpty
        else { return nil }
        func starts(_ effect: PlannedEffect?) -> Bool {
          effect?.node == node && effect?.kind.startsAServer == true
        }
        // Some systems restart a member to move leadership.
        let move = PlannedEffect(kind: .transferLeadership, node: node)
        guard let start = steps[(place + 1)...].first(where: { starts($0.effect) && begun.contains($0.id) }),
          !steps[..<place].contains(where: {
            (starts($0.undo.effect) || $0.undo.effect == move) && undone.contains($0.id)
          })
        else { return nil }
        return (node, steps[place].id, start.id)
      }
    }
  }
}

extension PlannedStep {
  /// Whether a second run of this act does no harm.
  package var isRepeatable: Bool { isIdempotent || tasks.allSatisfy(\.isRepeatable) }
}

extension PlannedTask {
  fileprivate var isRepeatable: Bool {
    switch kind {
    case .file, .copy, .service: true
    case .command, .moveAside, .wipe, .query: false
    }
  }

  /// The file that the act and its undo replace as a whole.
  package var replacedFile: String? {
    switch kind {
    case .file(let act): act.path
    case .copy(let act): act.path
    case .command, .service, .moveAside, .wipe, .query: nil
    }
  }

  /// The files that its undo may change, and that a server may read when it starts. Of other acts than `file:` and `copy:`, belay sees only the paths.
  package func settingsFiles(on node: NodeName, among nodes: [PlannedNode]) -> [String] {
    if let replacedFile { return [replacedFile] }
    guard let text = act?.undoDisplay else { return [] }
    let named = nodes.first { $0.name == node }?.variables.texts(endingIn: "_file") ?? []
    let paths = text.matches(of: /\/etc\/[\w.\/@+-]+/).map { String($0.output) }
    return (named.filter { text.contains($0) } + paths).withoutRepetitions
  }
}
