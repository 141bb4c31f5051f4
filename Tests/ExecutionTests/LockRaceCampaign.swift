@testable import Execution
import Model
import TestSupport
import Testing

/// Several controllers at once. Their messages arrive one by one in any order, and some requests or answers are lost.
@Suite struct LockRaceCampaign {
  @Test(
    "guarantee 8: a new run never takes the lock from its holder, in any order of messages"
  )
  func neverTwo() async throws {
    try await Campaign("races for a lock", ci: 3_000, soak: 300_000).run { one in
      var race = LockRace(random: one.random)
      try race.play()
      return race.winners.count > 1
        ? "several held it" : race.winners.isEmpty ? "no run held it" : "one held it"
    }
  }
}

private struct LockRace {
  struct Broken: Error, CustomStringConvertible {
    var description: String
  }

  /// A controller that reads the records, decides, writes, and counts the answers.
  struct Controller {
    enum Stage: Equatable { case reading, writing, givingBack, holding, lettingGo, over }
    var claim: LockClaim
    var run: RunID
    var note: LockNote
    var stage = Stage.reading
    var toDo: [NodeName]
    var seen: LockObservation
    var ticket = LockObservation.Ticket(token: 0, over: 0)
    /// Whether another controller has begun to take over, as a resume or an unlock may.
    var isChallenged = false
    var isDone: Bool { stage == .over }
  }

  var random: SeededRandom
  let members: [NodeName]
  var nodes: [NodeName: LockNode]
  var controllers: [Controller] = []
  var winners: [Int] = []
  /// The runs whose record a new run has overwritten.
  var overwritten: Set<String> = []
  let loss: Int

  init(random: SeededRandom) {
    self.random = random
    members = (1...Int.random(in: 1...5, using: &self.random)).map { NodeName("n\($0)") }
    nodes = Dictionary(uniqueKeysWithValues: members.map { ($0, LockNode()) })
    loss = [0, 0, 10, 30].randomElement(using: &self.random) ?? 0
  }

  mutating func play() throws {
    for number in 0..<Int.random(in: 2...5, using: &random) { enter(number) }
    for _ in 0..<400 {
      let alive = controllers.indices.filter { !controllers[$0].isDone }
      guard let next = alive.randomElement(using: &random) else { break }
      // A controller dies at any stage.
      if Int.random(in: 0..<200, using: &random) == 0 {
        controllers[next].stage = .over
      } else {
        try advance(next)
      }
      if Int.random(in: 0..<12, using: &random) == 0, controllers.count < 12 { enter(controllers.count) }
    }
  }

  private mutating func enter(_ number: Int) {
    let dead = controllers.filter { $0.isDone && $0.run != LockClaim.unlock(force: true).run }.map(\.run)
      .randomElement(using: &random)
    let claim: LockClaim =
      switch (Int.random(in: 0..<6, using: &random), dead) {
      case (0, _): .unlock(force: true)
      case (1, let run?): .resume(run, host: "here")
      default: .begin(RunID("R\(number)"))
      }
    controllers.append(
      Controller(
        claim: claim, run: claim.run, note: LockNote(by: "\(number)"), toDo: members,
        seen: LockObservation(members: members)))
  }

  private mutating func advance(_ index: Int) throws {
    if controllers[index].stage == .holding { return try act(index) }
    if let node = controllers[index].toDo.randomElement(using: &random) {
      controllers[index].toDo.removeAll { $0 == node }
      try send(index, to: node)
    } else {
      try conclude(index)
    }
  }

  private mutating func send(_ index: Int, to node: NodeName) throws {
    let controller = controllers[index]
    guard Int.random(in: 0..<100, using: &random) >= loss, var there = nodes[node] else { return }
    let before = there.record
    switch controller.stage {
    case .writing:
      there.take(
        controller.ticket.token, run: controller.run, over: controller.ticket.over, note: controller.note)
      if there.record != before, let loser = before.run, case .begin = controller.claim {
        overwritten.insert("\(loser) \(before.token)")
        for other in controllers
        where other.stage == .holding && other.run == loser && other.ticket.token == before.token {
          guard other.isChallenged else {
            throw Broken(
              description: "\(controller.run) took \(node) from \(loser), which holds it")
          }
        }
      }
    case .givingBack: there.giveBack(controller.ticket.token, run: controller.run, note: controller.note)
    case .lettingGo: there.release(controller.ticket.token, run: controller.run)
    case .reading, .holding, .over: break
    }
    nodes[node] = there
    guard Int.random(in: 0..<100, using: &random) >= loss else { return }
    controllers[index].seen.records[node] = there.record
  }

  private mutating func conclude(_ index: Int) throws {
    let controller = controllers[index]
    controllers[index].toDo = members
    controllers[index].seen = LockObservation(members: members)
    switch controller.stage {
    case .reading:
      guard let ticket = try? controller.seen.decide(controller.claim) else {
        controllers[index].stage = .over
        return
      }
      controllers[index].ticket = ticket
      controllers[index].stage = .writing
      if case .begin = controller.claim { return }
      for other in controllers.indices where other != index && controllers[other].ticket.token < ticket.token
      {
        controllers[other].isChallenged = true
      }
    case .writing where controller.seen.isWon(controller.ticket, by: controller.claim, controller.note):
      try won(index)
    case .writing: controllers[index].stage = .givingBack
    case .givingBack, .lettingGo: controllers[index].stage = .over
    case .holding, .over: break
    }
  }

  private mutating func won(_ index: Int) throws {
    let controller = controllers[index]
    let token = controller.ticket.token
    for other in winners where controllers[other].ticket.token == token {
      throw Broken(description: "two won with token \(token)")
    }
    if overwritten.contains("\(controller.run) \(token)"), !controller.isChallenged {
      throw Broken(description: "\(controller.run) won with records that another run had overwritten")
    }
    winners.append(index)
    if case .unlock = controller.claim {
      controllers[index].stage = .lettingGo
    } else {
      controllers[index].stage = .holding
    }
  }

  /// A lock holder acts on some nodes, and releases the lock at some time.
  private mutating func act(_ index: Int) throws {
    let controller = controllers[index]
    guard let node = members.randomElement(using: &random), var there = nodes[node] else { return }
    let before = there.record
    let isAdmitted = there.admits(controller.ticket.token, run: controller.run)
    nodes[node] = there
    let isLower = before.token < controller.ticket.token
    if isAdmitted != (isLower || before.token == controller.ticket.token && before.run == controller.run) {
      throw Broken(description: "\(node) knew token \(before.token) and admitted \(controller.ticket.token)")
    }
    if !isAdmitted || Int.random(in: 0..<8, using: &random) == 0 { controllers[index].stage = .lettingGo }
  }
}
