import CLI
import Model
import Platform

@main struct Belay {
  /// Must be synchronous, so that it runs on the main thread: new threads inherit the signals that it blocks. An
  /// asynchronous `main` would run on another thread, and Ctrl-C would end the process at once.
  static func main() {
    let words = Array(CommandLine.arguments.dropFirst())
    // Answer before starting threads and signal handling, which would take a third of the time.
    if let code = CommandLineTool.answerAtOnce(words) { exitNow(code.rawValue) }
    reserveHeap()
    SignalWatch.begin()
    Task.detached {
      let code = await CommandLineTool.run(words).rawValue
      BackgroundOutput.drain()
      exitNow(code)
    }
    waitForever()
  }
}
