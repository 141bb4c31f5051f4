import Execution
import Model
import TestSupport
import Testing

/// Makes each act fail in every way, also with its undo failing. Each run must end clean or list what is pending.
@Suite struct StepFailureCampaign {
  @Test(
    "guarantee 6: wherever an act of a generated runbook fails, the run ends clean or lists pending undos")
  func generatedGraphs() async throws {
    let campaign = Campaign("failing steps of generated runbooks", ci: 12, soak: 500)
    var count = SabotagedRuns.Count()
    try await campaign.run { one in
      guard let scenario = try Scenario.make(seed: one.random.next()) else { return "refused plans" }
      count += try SabotagedRuns.all(of: scenario, goesWell: false, &one)
      return "runbooks"
    }
    print("campaign failing steps of generated runbooks: \(count)")
  }
}
