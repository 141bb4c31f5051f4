package import Model
import NodeScripts
package import Transport

/// Asks the script that keeps the lock on each node.
package enum LockScript {
  package static func read(_ cluster: ClusterName) -> String { shell(["read", "\(cluster)"]) }

  /// Reads the record for a run that is about to take the lock. Creates the directory if it is missing.
  static func open(_ cluster: ClusterName) -> String { shell(["open", "\(cluster)"]) }

  /// Takes the lock if the node's token is lower, and the lock is free or its token is at most `over`.
  /// Renews the heartbeat if this run has the lock already.
  package static func take(_ fence: Fence, run: RunID, over: Int, leaseSeconds: Int, note: LockNote) -> String
  {
    shell(["take", "\(fence.cluster)", "\(fence.token)", "\(run)", "\(over)", "\(leaseSeconds)", note.text])
  }

  /// Restores the previous record after a failed attempt to take the lock. No act has used its token.
  package static func giveBack(_ fence: Fence, run: RunID, note: LockNote) -> String {
    shell(["give-back", "\(fence.cluster)", "\(fence.token)", "\(run)", note.text])
  }

  /// Releases the lock. The token stays.
  package static func release(_ fence: Fence, run: RunID) -> String {
    shell(["let-go", "\(fence.cluster)", "\(fence.token)", "\(run)"])
  }

  private static func shell(_ arguments: [String]) -> String { NodeScript.lock.command(arguments) }

  /// The record after the command, or why the node gave none.
  package static func answer(_ result: CommandResult) -> Result<LockRecord, Unreadable> {
    if result.exit == .status(barredStatus) || result.exit == .status(occupiedStatus) {
      let said = result.stderr.text.split(whereSeparator: \.isNewline).last.map(String.init)
      let isOccupied = result.exit == .status(occupiedStatus)
      return .failure(
        Unreadable(reason: said ?? result.failureText, isBarred: !isOccupied, isOccupied: isOccupied))
    }
    guard result.exit.isSuccess else { return .failure(Unreadable(reason: result.failureText)) }
    let lines = result.stdout.text.split(separator: "\n", omittingEmptySubsequences: false)
    let words = (lines.first ?? "").split(separator: " ", omittingEmptySubsequences: false)
    guard words.count == 4, words[0] == "belay-lock", lines.count > 1, let token = Int(words[1]),
      (0...Fence.limit).contains(token), let lease = Int(words[2])
    else { return .failure(Unreadable(reason: "belay cannot read its answer about the lock")) }
    let run = words[3].isEmpty ? nil : RunID(String(words[3]))
    // More than a whole lease is left only if the node's clock was set back. Such a heartbeat counts as expired.
    let isLeased = run != nil && lease <= ClusterLock.leaseSeconds
    return .success(
      LockRecord(
        token: token, run: run, leaseSeconds: isLeased ? lease : 0, note: LockNote(text: String(lines[1]))))
  }

  package struct Unreadable: Error {
    package var reason: String
    /// Advice for the operator.
    package var help: String?
    /// The node can be reached, but this login may not write the lock there.
    package var isBarred = false
    /// Another run changes another cluster there.
    package var isOccupied = false
  }

  /// Exit statuses of record.sh and lock.sh.
  private static let barredStatus = 77
  private static let occupiedStatus = 78
}
