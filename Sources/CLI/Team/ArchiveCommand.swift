import Journal
import Model
import Platform
import Postgres
import Report

extension Flag {
  static let olderThan = Flag(
    name: "older-than", value: "DURATION", help: "only runs and plans of this age, such as 365d")
}

extension Command {
  static let archive = Command(
    name: "archive", usage: "DIRECTORY",
    summary: "move old runs and plans from the store of your team to files",
    flags: [.olderThan]
  ) { arguments, session in
    guard arguments.positionals.count == 1, let name = arguments.positionals.first, !name.isEmpty,
      let age = arguments.value(.olderThan).flatMap({ Duration(written: $0) }),
      age < .seconds(36_500 * 86_400)
    else { throw UsageError("usage: belay archive DIRECTORY --older-than 365d") }
    let (store, queue) = try TeamStore.required(for: "`belay archive`")
    let time = try queue.now() + (.zero - age)
    let directory = Path.normalized(name, from: try currentDirectory())
    try makeDirectory(directory)
    var (moved, code) = (0, ExitCode.done)
    for run in try store.runs(endedBefore: time) {
      do {
        let isMoved = try store.archive(run, in: directory) { path in
          let row = RunRow(try RunStore().replay(path))
          return row.hasPendingWork || !row.hasEnded ? nil : row.json
        }
        if isMoved {
          moved += 1
        } else {
          session.say("run \(run) stays in the store: it has something left to do")
        }
      } catch JournalError.system(let error) {
        throw error
      } catch  where store.outage() == nil {
        session.fail("run \(run) stays in the store: \(error)")
        code = .journal
      }
    }
    let plans = try store.archivePlans(before: time, in: directory)
    session.say("moved \(counted(moved, "run")) and \(counted(plans, "plan")) to \(visible(directory))")
    return code
  }
}
