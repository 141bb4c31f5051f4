import Execution
import Journal
import Model
import Platform
import Report
import Signing

extension JournalTask {
  static let seal = JournalTask(
    name: "seal", usage: "RUN [--key FILE] [--out FILE]", flags: [.key, .evidenceOut]
  ) { path, arguments, session in
    // A seal vouches for all records, so verify them before signing.
    let contents = try JournalReader.read(path)
    let start = try RunLog.replay(contents.records).start
    guard let head = contents.head else { throw JournalError.empty(path: path) }
    // The run id must be a single word, because it is part of the signed line.
    guard !start.run.rawValue.isEmpty, start.run.rawValue.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else {
      throw Stop(
        .journal, "\(path) calls its run \"\(start.run)\", which is not a valid run id; nothing was signed")
    }
    var seal = Seal(run: start.run, head: head, time: .now)
    let keygen = SSHKeygen(forJournals: ())
    let key = try await SigningKey.choose(named: arguments.value(.key))
    seal.signature = try await keygen.sign(seal.message, with: key)
    guard case .good(_, let fingerprint) = try await keygen.check(seal.signature, of: seal.message) else {
      throw SSHKeygen.Problem("ssh-keygen does not accept the signature that it made with \(key.label)")
    }
    do throws(SystemError) { try seal.keep(besides: path, fingerprint) } catch {
      session.say("no copy of the seal stays beside the journal: \(visible(error.description))")
    }
    if let out = arguments.value(.evidenceOut) {
      try replaceFile(out, with: Array(seal.text.utf8), mode: 0o644)
    } else {
      session.print(seal.text)
    }
    session.say(
      "sealed \(head.sequence + 1) records of run \(start.run) with key \(fingerprint); keep the seal out of reach of those who can "
        + "change the journal, and check with: belay journal verify \(start.run) --head "
        + visible(arguments.value(.evidenceOut) ?? "FILE"))
    return .done
  }
}
