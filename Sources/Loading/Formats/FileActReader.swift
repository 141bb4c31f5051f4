import YAML
package import Model

/// Finds the text of a template by name.
package typealias TemplateSource = (String) throws(FileProblem) -> SourceFile

extension Shape where Result == StepBody {
  /// `file: { path: /etc/x.conf, template: x.conf, mode: "0640", owner: x }`, or with `set:` and `remove:`.
  static func file(_ templates: @escaping TemplateSource) -> Shape {
    Shape("a mapping with \"path\" and \"template\", \"content\" or \"set\"") { node, name, problems in
      guard var keys = MappingReader(node, name, problems) else { return nil }
      let path = keys.required("path", .text)
      let template = keys.optional("template", Shape<String>.string.located())
      let content = keys.optional("content", .text)
      let mode = keys.optional("mode", .fileMode)
      let owner = keys.optional("owner", .fileOwner)
      let edits = readEdits(&keys, path: path, problems)
      let sources = ["template", "content", "set", "remove"]
      if !sources.contains(where: keys.has) {
        keys.reportMissing(
          sources,
          Diagnostic(
            .error, "missing-key", "\(name) has neither \"template\" nor \"content\"", at: keys.location,
            help: "add \"template:\" with a file's name in templates/, \"content:\" with the text, "
              + "or \"set:\" with single settings"))
      }
      keys.finish()
      let written = sources.filter(keys.has)
      if let first = written.first, let other = written.dropFirst().first, (first, other) != ("set", "remove")
      {
        problems.error(
          "misplaced-key", "\(name) has both \"\(first)\" and \"\(other)\"", at: keys.location(of: other))
      }
      guard let path else { return nil }
      if case .own(.edit(var act))? = edits {
        act.mode = mode
        act.owner = owner
        return .own(.edit(act))
      }
      guard let text = content ?? template.flatMap({ templateText($0, templates, problems) }) else {
        return nil
      }
      return .file(FileAct(path: path, content: text, template: template?.value, mode: mode, owner: owner))
    }
  }

  private static func templateText(
    _ name: Located<String>, _ templates: TemplateSource, _ problems: Problems
  ) -> ScalarText? {
    do throws(FileProblem) {
      let file = try templates(name.value)
      // Each line of the template file is a line of the text, so positions match.
      return ScalarText(
        file.text, at: SourceLocation(file: file.path, line: 1, column: 1),
        layout: .block(firstLine: 1, indent: 0))
    } catch {
      problems.report(error.diagnostic(at: name.location))
      return nil
    }
  }
}

extension Shape where Result == String {
  /// Octal digits as text, because YAML tools would read a plain number in different ways.
  static var fileMode: Shape {
    let schema = Names.scalarSchema(pattern: "^[0-7]{3,4}$")
    return matching("a mode in octal such as \"0640\"", schema: schema) { text in
      (3...4).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x37).contains($0) }
    }
    .map { $0.count == 3 ? "0\($0)" : $0 }
  }

  static var fileOwner: Shape {
    let user = "[A-Za-z0-9_][A-Za-z0-9._@$-]{0,63}"
    let schema = Names.scalarSchema(pattern: "^\(user)(:\(user))?$")
    return matching("a user, or user:group", schema: schema) { text in
      let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      return (1...2).contains(parts.count) && parts.allSatisfy(Names.isUser)
    }
  }
}

/// Finds the local path of a file to copy.
package typealias FileLocator = (String) throws(FileProblem) -> String
