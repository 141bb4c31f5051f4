import Glibc
import Model
import Platform
import TestSupport
import Testing

@Suite(.enabled(if: WorkerBench.isPossible)) struct WorkerTests {
  @Test func aWorkerDoesWhatAnOperatorQueued() async throws {
    let bench = try WorkerBench()
    let run = try await bench.queue(["run", "solo/mark", "--yes"], variables: ["SUDO_USER": "alice"])
    #expect(try await bench.standing(of: run) == "waits for a worker" && bench.marks(of: run) == [])
    #expect(try await bench.belay("status").out.contains(run))
    #expect(try await bench.belay("plan", "solo/mark").out.contains("in the queue for this cluster"))
    try bench.start("bob", ["watch", run])
    try await bench.wait { bench.text("bob.log").contains("waits for a worker") }
    try await bench.drain()
    #expect(try await bench.standing(of: run) == "done" && bench.marks(of: run) == ["first", "second"])
    try await bench.wait { bench.text("bob.log").contains("every verification passed") }
    #expect(try await bench.belay("runs").out.contains(Host.isRoot ? "alice" : Host.userName))
    #expect(try await bench.belay("queue", "cancel", run).exit == 4)
  }

  @Test("guarantee 3: the run of a killed worker goes on, and no act runs twice", arguments: ["w1", "w2"])
  func aKilledWorker(successor: String) async throws {
    let bench = try WorkerBench()
    let run = try await bench.heldRun()
    #expect(try await bench.belay(as: "w1", "worker").exit == 8, "two workers in one directory")
    bench.stop("w1")
    try bench.release()
    if successor != "w1" { try bench.skipAhead() }
    try await bench.drain(as: successor)
    #expect(try await bench.standing(of: run) == "done" && bench.marks(of: run) == ["first", "second"])
    #expect(try await bench.belay("journal", "verify", run).exit == 0)
  }

  @Test func aWorkerThatDiesBeforeItsFirstRecordLeavesNoLock() async throws {
    let bench = try WorkerBench()
    let look =
      "steps:\n  look: { diagnose: Wait, at: members, run: 'while [ -e ~/hold ]; do sleep 0.1; done' }\n"
    _ = try bench.scratch.write(
      WorkerBench.runbook.replacing("steps:\n", with: look), to: "runbooks/solo/mark.yaml")
    let run = try await bench.queue()
    _ = try bench.scratch.write("", to: "hold")
    try bench.start("w1")
    try await bench.wait { try await bench.belay("locks").out.contains("held by run \(run)") }
    bench.stop("w1")
    try bench.release()
    try bench.skipAhead()
    try await bench.drain()
    #expect(try await bench.standing(of: run) == "done" && bench.marks(of: run) == ["first", "second"])
  }

  @Test func aStoppedWorkerFinishesItsRunAndTakesNoOther() async throws {
    let bench = try WorkerBench()
    let (run, next) = (try await bench.heldRun(), try await bench.queue())
    bench.send(SIGTERM, to: "w1")
    try await bench.wait { bench.text("w1.log").contains("stops after its current run") }
    try bench.release()
    try await bench.wait { !bench.isRunning("w1") }
    #expect(bench.marks(of: run) == ["first", "second"] && bench.marks(of: next) == [])
  }

  @Test(arguments: [false, true]) func aCancelledRunIsRolledBack(isWorkerDead: Bool) async throws {
    let bench = try WorkerBench()
    let (run, next) = (try await bench.heldRun(), try await bench.queue())
    if isWorkerDead { bench.stop("w1") }
    #expect(try await bench.belay("queue", "cancel", next).err.contains("it has changed nothing"))
    #expect(try await bench.belay("queue", "cancel", run).err.contains("A worker rolls it back"))
    if isWorkerDead { try bench.start("w1") }
    try await bench.wait { try await bench.standing(of: run) == "rolled back" }
    #expect(bench.marks(of: run) == ["first", "undone"] && bench.marks(of: next) == [])
  }

  @Test(arguments: ["rollback", "unlock"]) func workersLeaveARunToTheOperatorWhoSteppedIn(command: String)
    async throws
  {
    let bench = try WorkerBench()
    let run = try await bench.heldRun()
    bench.stop("w1")
    try bench.release()
    let words =
      command == "unlock"
      ? ["c1", "--because", "it is dead", "--confirm", "take c1 from run \(run)"] : [run, "--yes"]
    let done = try await bench.belay([command] + words)
    #expect(done.exit == 0, "\(done)")
    try await bench.drain(as: "w1")
    let standing = try await bench.standing(of: run)
    #expect(standing.contains(command == "unlock" ? "was unlocked during the run" : "taken over by"))
    #expect(!bench.marks(of: run).contains("second"))
    #expect(try await bench.belay("locks").out.contains("free"))
  }

  @Test("guarantee 9: a worker applies no stale or expired plan, and tells the team")
  func staleAndExpired() async throws {
    let bench = try WorkerBench(settings: "notify: cat >> notices")
    let (stale, late, early) = (
      try await bench.queue(), try await bench.queue("--expires", "1s"),
      try await bench.queue("--at", "2200-01-01 02:00 UTC")
    )
    _ = try bench.scratch.write(
      WorkerBench.runbook.replacing(" first $", with: " other $"), to: "runbooks/solo/mark.yaml")
    try await bench.wait { try await bench.standing(of: late).hasPrefix("expired") }
    try await bench.drain()
    #expect(try await bench.standing(of: stale).hasPrefix("this plan is stale"))
    #expect(try await bench.standing(of: early) == "starts at 2200-01-01 02:00 UTC")
    try await bench.wait {
      ["this plan is stale", "expired: it did not start"].allSatisfy(bench.text("notices").contains)
    }
    #expect(try await bench.belay("watch", late).exit == 4 && bench.text("marks") == "")
    #expect(try await bench.belay("runs").out == "")
  }

  /// All users of a machine can read the arguments of its programs.
  @Test func theURLOfANoticeIsInNoArguments() async throws {
    let receiver = PostReceiver()
    let bench = try WorkerBench(settings: "notify: \(try await receiver.address())/private-hook")
    _ = try await bench.queue()
    try bench.sql("UPDATE belay_queue SET expires = now()")
    let traced = try await bench.team.belay(
      ["worker", "--drain"], through: ["strace", "-f", "-s", "999", "-e", "trace=execve", "-o", "calls"])
    #expect(try await receiver.post()["path"] == "/private-hook", "\(traced)")
    #expect(bench.text("calls").contains("\"curl\"") && !bench.text("calls").contains("private-hook"))
    #expect(try await !Subprocess("pg_dump", [bench.database]).run().stdout.text.contains("private-hook"))
  }

  @Test func aRunWaitsForNodesThatAreUnreachable() async throws {
    let bench = try WorkerBench()
    let run = try await bench.queue()
    bench.sshd.stop()
    try await bench.drain()
    #expect(try await bench.standing(of: run).hasPrefix("waits for a worker: "))
    try bench.sshd.start()
    try bench.skipAhead()
    try await bench.drain(as: "w2")
    #expect(try await bench.standing(of: run) == "done")
  }

  @Test func timesAreLocalAndKeepToTheWindow() async throws {
    let bench = try WorkerBench(settings: "queue: { window: Sat 22:00-02:00 Europe/Berlin }")
    func queue(at time: String) async throws -> ApprovalBench.Ended {
      try await bench.belay(["run", "solo/mark", "--yes", "--at", time], variables: ["TZ": "Europe/Berlin"])
    }
    let sunday = try await queue(at: "2036-07-06 01:00")
    #expect(
      sunday.err.contains("at 2036-07-05 23:00 UTC") && sunday.err.contains("not after 2036-07-06 00:00 UTC"),
      "\(sunday)")
    let winter = try await queue(at: "2036-12-07 02:00")
    #expect(winter.exit == 4 && winter.err.contains("--at '2036-12-13 21:00 UTC'"), "\(winter)")
    for wrong in ["2001-01-06 23:00", "2036-02-30 23:00", "25:00", "soon"] {
      #expect(try await queue(at: wrong).exit == 2)
    }
  }

  @Test("guarantee 13: secrets come from the worker, and answers from the operator")
  func secretsAndAnswers() async throws {
    let bench = try WorkerBench()
    let more = """
      danger: lose it
      inputs: { word: { type: secret } }
      steps:
        sure: { approve: Go on? }
        tell: { act: Tell it, at: members, run: tee ~/told, stdin: "${word}", rollback: { run: rm -f ~/told } }

      """
    _ = try bench.scratch.write(
      WorkerBench.runbook.replacing("steps:\n", with: more), to: "runbooks/solo/mark.yaml")
    let (words, own) = (["run", "solo/mark", "--yes"], ["BELAY_VAR_word": "of-the-laptop"])
    #expect(try await bench.belay(words + ["--queue"], variables: own).err.contains("not confirmed"))
    let answered = try await bench.queue(
      words + ["--confirm", "lose it", "--approve", "sure"], variables: own)
    let open = try await bench.queue(words + ["--confirm", "lose it"], variables: own)
    try await bench.drain(variables: ["BELAY_VAR_word": "of-the-worker"])
    #expect(try await bench.standing(of: answered) == "done" && bench.text("told") == "of-the-worker")
    #expect(try await bench.standing(of: open) == "waits for an approval at sure")
    let dump = try await Subprocess("pg_dump", [bench.database]).run().stdout.text
    #expect(dump.contains(answered) && !dump.contains("of-the-"))
  }

  @Test("guarantee 9: the queue cannot bypass approvals")
  func approvals() async throws {
    let rule = "approvals: { required: 1, allowed_signers: signers }"
    let bench = try WorkerBench(settings: rule)
    #expect(try await bench.belay("run", "solo/mark", "--yes", "--queue").exit == 4)
    _ = try bench.scratch.write(bench.text("inventory.yaml").replacing(rule, with: ""), to: "lax.yaml")
    let lax = try await bench.queue("-i", "lax.yaml")
    #expect(
      try await bench.belay("plan", "solo/mark", "--out", "the.plan", "--key", bench.team.keyFile("alice"))
        .exit == 0)
    #expect(try await bench.belay("apply", "the.plan", "--queue").exit == 4)
    #expect(try await bench.team.approve(by: "bob").exit == 0)
    let unsigned = try await bench.queue(["apply", "the.plan"])
    try bench.sql("DELETE FROM belay_plan_files WHERE name <> 'plan'")
    try await bench.drain()
    #expect(try await bench.standing(of: lax).contains("the worker uses inventory.yaml"))
    #expect(
      try await bench.standing(of: unsigned).contains("needs the approval") && bench.text("marks") == "")
    let signed = try await bench.queue(["apply", "the.plan"])
    try await bench.drain()
    #expect(try await bench.standing(of: signed) == "done")
  }

  @Test func afterAChangeOfTheFilesACancelStillRollsBack() async throws {
    let bench = try WorkerBench(settings: "notify: cat >> notices")
    let run = try await bench.heldRun()
    bench.stop("w1")
    _ = try bench.scratch.write(bench.text("inventory.yaml") + "# new\n", to: "inventory.yaml")
    try await bench.drain(as: "w1")
    try await bench.wait { bench.text("notices").contains("a worker cannot continue it") }
    #expect(try await bench.belay("queue", "cancel", run).exit == 0)
    try bench.skipAhead()
    try await bench.drain()
    #expect(
      try await bench.standing(of: run) == "rolled back" && bench.marks(of: run) == ["first", "undone"])
  }

  @Test func aWorkerMayHaveAnotherHome() async throws {
    let bench = try WorkerBench()
    _ = try bench.scratch.write(
      bench.text("inventory.yaml").replacing(bench.sshd.directory, with: "~"), to: "inventory.yaml")
    try FixtureProcess.run([
      "/bin/cp", bench.sshd.identityFile, bench.sshd.knownHostsFile, bench.scratch.path,
    ])
    let run = try await bench.queue()
    try await bench.drain(variables: ["HOME": bench.sshd.directory])
    #expect(try await bench.standing(of: run) == "done")
  }

  /// A forged journal can name the digests of the right files, and have any command as a check.
  @Test("guarantee 9: where approvals are needed, no other machine continues an unsigned plan")
  func aPlanWithoutActs() async throws {
    let bench = try WorkerBench(settings: "approvals: { required: 1, allowed_signers: signers }")
    let steps = "steps:\n  sure: { approve: Go on? }\n  look: { verify: Look, at: members, run: id }\n"
    _ = try bench.scratch.write("runbook: solo/mark\nsummary: Look.\n\(steps)", to: "runbooks/solo/mark.yaml")
    #expect(try await bench.belay("run", "solo/mark", "--yes", "--queue").err.contains("only signed plans"))
    #expect(try await bench.belay("run", "solo/mark", "--yes").exit == 7)
    let run = String(try await bench.belay("runs").out.prefix { $0 != " " })
    let resumed = try await bench.belay(as: "bob", "resume", run, "--approve", "sure")
    #expect(resumed.exit == 4 && resumed.err.contains("only signed plans"), "\(resumed)")
  }

  @Test func aWorkerLoadsOnlyItsOwnRunbooks() async throws {
    let bench = try WorkerBench()
    _ = try bench.scratch.write(
      WorkerBench.runbook.replacing("solo/mark", with: "solo/own"), to: "mine/solo/own.yaml")
    let run = try await bench.queue(["run", "solo/own", "--yes"], variables: ["BELAY_RUNBOOKS": "mine"])
    try await bench.drain()
    #expect(try await bench.standing(of: run).hasPrefix("workers do not load") && bench.text("marks") == "")
  }

  @Test func aWorkerSurvivesChangesOfTheSchema() async throws {
    let bench = try WorkerBench()
    let (run, next) = (try await bench.heldRun(), try await bench.queue())
    for table in ["queue", "runs", "records"] {
      try bench.sql("ALTER TABLE belay_\(table) ADD COLUMN later text")
    }
    try bench.sql("UPDATE belay_schema SET version = 99")
    try WorkerBench.server.get().cutConnections(to: bench.database)
    try bench.release()
    try await bench.wait { try await bench.standing(of: next) == "done" }
    #expect(bench.marks(of: run) == ["first", "second"])
    try bench.sql("UPDATE belay_schema SET oldest = 99")
    try await bench.wait { bench.text("w1.log").contains("upgrade belay") }
  }
}
