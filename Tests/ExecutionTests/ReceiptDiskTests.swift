@testable import Execution
import Model
import Platform
import TestSupport
import Testing
import Transport

/// Which parts of a receipt are synced, how long a receipt is kept, and what happens to an act if the disk fails.
@Suite struct ReceiptDiskTests: ReceiptBench {
  private func reasonItDidNotStart(_ state: Receipt.State) throws -> String {
    guard case .notStarted(let reason) = state else { throw FixtureError("\(state)") }
    return reason
  }
  private func isUnknown(_ state: Receipt.State) -> Bool { if case .unknown = state { true } else { false } }

  @Test("guarantee 4: after a reboot the outcome of a running act is unknown", arguments: shells)
  func rebooted(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    _ = try await run("exit 0", in: machine)
    _ = try await machine.run("rm \(place).exit; echo another-boot > \(place).boot")
    let lost = Receipt.State.unknown(reason: "the node was rebooted before its end was on disk")
    #expect(try await ask(machine) == lost)
    // The act had ended, but its output may not have reached the disk.
    _ = try await machine.run("echo 0 > \(place).exit")
    #expect(try await ask(machine) == lost)
    _ = try await machine.run("echo whole >> \(place).exit")
    #expect(try await ask(machine) == .done(exit: 0))
  }

  @Test(
    "guarantee 3: a run deletes old receipts, but keeps running acts and a mark of the old run",
    arguments: shells)
  func longAgo(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    let receipts = ".local/state/belay/receipts"
    func other(_ run: String) -> Receipt { Receipt(run: RunID(run), name: "join.0") }
    let slow = other("running").runCommand("until [ -e go ]; do sleep 0.05; done", timeoutSeconds: 20)
    let running = Task { try await machine.run(slow) }
    for run in ["old", "young"] {
      _ = try await machine.run(other(run).runCommand("echo x >> acts", timeoutSeconds: 9))
      // busybox's timeout stays for a moment and holds the lock. This request waits for it.
      _ = try await machine.run(other(run).askCommand)
    }
    for _ in 0..<500 where machine.text("\(receipts)/running/join.0.boot") == nil {
      try await Task.sleep(for: .milliseconds(20))
    }
    _ = try await machine.run("cd \(receipts) && touch -d '2020-01-01 00:00' old running")
    _ = try await run("true", in: machine)
    for _ in 0..<500 where machine.text("\(receipts)/old/join.0.out") != nil {
      try await Task.sleep(for: .milliseconds(20))
    }
    let old = try await send(other("old").askCommand, to: machine).state
    #expect(old == .unknown(reason: "the node deleted its receipt after 30 days"))
    #expect(machine.text("\(receipts)/old/join.0.exit") == nil)
    #expect(try await send(other("young").askCommand, to: machine).state == .done(exit: 0))
    _ = try await machine.run("touch go")
    #expect(try await send(other("running").askCommand, to: machine).state == .done(exit: 0))
    _ = try await running.value
    // The run may still go on. Its new receipts are kept as usual.
    let next = Receipt(run: RunID("old"), name: "next.0")
    #expect(try await send(next.runCommand("exit 5", timeoutSeconds: 9), to: machine).state == .done(exit: 5))
    #expect(try await send(next.askCommand, to: machine).state == .done(exit: 5))
  }

