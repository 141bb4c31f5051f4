import Model

struct DiffLine: Hashable, Sendable {
  /// A gap stands for unchanged lines that are left out.
  enum Kind: String { case kept, removed, added, gap }

  var kind: Kind
  var text: String

  static func kept(_ text: String) -> Self { Self(kind: .kept, text: text) }
  static func removed(_ text: String) -> Self { Self(kind: .removed, text: text) }
  static func added(_ text: String) -> Self { Self(kind: .added, text: text) }

  var style: (sign: String, tone: Paint.Tone?) {
    switch kind {
    case .kept: (" ", nil)
    case .removed: ("-", .error)
    case .added: ("+", .good)
    case .gap: ("…", .dim)
    }
  }

  var signed: String { "\(style.sign) \(text)" }
}

/// The difference by lines. Long texts are shown as fully replaced, because the diff needs quadratic memory.
func lineDiff(from old: String, to new: String) -> [DiffLine] {
  lineDiff(from: lines(old), to: lines(new))
}

func lineDiff(from a: [String], to b: [String]) -> [DiffLine] {
  guard a.count * b.count <= 4_000_000 else { return a.map { .removed($0) } + b.map { .added($0) } }
  var old = a.map(DiffLine.kept)[...]
  var new = b.map(DiffLine.kept)
  for change in b.difference(from: a) {
    switch change {
    case .remove(let offset, _, _): old[offset].kind = .removed
    case .insert(let offset, _, _): new[offset].kind = .added
    }
  }
  var result: [DiffLine] = []
  for line in new {
    while old.first?.kind == .removed { result.append(old.removeFirst()) }
    result.append(line.kind == .kept ? old.removeFirst() : line)
  }
  return result + old
}

private func lines(_ text: String) -> [String] {
  var lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
  if lines.last == "" { lines.removeLast() }
  return lines
}

/// Only the lines that differ, with `- ` or `+ ` before them.
package func changedLines(from old: String, to new: String) -> [String] {
  lineDiff(from: old, to: new).filter { $0.kind != .kept }.map(\.signed)
}

/// The changed lines with some context, and gaps for the rest. Keeps all lines if only a few would be left out.
func withGaps(_ lines: [DiffLine]) -> [DiffLine] {
  let context = 4
  let changed = lines.indices.filter { lines[$0].kind != .kept }
  let near = changed.flatMap { ($0 - context..<$0 + context + 1).clamped(to: lines.indices) }
    .withoutRepetitions
  guard lines.count - near.count > 8 else { return lines }
  var shown: [DiffLine] = []
  for (previous, index) in zip([-1] + near, near + [lines.count]) {
    let hidden = index - previous - 1
    if hidden > 0 { shown.append(DiffLine(kind: .gap, text: "\(hidden) lines stay as they are")) }
    if index < lines.count { shown.append(lines[index]) }
  }
  return shown
}
