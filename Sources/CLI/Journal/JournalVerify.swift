import Execution
import Journal
import Model
import Planning
import Platform
import Report
import Signing

extension JournalTask {
  static let verify = JournalTask(
    name: "verify", usage: "RUN [--head NUMBER:HASH|FILE] [--allowed-signers FILE] [--json]",
    flags: [.head, .sealers, .json]
  ) { path, arguments, session in
    let saved = try arguments.value(.head).map { try SavedHead($0) }
    var check = try JournalCheck(path, expecting: saved?.head)
    check.link()
    if arguments.has(.sealers), saved?.seal == nil, check.isSound, check.signatures.isEmpty {
      throw UsageError(
        "--allowed-signers says who may sign plans and seal journals, and the plan of this run is not signed; add "
          + "--head FILE with a file that `belay journal seal` wrote")
    }
    try await check.approvals(arguments.value(.sealers))
    if let seal = saved?.seal { try await check.seal(seal, arguments.value(.sealers)) }
    session.print(arguments.has(.json) ? check.json : check.text)
    return check.isSound ? .done : .journal
  }
}

/// The results of a verification, including what it could not check.
struct JournalCheck {
  let path: String
  private let report: VerificationReport
  private(set) var start: RunLog.Start?
  /// The signatures of the plan's author and approvers.
  private(set) var signatures: [PlanSignature] = []
  var found: [String]
  var checked: [String]
  var notChecked: [String]
  private var sealedBy: String?

  var isSound: Bool { found.isEmpty }

  /// Checks the hash chain and the events.
  init(_ path: String, expecting head: JournalHead? = nil) throws {
    self.path = path
    report = try JournalVerification.verify(path, expecting: head)
    found = report.findings.map(\.description)
    if report.findingCount > found.count {
      found.append("\(report.findingCount - found.count) more of the kind")
    }
    checked = report.checked
    notChecked = report.notChecked
    replay()
  }

  /// Replays the events: even with a valid hash chain, their order may be impossible or the plan a different one.
  private mutating func replay() {
    guard report.isSound else {
      notChecked.append("what the records say: they cannot be relied on")
      return
    }
    do {
      let replay = try RunStore().replay(path)
      start = replay.start
      checked.append(
        "that the plan has the digest that is named, and that each event may follow those before")
      signatures = replay.machine.signatures
    } catch is RunLog.Unreadable
      where (try? JournalReader.read(path).records.first?.kind) == LocksLog.startKind
    {
      checked.append("that it is the log of `belay unlock`, not a run")
    } catch JournalError.tooLargeToLoad(_, let limit) {
      notChecked.append("what the records say: more than \(byteSize(limit)) are not read at once")
    } catch {
      found.append("\(error)")
    }
  }

  /// Checks the signature of a seal.
  mutating func seal(_ seal: Seal, _ signers: String?) async throws {
    if let run = start?.run, run != seal.run {
      found.append("the seal is of run \(seal.run), and this journal is of run \(run)")
    }
    let keygen = SSHKeygen(forJournals: ())
    switch try await keygen.verify(seal.signature, of: seal.message, allowedOrAnyKey: signers.map(Self.list))
    {
    case .bad(let why): found.append("the signature of the seal is not valid: \(why)")
    case .good(let principals, let fingerprint):
      let who = principals.first.map { "by \($0), key \(fingerprint)" } ?? "with key \(fingerprint)"
      sealedBy = who
      checked.append("the seal of the saved head: signed \(who), at \(seal.time) by the signer's clock")
      if signers == nil {
        notChecked.append("whose key sealed the head: check this with `--allowed-signers FILE`")
      }
    }
  }

  /// The results, each with its kind.
  var rows: [(label: String, text: String)] {
    (report.head.map { [("head", $0.description)] } ?? []) + found.map { ("found", $0) }
      + checked.map { ("checked", $0) } + notChecked.map { ("not checked", $0) }
  }

  var verdict: String { isSound ? "sound, \(report.recordCount) records" : "DAMAGED" }

  var text: String {
    let lines = rows.map { label, text in
      "  \(label.padding(to: 13))\(text)"
    }
    return (["\(path): \(verdict)"] + lines).map(visible).joined(separator: "\n")
  }

  var json: String {
    jsonLine([
      "format": 1, "journal": path, "sound": isSound, "records": report.recordCount,
      "head": report.head?.description, "findings": found, "checked": checked, "not_checked": notChecked,
      "sealed": sealedBy,
    ])
  }
}
