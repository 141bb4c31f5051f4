import Journal
import Loading
import Model
import Platform
import Postgres
import Report
import Synchronization

/// What all commands share: the output streams, the environment and error messages.
struct Session: Sendable {
  let paint: Paint
  let home: String?
  /// Set while a worker does a queued run.
  var assignment: Assignment?
  private let sudoPassword: String?
  private let mask = Shared(SecretMask.none)
  private let outputFailure = Shared<SystemError?>(nil)
  private let area = LiveArea()
  private let records = RecordStream()

  init(noColor: Bool) {
    let wantsColour = !noColor && Host.environment("NO_COLOR") == nil && Host.environment("TERM") != "dumb"
    paint = Paint(isOn: wantsColour && StandardStream.error.isTerminal)
    home = Host.homeDirectory
    sudoPassword = Host.takeEnvironment("BELAY_SUDO_PASSWORD")
    TeamStore.takeVariable()
  }

  /// Prints results to standard output. If the reader has closed the pipe, belay ends like other tools.
  func print(_ text: String) {
    do {
      try StandardStream.output.write(harmless(masked(text.hasSuffix("\n") ? text : text + "\n")))
    } catch {
      noteLostOutput(error)
    }
  }

  private func noteLostOutput(_ error: SystemError) { outputFailure.value = lostOutput ?? error }

  /// Prints the records of a journal from this sequence number on, while the run writes them.
  func printRecords(of journal: String, from first: Int) {
    records.begin(journal, from: first, failed: noteLostOutput)
  }

  /// The last line after the records.
  func closeRecords(with summary: String) { records.end(with: harmless(masked(summary))) }

  /// Returns when all records are printed.
  func finishRecords() async { await records.finish() }

  /// Why not all data could be written, as on a full disk.
  var lostOutput: SystemError? { outputFailure.value }

  /// Prints progress and errors to standard error.
  func say(_ text: String) { write(text.hasSuffix("\n") ? text : text + "\n") }

  /// Prints a question without a line break, so that the answer follows on the same line.
  func write(_ text: String) {
    area.above(harmless(masked(text)), through: Self.toTerminal)
  }

  static func toTerminal(_ text: String) {
    if !BackgroundOutput.say(text) { try? StandardStream.error.write(text) }
  }

  /// Ends the line of a question that gets no answer, so that other output begins on a new line.
  func endQuestion() { area.endQuestion(through: Self.toTerminal) }

  /// Shows these lines below all other output, in place of the last ones; nil removes them.
  func showBelow(_ lines: [String]?) {
    guard let lines else { return area.remove(through: Self.toTerminal) }
    area.show(lines.map { harmless(masked($0)) }, through: Self.toTerminal)
  }

  /// The text without the secrets that this session knows.
  func masked(_ text: String) -> String { mask.value.apply(text) }

  /// Masks these secrets in all further output.
  func hide(_ secrets: SecretMask) { mask.value = secrets }

  func warn(_ text: String, as label: String = "warning") {
    say("\(paint(label, .warning)): \(visible(text))")
  }

  func fail(_ message: String, details: [String] = [], help: String? = nil) {
    say(paint("error", .error) + ": \(visibleLines(message, indent: 2))")
    for detail in details { say("  \(visible(detail))") }
    if let help { say("  help: \(visible(help))") }
  }

  /// Asks the operator at the terminal. Without a terminal belay never waits for an answer.
  func askLine(_ question: String) -> String? {
    guard canAsk else { return nil }
    write("\(question) ")
    return readLine(strippingNewline: true)
  }

  /// Like `askLine`, but the terminal does not show the answer.
  func askHidden(_ question: String) -> String? {
    guard canAsk else { return nil }
    let line = StandardStream.readHiddenLine { write("\(question) ") }
    write("\n")
    return line
  }

  func askSudoPassword(_ question: String) -> String? { sudoPassword ?? askHidden(question) }

  var outputPaint: Paint { Paint(isOn: paint.isOn && StandardStream.output.isTerminal) }
  var tableWidth: Int? { StandardStream.output.isTerminal ? StandardStream.output.size.columns : nil }
  var canAsk: Bool { assignment == nil && StandardStream.input.isTerminal }

  /// Who asked for the run.
  var operatorName: String { assignment?.entry.operatorName ?? Host.userName }

  var library: RunbookLibrary {
    var directories: [String] = []
    if fileKind("runbooks") == .directory { directories.append("runbooks") }
    directories += (Host.environment("BELAY_RUNBOOKS") ?? "").split(separator: ":").map(String.init)
    if let program = Host.executablePath {
      let installed = Path.normalized("../share/belay/runbooks", from: Path.parent(of: program))
      if fileKind(installed) == .directory { directories.append(installed) }
    }
    return RunbookLibrary(directories: directories)
  }

  /// Call this only with the cluster's lock: the run may still be writing its journal.
  func repairJournal(_ path: String) throws {
    guard let repaired = try JournalRepair.repair(path) else { return }
    say("set \(repaired.byteCount) bytes of an incomplete last record aside in \(repaired.savedTo)")
  }

  func report(_ error: any Error) -> ExitCode {
    let stop = Stop(error)
    switch error {
    case let problem as LoadProblem: show(problem.diagnostics, problem.sources)
    case let list as DiagnosticList: show(list.diagnostics, [])
    default: fail(stop.message, details: stop.details, help: stop.help)
    }
    return stop.code
  }

  func show(_ diagnostics: [Diagnostic], _ sources: [SourceFile]) {
    say(renderDiagnostics(diagnostics, sources: sources, colour: paint.isOn))
  }
}

/// One value for all threads and for all copies of its owner.
final class Shared<Wrapped: Sendable>: Sendable {
  private let mutex: Mutex<Wrapped>

  init(_ value: Wrapped) { mutex = Mutex(value) }

  var value: Wrapped {
    get { mutex.withLock { $0 } }
    set { mutex.withLock { $0 = newValue } }
  }
}
