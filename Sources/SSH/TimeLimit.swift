import Model
package import Transport

extension CommandRequest {
  /// The line for the node's login shell. The node ends the command soon after belay's own timeout, together with
  /// everything that the command has started. It does so even if the connection is gone.
  package var lineForNode: String {
    guard endsOnNode else { return command }
    let limit = max(timeout, .zero).milliseconds / 1000 + 2
    return "exec timeout -k 5 \(limit) sh -c \(Self.limitedWord) belay \(shellWord(command))"
  }

  private static let limitedWord = shellWord(limited)

  /// busybox's `timeout` ends only the process that it started, and coreutils' `timeout` waits for no other process. So
  /// the shell signals its whole process group, if that group belongs to the command. `timeout` signals twice, and the
  /// second signal must not interrupt `read`. When belay has closed the connection, the shell's own message that its child
  /// was terminated must not end the shell (SIGPIPE) before it has ended the rest.
  private static let limited = """
    exec 3<&0
    trap 'trap "" TERM
      read -r _ _ _ _ group _ < /proc/$$/stat
      case $group in $$|$PPID) kill 0; sleep 3; kill -9 0 ;; esac
      exit 143' TERM
    eval "$1" <&3 3<&- &
    exec 3<&-
    trap "" PIPE
    wait $!
    """
}
