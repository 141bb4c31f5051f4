import Model
import NodeScripts
import Platform
import TestSupport
import Testing

/// A database can outlive its unit. Its data is then neither moved nor wiped.
@Suite struct DirectoryInUseTests {
  @Test(arguments: [
    NodeScript.move.command(["act", "data", "data.aside", "since", "ok"]),
    NodeScript.wipe.command(["act"]) + #" "$(pwd -P)/data" db "" run task"#,
  ])
  func anOpenFileStopsTheAct(command: String) async throws {
    let machine = try LocalShell()
    try machine.installSystemd()
    try await machine.unit("db", active: "inactive", enabled: "enabled")
    let refused = try await machine.run("mkdir data; echo x > data/x; exec 3< data/x; \(command)")
    #expect(refused.stderr.text.contains("has files open in"), "\(refused)")
    let server = try await machine.run(
      """
      (cd data && exec setsid sleep 60) >/dev/null 2>&1 &
      for _ in $(seq 500); do [ "$(cat /proc/$!/comm)" = sleep ] || sleep 0.02; done
      (\(command)); kill $!; wait
      """)
    #expect(server.stderr.text.contains("(sleep) works in"), "\(server)")
    #expect(try await machine.run("cat data/x").stdout.text == "x\n")
    #expect(try await machine.run("\(command); ls data/x").stdout.text.isEmpty)
  }

  @Test func aServerBelowTheDirectoryStopsTheMove() async throws {
    let move = NodeScript.move.command(["act", "data", "data.aside", "since", "ok"])
    let server = "mkdir -p data/pd; cd data/pd; setsid sleep 5 >/dev/null 2>&1 & cd ../..; sleep 1"
    let result = try await LocalShell().run("\(server); (\(move)); ls -d data*")
    #expect(result.stdout.text == "data\n", "\(result)")
  }

  @Test func anOpenFileIsNotMovedItself() async throws {
    let move = NodeScript.move.command(["act", "db", "db.aside", "since", "ok"])
    let result = try await LocalShell().run("echo x > db; exec 3< db; (\(move)); ls db*")
    #expect(result.stdout.text == "db\n", "\(result)")
  }

  @Test func anOpenFileStopsTheUndo() async throws {
    let machine = try LocalShell()
    let undo = NodeScript.move.command(["undo", "data", "data.aside", "since", "missing"])
    let refused = try await machine.run("mkdir data data.aside; echo new > data/x; exec 3< data/x; \(undo)")
    #expect(refused.stderr.text.contains("has files open in"), "\(refused)")
    #expect(try await machine.run("cat data/x").stdout.text == "new\n")
  }
}