  @Test("guarantee 3: a node that cannot keep a receipt runs nothing and says why")
  func noPlaceForReceipts() async throws {
    let machine = try LocalShell()
    _ = try await machine.run("mkdir .local; touch .local/state")
    let outcome = try await run("echo x >> acts", in: machine)
    let reason = try reasonItDidNotStart(outcome.state)
    #expect(reason.contains("the receipt could not be kept"))
    #expect(reason.contains(".local/state"))
    #expect(machine.text("acts") == nil)
    #expect(
      isUnknown(try await ask(machine)), "it could not write down that the act is not to start any more")
  }

  @Test("guarantee 3: “never started” is said only once the node has written it down", arguments: shells)
  func neverNeedsItsMark(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    #expect(try await ask(machine, attempt: 1) == .never)
    let second = Receipt(run: receipt.run, name: receipt.name, attempt: 2)
    // A limit on the size of files simulates a full disk.
    let answer = try await send("trap '' XFSZ; ulimit -f 0; \(second.askCommand)", to: machine)
    #expect(isUnknown(answer.state), "\(answer.state)")
    // The old mark still counts. The second request has no mark, so it may still start.
    #expect(try await run("echo late >> acts", in: machine).state == .never)
    #expect(machine.text("acts") == nil)
    let late = second.runCommand("echo second >> acts", timeoutSeconds: 9)
    #expect(try await send(late, to: machine).state == .done(exit: 0))
  }

  @Test("guarantee 4: an act that has filled the disk is not said to have died", arguments: shells)
  func noRoomForTheOutcome(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    let full = Receipt.State.unknown(reason: "the node could not write how it ended, as with a full disk")
    #expect(try await run("ln -s /dev/full \(place).exit", in: machine).state == full)
    #expect(try await ask(machine) == full)
  }

  @Test("guarantee 3: a node removes a claim that it could not finish")
  func unfinishedClaim() async throws {
    let machine = try LocalShell()
    // A limit on the size of files simulates a full disk. The claim fits, but its input does not.
    let command = receipt.runCommand("echo x >> acts", timeoutSeconds: 5, inputSize: 99_999)
    let result = try await machine.run(
      "trap '' XFSZ; ulimit -f 1; \(command)", stdin: Array(repeating: 65, count: 99_999))
    #expect(result.exit == .status(70))
    #expect(try await ask(machine) == .never)
    #expect(machine.text("acts") == nil)
    #expect(try await run("echo x >> acts", in: machine).state == .done(exit: 0))
  }

  @Test("guarantee 3: an act begins only once its claim is on the disk", arguments: shells)
  func claimBeforeAct(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    try machine.install(
      "sync", script: "case $* in *.boot*) sleep 0.3; [ ! -e broken ] || exit 1; echo claimed >> acts ;; esac"
    )
    _ = try await machine.run("touch broken")
    let outcome = try await run("echo acted >> acts", in: machine)
    #expect(try reasonItDidNotStart(outcome.state).contains("the receipt could not be kept"))
    #expect(try await ask(machine) == .never)
    #expect(machine.text("acts") == nil)
    _ = try await machine.run("rm broken")
    #expect(try await run("echo acted >> acts", in: machine).state == .done(exit: 0))
    #expect(machine.text("acts") == "claimed\nacted\n")
  }

  @Test("guarantee 4: an outcome counts after a reboot only if the act's output reached the disk")
  func outputBeforeOutcome() async throws {
    let machine = try LocalShell()
    try machine.install("sync", script: "case $* in *.out*) [ ! -e broken ] ;; *.exit*) touch told ;; esac")
    for isBroken in [true, false] {
      let receipt = Receipt(run: RunID("r1"), name: "print.\(isBroken)")
      let place = ".local/state/belay/receipts/r1/print.\(isBroken)"
      _ = try await machine.run(isBroken ? "touch broken" : "rm broken told")
      let command = receipt.runCommand("echo said", timeoutSeconds: 5)
      #expect(try await send(command, to: machine).state == .done(exit: 0))
      // The outcome is synced last, in the background, so wait for it.
      for _ in 0..<500 where machine.text("told") == nil { try await Task.sleep(for: .milliseconds(20)) }
      #expect(try await send(receipt.askCommand, to: machine).state == .done(exit: 0))
      _ = try await machine.run("echo another-boot > \(place).boot")
      let state = try await send(receipt.askCommand, to: machine).state
      #expect((state == .done(exit: 0)) == !isBroken, "\(state)")
    }
  }
}
