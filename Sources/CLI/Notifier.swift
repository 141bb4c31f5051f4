import Execution
import Journal
import Model
import Platform
import Report

/// Tells a command or a URL of the inventory about a run (`notify:`), in a session of its own and with a time limit. So
/// this neither delays the run nor ends with it. All output and errors go to a log.
struct Notifier: Sendable {
  enum Moment: String, Sendable { case started, waiting, rollback, stopped, ended }

  /// A shell command, or the URL of a webhook.
  let target: String
  let run: RunID
  let runbook: RunbookName
  var cluster: ClusterName?
  var operatorName = Host.userName
  let mask: SecretMask
  let log: String

  private var isURL: Bool { target.hasPrefix("https://") || target.hasPrefix("http://") }

  /// `text`: one sentence for people. `next`: the command to type.
  func tell(_ moment: Moment, _ text: String, next: String? = nil, exit: ExitCode? = nil) {
    let (text, next) = (mask.apply(text), next ?? "belay show \(run)")
    let notice = jsonLine([
      "format": 1, "event": moment.rawValue, "run": run, "runbook": runbook, "cluster": cluster,
      "by": operatorName, "host": Host.name, "text": isURL ? message(text, next) : text, "next": next,
      "exit": exit?.rawValue,
    ])
    // A variable may have 128 KiB, and a notice is much shorter.
    if isURL { return BackgroundPost(url: target, log: log).send(notice) }
    let script = #"printf '%s\n' "$NOTICE" | timeout -k 5 30 /bin/sh -c 'eval "$COMMAND"'"#
    runInBackground(script, with: ["COMMAND": target, "NOTICE": notice], log: log)
  }

  /// Chats show only `text`. In Slack, `<!channel>` would call everybody.
  private func message(_ text: String, _ next: String) -> String {
    let place = cluster.map { " on \($0)" } ?? ""
    return "\(runbook)\(place): \(text)\nnext: `\(next)`"
      .replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(">", with: "&gt;")
  }

  func take(_ event: RunEvent) {
    if case .rollingBack(let reason) = event { tell(.rollback, "rolling back: \(reason)") }
  }

  func ask(_ question: ApprovalQuestion) {
    tell(
      .waiting, "waits for an approval at \(question.step): \(question.title)",
      next: "belay resume \(run) --approve \(question.step)")
  }

  /// A run that has not ended can be resumed, also if another run has taken its lock.
  func end(_ machine: RunMachine, _ summary: RunSummary, _ exit: ExitCode) {
    tell(machine.exitCode == nil ? .stopped : .ended, summary.happened, next: summary.next, exit: exit)
  }
}

extension Cluster {
  /// Nil if the inventory has no `notify:`.
  func notifier(of run: RunID, _ runbook: RunbookName, by operatorName: String, mask: SecretMask) -> Notifier?
  {
    notify.map {
      Notifier(
        target: $0, run: run, runbook: runbook, cluster: name, operatorName: operatorName, mask: mask,
        log: Path.join(RunStore.directory, "notify.log"))
    }
  }
}
