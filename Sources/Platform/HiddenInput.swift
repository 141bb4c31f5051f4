internal import Glibc
internal import Synchronization

extension StandardStream {
  /// Reads a line from a terminal that does not show what is typed; nil at the end of the input, and after a signal. The
  /// terminal's settings are restored in any case. A run may be going on, and its own handling of signals stays.
  package static func readHiddenLine(after prompt: () -> Void) -> String? {
    var settings = termios()
    guard unsafe tcgetattr(input.rawValue, &settings) == 0 else { return nil }
    let shown = settings
    settings.c_lflag &= ~tcflag_t(ECHO)
    defer { set(shown) }
    let isStopped = Atomic(false)
    return SignalWatch.calling({
      set(shown)
      isStopped.store(true, ordering: .releasing)
    }) {
      set(settings)
      prompt()
      while !input.isReadable {
        if isStopped.load(ordering: .acquiring) { return nil }
        usleep(50_000)
      }
      return readLine(strippingNewline: true)
    }
  }

  private static func set(_ settings: termios) {
    var settings = settings
    _ = unsafe tcsetattr(input.rawValue, TCSADRAIN, &settings)
  }
}
