import Model
import YAML

/// Builds the tree of a YAML file from libyaml's events, with the bytes of each value. The range of a block value ends
/// with its last text.
struct YAMLTree: ~Copyable {
  private typealias Event = (kind: YAMLEvent, range: Range<Int>)

  private let bytes: [UInt8]
  private let text: String
  private var events: YAMLEvents
  /// For each line, where each character starts: libyaml counts characters, not bytes.
  private var offsets: [[Int]] = [[]]
  private static let depthLimit = 64

  init(_ bytes: [UInt8]) {
    let content = bytes[bytes.startOfText...]
    self.bytes = bytes
    text = String(decoding: content, as: UTF8.self)
    events = YAMLEvents(text)
    for offset in content.indices where !UTF8.isContinuation(bytes[offset]) {
      offsets[offsets.count - 1].append(offset)
      if bytes[offset] == .newline { offsets.append([]) }
    }
  }

  /// Nil for a document without content.
  mutating func document() throws(EditFault) -> SettingNode? {
    // libyaml takes quadratic time for directives.
    let directives = offsets.compactMap(\.first).filter { bytes[$0] == UInt8(ascii: "%") }
    if let place = directives.dropFirst(YAMLLimits.directives).first {
      throw EditFault("too many lines begin with %", at: place)
    }
    var root: SettingNode?
    while true {
      let event = try next()
      if case .streamEnd = event.kind { return root.flatMap { $0.range.isEmpty ? nil : $0 } }
      guard case .documentStart = event.kind else { continue }
      guard root == nil else { throw EditFault("a second document starts here", at: event.range.lowerBound) }
      root = try node(next(), depth: 0)
    }
  }

  private mutating func next() throws(EditFault) -> Event {
    do {
      let marked = try events.next()
      let start = offset(marked.start)
      return (marked.event, start..<max(start, offset(marked.end)))
    } catch {
      throw EditFault(explain(error, in: SourceFile(path: "", text: text)).message, at: offset(error.mark))
    }
  }

  private func offset(_ mark: YAMLMark) -> Int {
    offsets.dropFirst(mark.line).first?.dropFirst(mark.column).first ?? bytes.count
  }

  private mutating func node(_ event: Event, depth: Int) throws(EditFault) -> SettingNode {
    switch event.kind {
    case .mappingStart, .sequenceStart: return try collection(event, depth: depth)
    case .scalar(let text, .literal, _), .scalar(let text, .folded, _):
      return SettingNode(range: range(ofBlock: text, in: event.range), content: .scalar(nil))
    case .scalar(let text, let style, _) where !hasAnchorOrTag(event):
      return SettingNode(
        range: event.range, content: .scalar(style == .plain ? yamlScalar(text) : .string(text)))
    default: return SettingNode(range: event.range, content: .scalar(nil))
    }
  }

  private func hasAnchorOrTag(_ event: Event) -> Bool {
    bytes[event.range].first.map("&!".utf8.contains) ?? false
  }

  /// libyaml's range includes the empty lines after a block text. They belong to it only if its value has them.
  private func range(ofBlock text: String, in range: Range<Int>) -> Range<Int> {
    let tail = text.utf8.reversed().prefix(while: \.isSpace)
    let keepsLines = tail.dropFirst().contains(.newline) || !tail.isEmpty && tail.count == text.utf8.count
    let last = bytes[range].lastIndex { keepsLines || !$0.isSpace } ?? range.lowerBound
    var end = bytes.endOfLine(last)
    for byte in [UInt8.newline, .carriageReturn] where bytes[end - 1] == byte { end -= 1 }
    return range.lowerBound..<end
  }

  private mutating func collection(_ opening: Event, depth: Int) throws(EditFault) -> SettingNode {
    let start = opening.range.lowerBound
    guard depth < Self.depthLimit else {
      throw EditFault("nested more than \(Self.depthLimit) levels deep", at: start)
    }
    var entries: [SettingEntry] = []
    var elements: [SettingNode] = []
    while true {
      let event = try next()
      // Only a flow collection has a closing character.
      let last = event.range.isEmpty ? entries.last?.range ?? elements.last?.range : nil
      let range = start..<max(start, (last ?? event.range).upperBound)
      switch (opening.kind, event.kind) {
      case (_, .sequenceEnd): return SettingNode(range: range, content: .list(elements))
      case (_, .mappingEnd):
        try refuseDuplicates(entries)
        return SettingNode(range: range, content: .table(entries))
      case (.mappingStart, _):
        entries.append(try entry(event, isFlow: bytes[opening.range].last == .openBrace, depth: depth))
      default: elements.append(try node(event, depth: depth + 1))
      }
    }
  }

  private mutating func entry(_ key: Event, isFlow: Bool, depth: Int) throws(EditFault) -> SettingEntry {
    let colon = bytes[key.range.upperBound...].firstIndex { !$0.isBlank }.flatMap {
      bytes[$0] == .colon ? $0 : nil
    }
    guard case .scalar(let name, _, _) = key.kind, !hasAnchorOrTag(key), !key.range.isEmpty,
      isFlow || colon != nil
    else {
      throw EditFault(
        "belay can only edit files whose keys are written as `key: value`", at: key.range.lowerBound)
    }
    var value = try node(next(), depth: depth + 1)
    if value.range.isEmpty {
      let place = colon.map { $0 + 1 } ?? key.range.upperBound
      value.range = place..<place
    }
    return SettingEntry(keys: [name], keyRange: key.range, value: value)
  }
}
