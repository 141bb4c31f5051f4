import Model
import Planning
import Platform
import TestSupport
import Testing

/// `groups` of a view, from the members' answers to the guard. The cluster itself can always spare n2.
@Suite struct MemberGroupTests {
  private static let stop =
    "stop: { act: Stop, at: n2, effect: { stop: n2 }, run: echo stop >> acts, rollback: 'true' }"
  private static let whole = "[{'name':'q','members':['n1','n2','n3']}]"
  private static let short = "[{'name':'q','members':['n1','n2','n3'],'down':['n3']}]"

  /// n3 reports `last`, and the others `groups`.
  private func show(_ groups: String, last: String? = nil, on bench: Bench) throws {
    for (name, machine) in bench.machines {
      let own = (name.rawValue == "n3" ? last : nil) ?? groups
      let text = "\(Bench.view(of: name).dropLast()),'groups':\(own)}".replacing("'", with: "\"")
      try replaceFile("\(machine.home)/view.json", with: Array(text.utf8), mode: 0o644)
    }
  }

  private static let cases: [(String, String?, String?)] = [
    (whole, nil, nil), ("[]", nil, nil), (whole, "null", nil),
    ("[{'name':'q','members':['n1','n3'],'down':['n3']}]", nil, nil),
    ("[{'name':'q','members':['n1','n2'],'needs':1}]", nil, nil),
    (whole, short, "q: 1 healthy of 3, and a quorum needs 2"),
    (
      "[{'name':'a','members':['n1','n2']},{'name':'b','members':['n2','n1']}]", nil,
      "a and 1 more: 1 healthy of 2"
    ),
    ("[{'name':'q','members':['n1','n2','gone']}]", nil, "1 healthy of 3"),
    ("[{'name':'q','members':['n1','n3','n3','n2'],'down':['n1']}]", nil, "1 healthy of 3"),
    ("null", nil, "no member could list"),
    ("[{'name':'q','members':['n1','n2','n3'],'dwon':['n3']}]", nil, "no member could list"),
  ]

  @Test("guarantee 8: each group keeps its quorum", arguments: cases)
  func judged(groups: String, last: String?, refusal: String?) async throws {
    let bench = try Bench(Self.stop)
    try show(groups, last: last, on: bench)
    let reasons = try await bench.survey(bench.transport()).refusals.map(\.reason).joined()
    #expect(refusal.map { reasons.contains($0) } ?? reasons.isEmpty, "\(reasons)")
  }

  @Test("guarantee 8: a copy that fails after planning refuses the act", arguments: [false, true])
  func judgedAgain(isOverridden: Bool) async throws {
    let bench = try Bench(Self.stop)
    try show(Self.whole, on: bench)
    var plan = try await bench.survey(bench.transport())
    if isOverridden { plan.overrides = [GuardOverride(guardName: "groups", because: "unused queue")] }
    try show(Self.short, on: bench)
    _ = try await bench.start(bench.transport(), plan: plan)
    #expect(bench.acts(on: "n2") == (isOverridden ? ["stop"] : []))
  }

  @Test("the last copy of data is given up only with a phrase that names it")
  func lastCopy() async throws {
    let bench = try Bench(Self.stop.replacing("stop: n2", with: "remove: n2"))
    try show(Self.whole, on: bench)
    let unaware = try await bench.survey(bench.transport())
    try show("[{'name':'b','members':['n2'],'needs':0},{'name':'a','members':['n2'],'needs':0}]", on: bench)
    let plan = try await bench.survey(bench.transport())
    #expect(plan.isApplicable && plan.dangerPhrases == ["discard a and 1 more on n2"])
    #expect(plan.warnings.first == "stop: data: n2 has the only available copy of a, b")
    // The data came after the plan.
    #expect(try await bench.start(bench.transport(), plan: unaware) == .refused)
    #expect(bench.acts(on: "n2") == [])
  }

  @Test("a phrase holds for no other data with the same first name and count", arguments: [3, 30])
  func exchangedData(count: Int) async throws {
    func groups(endingWith last: String) -> String {
      let names = (1..<count).map { "c\($0)" } + [last]
      return "[" + names.map { "{'name':'\($0)','members':['n2'],'needs':0}" }.joined(separator: ",") + "]"
    }
    for last in ["empty", "invoices"] {
      let bench = try Bench(Self.stop.replacing("stop: n2", with: "remove: n2"))
      try show(groups(endingWith: "empty"), on: bench)
      let plan = try await bench.survey(bench.transport())
      try show(groups(endingWith: last), on: bench)
      let fresh = try await bench.survey(bench.transport())
      #expect(try (plan.digest() == fresh.digest()) == (last == "empty"))
      #expect(plan.differences(from: fresh).isEmpty == (last == "empty"))
      _ = try await bench.start(bench.transport(), plan: plan, phrases: plan.dangerPhrases)
      #expect(bench.acts(on: "n2") == (last == "empty" ? ["stop"] : []))
    }
  }

  @Test("a phrase holds for a part of its data, and for no other data", arguments: ["b", "c"])
  func restOfTheData(name: String) async throws {
    let bench = try Bench(Self.stop.replacing("stop: n2", with: "remove: n2"))
    try show("[{'name':'b','members':['n2'],'needs':0},{'name':'a','members':['n2'],'needs':0}]", on: bench)
    let plan = try await bench.survey(bench.transport())
    try show("[{'name':'\(name)','members':['n2'],'needs':0}]", on: bench)
    _ = try await bench.start(bench.transport(), plan: plan, phrases: plan.dangerPhrases)
    #expect(bench.acts(on: "n2").contains("stop") == (name == "b"))
  }

  @Test(arguments: [(whole, true), (short, false), ("null", false)])
  func queriesSeeTheirHealth(groups: String, isHealthy: Bool) async throws {
    let bench = try Bench(
      "look: { diagnose: Look, expect: $cluster.groups | all(.healthy) }\n"
        + Self.stop.replacing("effect: { stop: n2 }, ", with: ""))
    try show(groups, on: bench)
    #expect(try await bench.survey(bench.transport()).isApplicable == isHealthy)
  }
}
