import Execution
import Model
import TestSupport
import Testing

/// Complete runs of generated runbooks in worlds where anything can fail. A single seed decides everything, including
/// the order of belay's own tasks and the time.
@Suite struct SimulationCampaign {
  /// The number of runs that share a planned runbook.
  private static let sharing = 10

  @Test(
    "guarantees 1 to 8: they hold whatever breaks, and wherever the controller dies"
  )
  func simulation() async throws {
    let campaign = Campaign("simulation", ci: 2_000, soak: 200_000)
    var cast = Cast(seed: campaign.seed)
    var ends: Set<String> = []
    var lives = 0
    var rollbacks = 0
    try await campaign.run { one in
      guard let scenario = try cast.scenario(one.number / Self.sharing) else { return "refused plans" }
      let weather: Weather = one.number.isMultiple(of: 4) ? .regret : .rough
      let simulation = Simulation(scenario, seed: one.random.next(), weather: weather)
      let end = try simulation.live()
      lives += simulation.controllers
      rollbacks += simulation.wasWantedBack ? 1 : 0
      try simulation.mustHold(after: end)
      ends.insert(end.text)
      return end.text
    }
    guard Campaign.isWhole else { return }
    print("campaign simulation: \(lives) lives of controllers, \(rollbacks) runs undone after their end")
    #expect(rollbacks > campaign.size / 20)
    #expect(ends.isSuperset(of: ["exit 0", "exit 4", "exit 5", "exit 6", "no journal"]), "\(ends)")
  }

  @Test(
    "guarantee 5: a run that dies, and dies again during its resume, ends after the next resume"
  )
  func crashPairs() async throws {
    let campaign = Campaign("crash during recovery and rollback", ci: 500, soak: 20_000)
    var cast = Cast(seed: campaign.seed)
    var backwards = 0
    try await campaign.run { one in
      guard let scenario = try cast.scenario(one.number / Self.sharing) else { return "refused plans" }
      let seed = one.random.next()
      let weather: Weather = one.number.isMultiple(of: 3) ? .failing : .hopeless
      // One complete run shows where the controller can die.
      // Then repeat it and kill the controller once, and then twice.
      let whole = Simulation(scenario, seed: seed, weather: weather)
      try whole.mustHold(after: try whole.begin())
      let turn = whole.world.judge.turnedBackAt
      if turn != nil { backwards += 1 }
      let first = one.moment(turn ?? Moments(), whole.moments)
      let once = Simulation(scenario, seed: seed, weather: weather)
      guard case .died = try once.begin(first) else { return "ended before it could die" }
      let recovered = try once.resume()
      let second = one.moment(Moments(), once.moments)
      try once.mustHold(after: recovered)
      let twice = Simulation(scenario, seed: seed, weather: weather)
      _ = try twice.begin(first)
      let interrupted = try twice.resume(second)
      let end = if case .died = interrupted { try twice.resume() } else { interrupted }
      try twice.mustHold(after: end)
      return end.text
    }
    if Campaign.isWhole { #expect(backwards > campaign.size / 5, "\(backwards) were rolling back") }
  }

  @Test("the same seed gives the same events", arguments: [3, 17, 40])
  func sameAgain(_ number: Int) async throws {
    var cast = Cast(seed: 1)
    let scenario = try #require(try cast.scenario(number))
    let logs = try (0..<2).map { _ in
      let simulation = Simulation(scenario, seed: UInt64(number), weather: .rough)
      _ = try simulation.objections(after: try simulation.live())
      return simulation.world.log
    }
    #expect(logs[0] == logs[1])
    #expect(!logs[0].isEmpty)
  }
}
