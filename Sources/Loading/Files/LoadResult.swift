package import Model
import YAML

/// The result of a load: a value unless there were errors, and every file that was read.
package struct LoadResult<Loaded: Sendable>: Sendable {
  /// Nil if and only if `diagnostics` contains an error.
  package let value: Loaded?
  /// In the order of the text.
  package let diagnostics: [Diagnostic]
  /// The files that the plan's digest covers. Diagnostics show lines from them.
  package let sources: [SourceFile]

  init(_ value: Loaded?, _ problems: Problems, sources: [SourceFile]) {
    self.init(value, diagnostics: problems.sorted(), sources: sources)
  }

  init(_ problem: FileProblem) { self.init(nil, diagnostics: [problem.diagnostic()], sources: []) }

  package func map<Other>(_ transform: (Loaded) -> Other) -> LoadResult<Other> {
    LoadResult<Other>(value.map(transform), diagnostics: diagnostics, sources: sources)
  }

  init(_ value: Loaded?, diagnostics: [Diagnostic], sources: [SourceFile]) {
    self.diagnostics = diagnostics
    self.value = diagnostics.hasErrors ? nil : value
    self.sources = sources
  }
}
