import Platform

/// Posts JSON to a URL, in a session of its own and with a time limit. So this neither delays a run nor ends with it. All
/// output and errors go to a log.
struct BackgroundPost {
  let url: String
  /// For example `authorization: Bearer …`.
  var headers: [String] = []
  let log: String

  /// `body`: the JSON, or `@` and the path of a file with it. The file is deleted in the end.
  func send(_ body: String) {
    let options = ["url = \(quoted(url))"] + headers.map { "header = \(quoted($0))" }
    runInBackground(Self.script, with: ["OPTIONS": options.joined(separator: "\n"), "BODY": body], log: log)
  }

  private func quoted(_ text: String) -> String {
    "\"\(text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").filter { !$0.isNewline })\""
  }

  private static let script = String(decoding: PackageResources.post_sh, as: UTF8.self)
}

/// Starts a script that outlives belay. It gets its values as variables: other users can read the arguments of a program.
func runInBackground(_ script: String, with values: [String: String], log: String) {
  _ = try? Subprocess("/bin/sh", ["-c", script], environment: Host.variables.merging(values) { $1 })
    .spawnDetached(log: log)
}
