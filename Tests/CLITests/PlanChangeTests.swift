import Model
import Planning
import Platform
import TestSupport
import Testing

@testable import CLI

/// Guarantee 9: a file that changed after the review is refused, with the changed lines.
@Suite struct PlanChangeTests {
  @Test("guarantee 9: an edited runbook or inventory is refused with its lines, old and new")
  func editedFiles() async throws {
    let bench = try ApprovalBench()
    func inventory(_ port: Int, _ more: String = "") -> String {
      """
      clusters:
        prod:
          system: etcd
          nodes:
            n1: { address: 127.0.0.1, vars: { port: \(port) } }
      \(more)
      """
    }
    _ = try bench.scratch.write(inventory(1), to: "inv.yaml")
    let planned = try await bench.belay(
      "plan", "./mark.yaml", "-i", "inv.yaml", "--limit", "prod", "--out", "p", "--detailed-exitcode")
    #expect(planned.exit == 20, "\(planned)")
    #expect(planned.out.contains("plan: ready to apply"), "\(planned)")
    func refused(_ texts: String...) async throws {
      let result = try await bench.belay("apply", "p")
      #expect(result.exit == 9, "\(result)")
      for text in texts { #expect(result.err.contains(text), "\(text): \(result)") }
      #expect(bench.marks.isEmpty && fileKind(bench.scratch.path(of: ".belay/runs")) == nil)
    }
    let runbook = String(
      decoding: try readFile(bench.scratch.path(of: "mark.yaml"), limit: 9999), as: UTF8.self)
    _ = try bench.scratch.write(runbook.replacing("echo ${what}", with: "echo -n ${what}"), to: "mark.yaml")
    try await refused(
      "mark.yaml was edited", "mark.yaml:9 was: run: echo ${what} >> marks",
      "mark.yaml:9 is:  run: echo -n ${what} >> marks", "step mark would run \"echo -n one >> marks\"")
    _ = try bench.scratch.write(runbook, to: "mark.yaml")
    _ = try bench.scratch.write(inventory(2), to: "inv.yaml")
    try await refused("inv.yaml:5 was: n1:", "vars.port was 1 and is 2")
    // A new approval rule is noticed before belay looks at anything else.
    _ = try bench.scratch.write(
      inventory(1, "approvals: { required: 2, allowed_signers: signers }"), to: "inv.yaml")
    try await refused("needed no approval, and now needs 2 people of signers")
    _ = try bench.scratch.write(inventory(1), to: "inv.yaml")
    #expect(try await bench.belay("apply", "p").exit == 0)
  }

  @Test("a result that only checks use may change, and a check that fails gives its reason")
  func failedCheck() async throws {
    let bench = try ApprovalBench()
    _ = try bench.scratch.write(
      """
      runbook: room
      summary: Room.
      steps:
        look:
          diagnose: Look
          at: controller
          run: cat free
          expect: . != "0"
          otherwise: '"there is no room"'
          out: { free: . }
        same: { diagnose: Same, at: controller, run: "grep -qx ${steps.look.free} free" }
        note:
          act: Note
          when: $steps.look.free | . != null and . != "0"
          at: controller
          run: touch note
          rollback: { run: rm note }
      """, to: "room.yaml")
    _ = try bench.scratch.write("5", to: "free")
    #expect(try await bench.belay("plan", "./room.yaml", "--out", "p").exit == 0)
    _ = try bench.scratch.write("6", to: "free")
    let applied = try await bench.belay("apply", "p")
    #expect(applied.exit == 0, "\(applied)")
    _ = try bench.scratch.write("0", to: "free")
    let result = try await bench.belay("apply", "p")
    #expect(result.exit == 9 && result.err.contains(/a new plan is refused: .*there is no room/), "\(result)")
  }

  @Test("the inputs of a saved plan are checked again, even if its digest is right")
  func editedInput() async throws {
    let bench = try ApprovalBench()
    _ = try bench.scratch.write(
      """
      runbook: count
      summary: Count.
      inputs: { it: { type: int, max: 3 } }
      steps: { a: { diagnose: t, at: controller, run: "echo ${it}" } }
      """, to: "count.yaml")
    #expect(try await bench.belay("plan", "./count.yaml", "--set", "it=2", "--out", "p").exit == 0)
    var plan = try PlanFile.read(bench.scratch.path(of: "p")).plan
    plan.inputs["it"] = .value(50)
    try PlanFile(plan).write(to: bench.scratch.path(of: "p"))
    let result = try await bench.belay("apply", "p")
    #expect(result.exit == 3 && result.err.contains("\"it\" must be at most 3, found \"50\""), "\(result)")
  }

  @Test func theExitCodeOfAPlanTellsWhatItIs() async throws {
    let bench = try ApprovalBench()
    func plan(_ steps: String, exit: Int32, _ says: String) async throws {
      let text = "runbook: other\nsummary: x\nsteps:\n" + steps
      _ = try bench.scratch.write(text, to: "other.yaml")
      let result = try await bench.belay("plan", "./other.yaml", "--detailed-exitcode")
      #expect(result.exit == exit && (result.out + result.err).contains(says), "\(result)")
    }
    let look = "  look: { diagnose: Look, at: controller, run: 'true' }\n"
    let act = "  act: { act: Act, at: controller, run: 'true', rollback: { run: 'true' }"
    try await plan(look, exit: 0, "0 acts")
    try await plan(look + act + " }\n", exit: 20, "plan: ready to apply")
    try await plan(look + act + ", when: 'false' }\n", exit: 0, "0 acts")
    try await plan(
      look.replacing("'true'", with: "'false'") + act + " }\n", exit: 4, "plan: refused\n")
    try await plan(
      look.replacing("run: 'true'", with: "run: echo x, parse: json, expect: '.a'") + act + " }\n", exit: 4,
      "plan: refused; some facts could not be looked up")
    try await plan("  act: { act: Act }\n", exit: 3, "error")
    #expect(try await bench.belay("plan", "./other.yaml", "--detailed-exit").exit == 2)
  }

  @Test("guarantee 9: the command line cannot lower the approvals that the inventory requires")
  func theInventoryDemands() async throws {
    let bench = try ApprovalBench()
    _ = try bench.scratch.write(
      """
      approvals: { required: 1, allowed_signers: ./signers }
      clusters:
        prod: { system: etcd, nodes: { n1: { address: 127.0.0.1 } } }
      """, to: "inv.yaml")
    let scope = ["./mark.yaml", "-i", "inv.yaml", "--limit", "prod"]
    for flags in [["--yes"], []] {
      let run = try await bench.belay(["run"] + scope + flags)
      #expect(run.exit == 4 && run.err.contains("needs the approval of 1 person besides"), "\(run)")
    }
    let other = try await bench.belay(["plan"] + scope + ["--allowed-signers", "mine"])
    #expect(other.exit == 2 && other.err.contains("the inventory says who may approve"), "\(other)")
    let nobody = try await bench.belay(["plan"] + scope + ["--out", "p"])
    #expect(nobody.exit == 4 && nobody.err.contains("--key FILE"), "\(nobody)")
    let stranger = try await bench.belay(
      ["plan"] + scope + ["--out", "p", "--key", try bench.keyFile("dave")])
    #expect(stranger.exit == 4 && stranger.err.contains("is not in signers"), "\(stranger)")
    #expect(fileKind(bench.scratch.path(of: "p")) == nil && bench.marks.isEmpty)
    let planned = try await bench.belay(
      ["plan"] + scope + ["--out", "p", "--key", try bench.keyFile("alice.pub")])
    #expect(planned.exit == 0 && planned.err.contains("belay approve p"), "\(planned)")
    try await bench.expectRefusal("has 0", file: "p")
    #expect(try await bench.approve("p", by: "carol").exit == 0)
    let applied = try await bench.belay("apply", "p")
    #expect(applied.exit == 0 && bench.marks == "one\n", "\(applied)")
  }

  @Test(arguments: [
    (["--require-approval", "0"], "from 1 to 20"), (["--require-approval", "many"], "whole number"),
    (["--require-approval", "2"], "needs to know who may approve"),
    (["--allowed-signers", "signers"], "add --require-approval"),
  ])
  func wrongFlagsAreTold(flags: [String], says: String) async throws {
    let bench = try ApprovalBench()
    let result = try await bench.belay(["plan", "./mark.yaml"] + flags)
    #expect(result.exit == 2 && result.err.contains(says), "\(result)")
  }
}
