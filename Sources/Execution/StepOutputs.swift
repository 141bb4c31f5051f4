package import Model

/// The `out:` values of each step. If several nodes give the same name a value, the step's last node wins, even if
/// another one answered later. So the same answers always give the same commands, live and in a replay.
/// `nodes` lists the values of each node.
package struct StepOutputs: Sendable {
  private var ofTasks: [StepID: [Int: (out: Value.Object, node: NodeName?)]] = [:]

  package mutating func add(_ out: Value.Object, of task: TaskKey, on node: NodeName?) {
    if !out.isEmpty { ofTasks[task.step, default: [:]][task.index] = (out, node) }
  }

  mutating func remove(_ step: StepID) { ofTasks[step] = nil }

  package subscript(step: StepID) -> Value.Object? {
    guard let tasks = ofTasks[step]?.sorted(by: { $0.key < $1.key }).map(\.value) else { return nil }
    let nodes = tasks.map { task -> Value in
      var value = task.out
      if value["node"] == nil, let node = task.node { value["node"] = .string(node.rawValue) }
      return .object(value)
    }
    var merged: Value.Object = ["nodes": .array(nodes)]
    for (name, value) in tasks.lazy.flatMap(\.out.entries) { merged[name] = value }
    return merged
  }

  package var ofSteps: [StepID: Value.Object] {
    Dictionary(uniqueKeysWithValues: ofTasks.keys.compactMap { step in self[step].map { (step, $0) } })
  }
}
