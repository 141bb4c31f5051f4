import Acts
import Model

extension LintRule {
  static let nginxConfig = LintRule(
    "nginx-config",
    help: "name ssl_certificate and ssl_certificate_key; use max_fails and fail_timeout instead of check",
    check: .runbook(findNginxConfig))
}

private func findNginxConfig(_ runbook: LintRunbook) -> [LintFinding] {
  runbook.steps.flatMap { step -> [LintFinding] in
    guard case .builtIn(let file as FileAct) = step.kind, let content = file.content,
      file.path.text.contains("nginx")
    else { return [] }
    let text = content.text
    // An included file may contain the certificate.
    let hasCertificate = text.contains("ssl_certificate") || text.contains("include ")
    var offset = 0
    return text.split(separator: "\n", omittingEmptySubsequences: false).compactMap { line -> LintFinding? in
      let start = offset
      offset += line.utf8.count + 1
      let words = line.split { " \t;".contains($0) }
      let indent = line.prefix { $0 == " " || $0 == "\t" }.utf8.count
      guard let directive = words.first else { return nil }
      let range = start + indent..<start + indent + directive.utf8.count
      if directive == "listen", words.contains("ssl"), !hasCertificate {
        return finding("this port has no certificate", range, in: file)
      }
      if directive == "check", words.dropFirst().first?.hasPrefix("interval=") == true {
        return finding("a standard nginx does not have this directive", range, in: file)
      }
      return nil
    }
  }
}

/// For a template, the finding points to the step: only there can an `allow` comment stand.
private func finding(_ message: String, _ range: Range<Int>, in file: FileAct) -> LintFinding {
  if let template = file.template { return LintFinding("\(message), in \(template)", at: file.path.location) }
  let text = file.content ?? file.path
  return LintFinding(message, at: text.location(atByte: range.lowerBound, length: range.count))
}
