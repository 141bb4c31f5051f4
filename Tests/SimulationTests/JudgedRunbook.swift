import Model

/// The graph of a runbook for the judge. It comes from the generator and not from belay.
struct JudgedRunbook {
  struct Step {
    enum Undo: Equatable { case command, none, covered }
    var id: String
    /// The position in the file, which is the same for each round of a loop.
    var source = ""
    var isAct = false
    var needs: [String] = []
    var undo = Undo.none
    /// The step whose undo also undoes this one.
    var coveredBy: String?
    var retries = 0
    var mayBeSkipped = false
    var tolerates = 0
    /// `unreachable: later`: the act is deferred if its node is unreachable.
    var mayWait = false
    /// In a loop that pauses: the loop's step for one node.
    var turn: String?
    /// Leadership may move by itself first. Then the act has nothing to do.
    var movesLeadership = false
    /// An automatic rollback must not cross it.
    var isFinal = false
  }

  var members: [NodeName] = []
  var spares: [NodeName] = []
  private(set) var steps: [Step] = []
  private var places: [String: Int] = [:]
  /// The text of the runbook, printed if a run fails.
  var yaml = ""

  mutating func add(_ step: Step) {
    var step = step
    // An irreversible act that comes after a final one is final too.
    if step.isAct, step.undo == .none, !step.movesLeadership,
      steps.contains(where: { $0.isFinal && depends(step, on: $0) })
    {
      step.isFinal = true
    }
    places[step.id] = steps.count
    steps.append(step)
  }

  func step(_ id: String) -> Step? { places[id].map { steps[$0] } }
  func step(ofKey key: String) -> Step? { step(String(key.prefix { $0 != "@" })) }

  func depends(_ step: Step, on other: Step) -> Bool {
    step.needs.contains { need in need == other.id || self.step(need).map { depends($0, on: other) } == true }
  }
}
