import Expressions
import Model

/// belay lets some programs take any value, because they run none of it. A function of `before_run` with such a name
/// replaces the program for all commands, and might run the value.
func beforeRunRule(_ system: ClusterSystem) -> [Diagnostic] {
  guard let before = system.beforeRun else { return [] }
  return ShellScript.read(before.text).commands.filter(\.definesFunction).compactMap { command in
    guard let name = command.words.first, takesData(name.text), !system.dataPrograms.contains(name.text)
    else { return nil }
    return Diagnostic(
      .error, "reserved-name", "\"before_run\" replaces the program \(name.text)",
      at: before.location(atByte: name.range.lowerBound),
      help: "give the function another name; if it never runs its arguments as code, list that name in "
        + "\"data_programs\"")
  }
}
