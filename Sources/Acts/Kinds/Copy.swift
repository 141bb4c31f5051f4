package import Model
import YAML

/// `copy: { from: files/ca.crt, path: /etc/ssl/ca.crt }`: copies a file from the controller, also a binary one.
struct CopyAct: WrittenAct {
  static let key = "copy"

  var from: ScalarText
  var path: ScalarText
  var mode: String?
  var owner: String?

  static func shape(_ files: RunbookFiles) -> Shape<Self> {
    .mapping("a mapping with \"from\" and \"path\"") { keys in
      let from = keys.required(
        "from", Shape<ScalarText>("the path of a file here", read: Shape<ScalarText>.text.read))
      let path = keys.required("path", .text)
      let mode = keys.optional("mode", .fileMode)
      let owner = keys.optional("owner", .fileOwner)
      guard var from, let path else { return nil }
      do throws(FileProblem) {
        // A path with references is looked up later, when the values are known.
        if !from.text.contains("${") { from = ScalarText(try files.path(from.text), at: from.location) }
        return Self(from: from, path: path, mode: mode, owner: owner)
      } catch {
        keys.problems.report(error.diagnostic(at: from.location))
        return nil
      }
    }
  }

  var texts: [ScalarText] { [from, path] }

  func planned(on site: some PlanningSite) -> TaskKind {
    var copy = PlannedCopy(source: site.text(from), path: site.text(path), mode: mode, owner: owner)
    copy.previous = site.expected(.path(copy.path))?.path
    let source = site.now(.local(copy.source))
    if case .local(let digest)? = source { copy.content = digest }
    if let reason = source?.failure { site.refuse(reason, on: nil) }
    if let reason = copy.previous?.obstacle(toWriting: copy.path) { site.refuse(reason) }
    return .copy(copy)
  }
}

package struct PlannedCopy: PlannedAct, Codable, Hashable {
  /// A path on the controller.
  var source: String
  package var path: String
  var mode: String?
  var owner: String?
  /// Nil if the file could not be read.
  package var content: FileDigest?
  var previous: PathState?

  package var probes: [Probe] { [.local(source), .path(path)] }

  package var stateAfter: [Probe: ProbeResult] {
    let old = if case .file(_, let mode, let owner)? = previous { (mode, owner) } else { ("0644", "") }
    let unknown = ProbeResult.failed(reason: "an earlier act copies it")
    let copied = content.map { ProbeResult.path(.file($0, mode: mode ?? old.0, owner: owner ?? old.1)) }
    return [.content(path): unknown, .path(path): copied ?? unknown]
  }

  package func prepare(in site: ActSite) throws -> PreparedCommand {
    let command = file.writeCommand(checksum: try checksum(), in: site)
    guard let bytes = try site.readFile?(source), FileDigest(of: bytes) == content else {
      throw MissingValue(description: "\(source) has changed since the plan was made")
    }
    if exposesAKey(bytes) {
      throw MissingValue(
        description: "\(source) contains a private key, and all users could read \(path). "
          + "Take the key out of that file, or give the act a mode such as \"0600\"")
    }
    return PreparedCommand(display: display, command: command, stdin: bytes)
  }

  /// A key that only replaces another readable one makes nothing worse. A program may have these words in its code.
  private func exposesAKey(_ bytes: [UInt8]) -> Bool {
    let oldMode = if case .file(_, let mode, _)? = previous { mode } else { String?.none }
    guard bytes.count < 100_000, Int(mode ?? oldMode ?? "0644", radix: 8).map({ $0 & 4 }) != 0 else {
      return false
    }
    let text = String(decoding: bytes, as: UTF8.self)
    return text.contains("PRIVATE KEY-----")
      && (mode != nil || oldMode == nil || text.contains("CERTIFICATE-----"))
  }

  package func prepareUndo(in site: ActSite) throws -> PreparedCommand {
    try file.prepareUndo(in: site, checksum: checksum)
  }
  package func cleanUpCommand(in site: ActSite) -> String? { file.cleanUpCommand(in: site) }
  package var reasonToNeedBackup: String? { file.reasonToNeedBackup }

  package var transferSize: Int? { content?.size }
  package var display: String {
    "copy \(source) to \(path)" + (content.map { " (\($0.text))" } ?? "") + file.afterwards
  }
  package var undoDisplay: String { file.undoDisplay }
  package var before: StateBefore? {
    previous.map { StateBefore(text: content != nil && $0.digest == content ? "the same content" : $0.text) }
  }

  package func difference(to fresh: Self, in step: StepID) -> String? {
    if content != fresh.content { return "\(fresh.source), which step \(step) copies, has changed" }
    return previous == fresh.previous ? nil : "\(fresh.path) of step \(step) has changed on its node"
  }

  private var file: RemoteFile {
    let why = "the plan holds only the SHA-256 of the previous version"
    return RemoteFile(
      path: path, mode: mode, owner: owner,
      previous: previous == .absent ? .absent : .lost(why: why, digest: previous?.digest?.sha256 ?? ""))
  }

  private func checksum() throws -> String {
    guard let content else { throw MissingValue(description: "\(source) was not read while planning") }
    return content.sha256
  }
}
