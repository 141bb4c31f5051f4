package import Model

/// A YAML document as a tree, with the position of every part.
package struct YAMLNode: Sendable {
  package indirect enum Content: Sendable {
    case scalar(YAMLScalar)
    case sequence([YAMLNode])
    case mapping([YAMLEntry])
    /// Content that was already reported, such as an alias. Readers ignore it.
    case refused
  }

  package var content: Content
  package var location: SourceLocation

  package init(content: Content, location: SourceLocation) {
    (self.content, self.location) = (content, location)
  }

  /// A plain scalar that is in no file.
  package init(text: String, at location: SourceLocation) {
    self.init(content: .scalar(YAMLScalar(text: text, isPlain: true, layout: .opaque)), location: location)
  }

  /// The node in words, for "expected …, found …".
  package var found: String {
    switch content {
    case .scalar(let scalar) where scalar.isNull: "nothing"
    case .scalar(let scalar): "\(quoted(scalar.text))"
    case .sequence: "a list"
    case .mapping: "a mapping"
    case .refused: "something refused"
    }
  }

  package var scalar: YAMLScalar? { if case .scalar(let scalar) = content { scalar } else { nil } }

  /// A scalar as written; nil for null.
  package var text: ScalarText? {
    scalar.flatMap { $0.isNull ? nil : ScalarText($0.text, at: location, layout: $0.layout) }
  }

  var isList: Bool { if case .sequence = content { true } else { false } }
  var isRefused: Bool { if case .refused = content { true } else { false } }
}

package struct YAMLEntry: Sendable {
  package var key: Located<String>
  package var value: YAMLNode

  package init(key: Located<String>, value: YAMLNode) { (self.key, self.value) = (key, value) }
}

/// A scalar as written. The reader decides its type, so `run: true` stays the command `true`.
package struct YAMLScalar: Sendable {
  package var text: String
  /// Neither quoted nor a block.
  package var isPlain: Bool
  package var layout: ScalarText.Layout

  package var isNull: Bool { isPlain && ["", "null", "Null", "NULL", "~"].contains(text) }
}
