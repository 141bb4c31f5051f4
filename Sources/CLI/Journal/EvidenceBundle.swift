import Execution
import Hashing
import Journal
import Model
import Planning
import Platform
import Report
import Signing

/// The evidence of one run for an auditor: files by name, and what is missing from the bundle.
struct EvidenceBundle {
  private(set) var files: [(name: String, content: [UInt8])] = []
  private(set) var leftOut: [String] = []
  let run: RunID
  let head: JournalHead
  private let ended: Timestamp

  /// belay loads no runbook file larger than this, so a larger file is not the original.
  private static let sourceLimit = 16 << 20

  /// Checks a journal with only `sh` and `sha256sum`. docs/journal-format.md shows the same script.
  static let chainScript = PackageResources.chain_sh

  init(_ path: String) throws {
    let contents = try JournalReader.read(path)
    let replay = try RunLog.replay(contents.records)
    guard let first = contents.records.first, let head = contents.head else {
      throw JournalError.empty(path: path)
    }
    (run, self.head) = (replay.start.run, head)
    ended = contents.records.last?.time ?? first.time
    // The run may still be writing its journal. Pack only the records that were read above.
    let journal = try readFile(path, limit: JournalFormat.loadByteLimit)
    let lineEnds = journal.indices.filter { journal[$0] == UInt8(ascii: "\n") }.prefix(contents.records.count)
    files.append(("journal.jsonl", lineEnds.last.map { Array(journal[...$0]) } ?? []))
    if let tail = contents.tornTail {
      leftOut.append("\(byteSize(tail.byteCount)) of an incomplete record at the end of the journal")
    }
    if replay.machine.exitCode == nil {
      leftOut.append("the end of the run: it had not ended when this was packed")
    }
    let begun = try RunLog.beginning(contents.records)
    files.append(("plan.json", Array(((begun?.data["plan"] ?? .null).json() + "\n").utf8)))
    files.append(("plan.reviewed", try replay.start.plan.digestInput()))
    files.append(("chain.sh", Self.chainScript))
    let sources = addSources(replay.start)
    addApprovals(replay)
    for (name, seal) in Seal.all(of: path) {
      files.append(("seals/\(Self.plain(name))", Array(seal.text.utf8)))
    }
    let manifest = jsonLine([
      "format": 1, "run": run, "head": head.description, "plan_digest": replay.start.planDigest,
      "packed_by": Version.line, "sources": sources, "left_out": leftOut,
    ])
    files.append(("manifest.json", Array((manifest + "\n").utf8)))
    files.append(("VERIFY.md", Array(instructions(for: replay.start.plan).utf8)))
    files.sort { $0.name < $1.name }
    let sums = files.map { "\(sha256($0.content).hex)  \($0.name)\n" }.joined()
    files.append(("SHA256SUMS", Array(sums.utf8)))
  }

  /// How to check this bundle with standard tools. The commands contain no text from the journal.
  private func instructions(for plan: Plan) -> String {
    func has(_ name: String) -> Bool { files.contains { $0.name.hasPrefix(name) } }
    func quoted(_ text: String) -> String { "`\(visible(text).replacing("`", with: "'"))`" }
    let conditions = [
      "{if sources} ": has("sources/"), "{if seals} ": has("seals/"),
      "{if approvals} ": plan.approval != nil || has("approvals/"),
    ]
    let signers =
      has("allowed_signers")
      ? "`allowed_signers` is the list with which belay checked the signatures then; prefer your own."
      : "The list of signers is not in the bundle: set `SIGNERS` to yours."
    let noSeal =
      "There is no seal in this bundle: without a `HEAD` of your own, a journal that was cut or rewritten as a whole looks sound."
    let body = String(decoding: PackageResources.verify_md, as: UTF8.self).split(separator: "\n## ")
      .compactMap { section in
        guard let (mark, holds) = conditions.first(where: { section.hasPrefix($0.key) }) else {
          return section
        }
        return holds ? section.dropFirst(mark.count) : nil
      }
      .joined(separator: "\n## ").replacing("{head}", with: head.description)
      .replacing("{signers}", with: signers).replacing("{seals}", with: has("seals/") ? "" : noSeal)
    return "# How to check the evidence of run \(quoted(run.rawValue))\n\n\(body)\n"
      + (leftOut.isEmpty ? "Nothing was left out.\n" : "Left out:\n\n")
      + leftOut.map { "- \(quoted($0))\n" }.joined()
  }

  /// Nil if a file does not fit the tar format.
  func archive() -> [UInt8]? {
    var archive = UstarArchive(modified: Int(ended.millisecondsSince1970 / 1000))
    let folder = "belay-\(Self.plain(run.rawValue).prefix(40))"
    for file in files where !archive.add("\(folder)/\(file.name)", file.content) { return nil }
    archive.finish()
    return archive.bytes
  }

  /// Adds the files that the plan was made from, if they have not changed since.
  private mutating func addSources(_ start: RunLog.Start) -> [Value] {
    start.plan.sources.sorted { $0.key < $1.key }.enumerated().map { index, source in
      let (path, digest) = source
      let name = "sources/\((index + 1).padded(to: 2))-\(Self.plain(Path.name(of: path)))"
      var why: String?
      do throws(SystemError) {
        let content = try readFile(Path.normalized(path, from: start.directory), limit: Self.sourceLimit)
        if sha256(content).hex == digest {
          files.append((name, content))
        } else {
          why = "it has changed since the plan was made"
        }
      } catch {
        why = error.description
      }
      if let why { leftOut.append("\(path): \(why)") }
      return Value(fields: ["path": path, "sha256": digest, "file": why == nil ? name : nil, "left_out": why])
    }
  }

  /// Adds the signatures with the signed texts, and the allowed-signers file if it has not changed since.
  private mutating func addApprovals(_ replay: RunLog.Replay) {
    let signatures = replay.machine.signatures
    for (index, signature) in signatures.enumerated() {
      files.append(("approvals/\(index).statement", Array(signature.message.utf8)))
      files.append(("approvals/\(index).sig", Array(signature.signature.utf8)))
    }
    guard let used = signatures.first?.allowedSigners, let path = replay.start.plan.approval?.allowedSigners
    else { return }
    do throws(SystemError) {
      let list = try readFile(
        Path.normalized(path, from: replay.start.directory), limit: AllowedSigners.sizeLimit)
      if sha256(list).hex == used {
        files.append(("allowed_signers", list))
      } else {
        leftOut.append("\(path): the list of signers has changed since belay checked the approvals")
      }
    } catch {
      leftOut.append(error.description)
    }
  }

  /// A file name without characters that a shell, tar or Markdown could interpret.
  private static func plain(_ name: String) -> String {
    let plain = name.map { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) ? $0 : "_" }
    return String(plain.suffix(50).drop { $0 == "." || $0 == "-" })
  }
}
