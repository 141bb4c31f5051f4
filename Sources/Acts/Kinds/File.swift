package import Model
package import YAML

/// `file: { path: /etc/x.conf, template: x.conf, mode: "0640", owner: x }`, or with `set:` and `remove:`.
package struct FileAct: WrittenAct {
  package static let key = "file"

  package var path: ScalarText
  /// The whole text, from `content:` or from the template. Nil if the act changes single settings.
  package var content: ScalarText?
  package var template: String?
  var edits: FileEdits?
  /// In octal, such as `"0640"`. Nil keeps the old file's mode, or uses 0644 for a new file.
  package var mode: String?
  var owner: String?

  package static func shape(_ files: RunbookFiles) -> Shape<Self> {
    .mapping("a mapping with \"path\" and \"template\", \"content\" or \"set\"") { keys in
      let path = keys.required("path", .text)
      let template = keys.optional("template", Shape<String>.string.located())
      let content = keys.optional("content", .text)
      let mode = keys.optional("mode", .fileMode)
      let owner = keys.optional("owner", .fileOwner)
      let edits = FileEdits(&keys, path: path)
      let sources = ["template", "content", "set", "remove"]
      keys.require(
        oneOf: sources, "has neither \"template\" nor \"content\"",
        help: "add \"template:\" with a file's name in templates/, \"content:\" with the text, "
          + "or \"set:\" with single settings")
      let written = sources.filter(keys.has)
      if let first = written.first, let other = written.dropFirst().first, (first, other) != ("set", "remove")
      {
        keys.problems.error(
          "misplaced-key", "\(keys.subject) has both \"\(first)\" and \"\(other)\"",
          at: keys.location(of: other))
      }
      let text = content ?? template.flatMap { templateText($0, files, keys.problems) }
      guard let path, text != nil || edits != nil else { return nil }
      return Self(
        path: path, content: text, template: template?.value, edits: edits, mode: mode, owner: owner)
    }
  }

  private static func templateText(
    _ name: Located<String>, _ files: RunbookFiles, _ problems: Problems
  ) -> ScalarText? {
    do throws(FileProblem) {
      let file = try files.template(name.value)
      // Each line of the template file is a line of the text, so positions match.
      return ScalarText(
        file.text, at: SourceLocation(file: file.path, line: 1, column: 1),
        layout: .block(firstLine: 1, indent: 0))
    } catch {
      problems.report(error.diagnostic(at: name.location))
      return nil
    }
  }

  package var texts: [ScalarText] { [path] + (edits?.settings ?? []).flatMap { $0.value?.texts ?? [] } }
  package var textsWithSecrets: [ScalarText] { content.map { [$0] } ?? [] }

  package func planned(on site: some PlanningSite) -> TaskKind {
    let path = site.text(path)
    let previous = site.expected(.content(path))?.content ?? .unknown
    let parts = content.map(site.parts) ?? [.text(edits?.applied(to: path, on: site) ?? "")]
    var file = PlannedFile(path: path, content: parts.shown, mode: mode, owner: owner, previous: previous)
    if parts.holdsSecrets { (file.parts, file.previous) = (parts, previous.redacted(against: file.content)) }
    return .file(file)
  }
}

package struct PlannedFile: PlannedAct, Codable, Hashable {
  package var path: String
  package var content: String
  package var mode: String?
  package var owner: String?
  /// The file as the act will find it.
  package var previous: PreviousFile
  /// The content in parts, if it contains secrets.
  package var parts: [PlannedTextPart]?

  package var probes: [Probe] { [.content(path)] }

  /// The settings that a template of belay drops or changes. Their values may be secret.
  package var warning: String? {
    guard content.hasPrefix("# Written by belay"), case .present(let old, _, _) = previous else { return nil }
    let kept = Set(content.split(separator: "\n"))
    let names = old.split(separator: "\n").filter { !kept.contains($0) }.compactMap {
      $0.prefixMatch(of: /\s*([\w.-]+)\s*=/)?.1
    }
    return names.isEmpty
      ? nil : "replaces \(path), and with it your \(Set(names).sorted().joined(separator: ", "))"
  }

  package var stateAfter: [Probe: ProbeResult] {
    guard parts == nil, previous != .unknown else {
      let unknown = ProbeResult.failed(reason: "an earlier act writes it")
      return [.content(path): unknown, .path(path): unknown]
    }
    let old = if case .present(_, let mode, let owner) = previous { (mode, owner) } else { ("0644", "") }
    let (mode, owner) = (mode ?? old.0, owner ?? old.1)
    return [
      .content(path): .content(.present(content: content, mode: mode, owner: owner)),
      .path(path): .path(.file(FileDigest(of: Array(content.utf8)), mode: mode, owner: owner)),
    ]
  }

  package func prepare(in site: ActSite) throws -> PreparedCommand {
    PreparedCommand(
      display: display, command: file.writeCommand(checksum: try checksum(site), in: site),
      stdin: try bytes(site))
  }

  package func prepareUndo(in site: ActSite) throws -> PreparedCommand {
    try file.prepareUndo(in: site) { try checksum(site) }
  }
  package func cleanUpCommand(in site: ActSite) -> String? { file.cleanUpCommand(in: site) }
  package var reasonToNeedBackup: String? { file.reasonToNeedBackup }

  package var probeBeforeUndo: Probe? { .content(path) }

  /// Why a later undo must leave the file alone: it is neither what the run wrote nor the previous version.
  package func changeSinceTheRun(_ now: ProbeResult) -> String? {
    guard parts == nil else { return nil }
    if now.content == .absent, previous != .absent { return "\(path) was removed since the run" }
    guard case .present(let now, _, _)? = now.content, now != content else { return now.failure }
    if case .present(now, _, _) = previous { return nil }
    return "\(path) was changed since the run, and is left as it is"
  }

  package var display: String { "write \(path)" + file.afterwards }
  package var undoDisplay: String { file.undoDisplay }

  package func difference(to fresh: Self, in step: StepID) -> String? {
    if previous != fresh.previous { return "a file of step \(step) has changed on its node: \(fresh.path)" }
    guard content != fresh.content else { return nil }
    let (old, new) = differingLines(content, fresh.content)
    return "step \(step) would write \"\(new)\" instead of \"\(old)\" into \(fresh.path)"
  }

  private var file: RemoteFile {
    let known: RemoteFile.Previous =
      switch previous {
      case .absent: .absent
      case .present(let content, let mode, let owner) where parts == nil && !content.contains("\u{FFFD}"):
        .content(Array(content.utf8), mode: mode, owner: owner)
      case .present: .lost(why: "the plan holds only a part of the previous version")
      case .unknown: .lost(why: "belay could not read the previous version while planning")
      }
    return RemoteFile(path: path, mode: mode, owner: owner, previous: known, checksPrevious: parts == nil)
  }

  private func bytes(_ site: ActSite) throws -> [UInt8] {
    try parts?.revealed(site.secrets) ?? Array(content.utf8)
  }

  /// For a text with a secret it is the size, because a digest would allow guessing the secret.
  private func checksum(_ site: ActSite) throws -> String {
    let digest = FileDigest(of: try bytes(site))
    return parts == nil ? digest.sha256 : "size:\(digest.size)"
  }
}
