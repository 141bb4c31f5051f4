/// A program that runs another one, which it gets as arguments: `sudo`, `timeout`, `env`.
package struct Wrapper: Sendable {
  /// Options whose value is the next word.
  package var valued: Set<String> = []
  /// The number of other arguments before the program.
  package var operands = 0
  /// With only these options, the wrapper passes any text on as data. Nil if belay does not rely on that.
  var harmless: Set<String>?

  package static let all: [String: Wrapper] = [
    "sudo": Wrapper(
      valued: ["-u", "-g", "-h", "-p", "-C", "-T", "-U", "-D", "-R", "--user", "--group"],
      harmless: ["-n", "-H", "-u", "-g"]),
    "timeout": Wrapper(
      valued: ["-s", "-k", "--signal", "--kill-after"], operands: 1,
      harmless: ["--foreground", "--preserve-status", "-s", "-k"]),
    "flock": Wrapper(valued: ["-w", "-E"], operands: 1, harmless: ["-n", "-x", "-s", "-w", "-E"]),
    "nice": Wrapper(valued: ["-n"], harmless: ["-n"]),
    "env": Wrapper(valued: ["-u", "-C", "-S"], harmless: []),
    "exec": Wrapper(valued: ["-a"], harmless: []),
    "nohup": Wrapper(harmless: []), "command": Wrapper(harmless: []),
    "time": Wrapper(), "setsid": Wrapper(), "busybox": Wrapper(), "builtin": Wrapper(),
    "systemd-run": Wrapper(valued: ["-u", "--unit", "-p", "--property", "-E", "--on-active", "--on-calendar"]
    ),
    "doas": Wrapper(valued: ["-u", "-C"]),
    "ionice": Wrapper(valued: ["-c", "-n"]),
    "stdbuf": Wrapper(valued: ["-i", "-o", "-e"]),
    "xargs": Wrapper(valued: ["-n", "-P", "-I", "-d", "-L", "-s", "-E", "-a"]),
  ]
}

/// Programs that run the argument after `-c` as a shell script.
package let shells: Set<String> = ["sh", "bash", "dash", "ash", "ksh", "zsh"]
