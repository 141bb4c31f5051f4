import Model
import Platform
import TestSupport
import Testing

/// Runs `belay check` as a program, in its own directory.
@Suite struct CheckCommandTests {
  private func check(_ files: [String: String], _ words: [String] = []) async throws -> (
    exit: Int, said: String
  ) {
    let scratch = ScratchDirectory()
    for (path, text) in files { _ = try scratch.write(text, to: path) }
    let result = try await Subprocess(
      MeasuredProgram.path, ["check"] + words,
      environment: ["PATH": "/usr/bin:/bin", "HOME": scratch.path, "LANG": "C.UTF-8"],
      directory: scratch.path,
      outputLimit: 1 << 20, timeout: .seconds(60)
    ).run()
    guard case .status(let status) = result.exit else { return (-1, "\(result.exit)") }
    return (Int(status), result.stdout.text + result.stderr.text)
  }

  private static let question = "{ run: \"mini ${here.name}\", parse: json }"

  private static func system(view: String, identify: String = "$member.name == $node.name") -> String {
    """
    system: mini
    summary: A small store.
    observe:
      ask: { status: \(question) }
      view: '\(view)'
      identify: \(identify)

    """
  }

  private static func inventory(_ system: String = "mini", _ more: String = "") -> String {
    """
    clusters:
      c:
        system: \(system)\(more)
        nodes: { n1: { address: 192.0.2.1 }, n2: { address: 192.0.2.2 }, n3: { address: 192.0.2.3 } }

    """
  }

  private static func answer(_ node: Int, _ more: String = "") -> String {
    """
    {"cluster": "k", "self": "\(node)", "leader": "1", "term": 4, "healthy": true\(more), "members": [
      {"id": "1", "name": "n1"}, {"id": "2", "name": "n2"}, {"id": "3", "name": "n3"}]}
    """
  }

  /// The answers of three members, in the format that `--record` writes.
  private static func sample(_ more: String = "") -> [String: String] {
    [
      "runbooks/mini/samples/c/inventory.yaml": inventory(),
      "runbooks/mini/samples/c/n1/status": answer(1, more),
      "runbooks/mini/samples/c/n2/status": answer(2, more),
      "runbooks/mini/samples/c/n3/status": answer(3, more),
    ]
  }

  @Test func nothingToCheckIsNoSuccess() async throws {
    let empty = try await check([:])
    #expect(empty.exit == 2 && empty.said.contains("nothing was checked"), "\(empty)")
    #expect(empty.said.contains("inventory.yaml") && empty.said.contains("runbooks/"), "\(empty)")
    let json = try await check([:], ["--json"])
    #expect(json.exit == 2, "\(json)")
  }

  private static let systems: [(String, String, String)] = [
    (inventory("nosuch"), "no-such-system", "runbooks/nosuch/system.yaml"),
    (inventory("mni"), "inventory.yaml:3:", "did you mean \"mini\"?"),
    (inventory("mini", "\n    dialect: v2"), "no-such-dialect", "mini has no dialect \"v2\""),
  ]

  @Test(arguments: systems)
  func aClusterIsOfASystemThatIsThere(inventory: String, code: String, says: String) async throws {
    let files = ["inventory.yaml": inventory, "runbooks/mini/system.yaml": Self.system(view: ".status")]
    let result = try await check(files)
    #expect(result.exit == 3 && result.said.contains(code) && result.said.contains(says), "\(result)")
    let alone = try await check(files, ["inventory.yaml"])
    #expect(alone.exit == 3 && alone.said.contains(says), "\(alone)")
  }

  private static let fields = "cluster, self, term, healthy"

  private static let views: [(String, String, [String])] = [
    (system(view: ".status"), "", ["1 system, 1 sample checked, nothing found"]),
    // A misspelt key is found without a sample if the view names its keys literally.
    (
      system(view: ".status | {\(fields), leder: .leader, membrs: .members}"), "",
      ["unknown-key", "did you mean \"leader\"?", "did you mean \"members\"?", "system.yaml:5:"]
    ),
    (system(view: ".status | {\(fields), members}"), "", ["missing-key", "\"leader\""]),
    // These errors are visible only in the answers.
    (
      system(view: ".status | with_entries(if .key == \"leader\" then . + {key: \"leder\"} else . end)"), "",
      ["wrong-view", "unknown key \"leder\"; did you mean \"leader\"?", "n1, n2, n3", "no-leader"]
    ),
    (
      system(view: ".status | with_entries(select(.key != \"members\"))"), "",
      ["no-membership", "the view has no \"members\""]
    ),
    (
      system(view: ".status | . + {self: (.self | tonumber)}"), "",
      ["no-membership", "\"self\" of the view must be a text, found 1"]
    ),
    (
      system(view: ".status | . + {index: \"many\"}"), "",
      ["wrong-view", "\"index\" of the view must be a whole number"]
    ),
    (system(view: ".status | . + {leader: \"n1\"}"), "", ["no-leader"]),
    (system(view: ".stats"), "", ["no-membership", "its answers make no view"]),
    (
      system(view: ".status", identify: "$member.name == $node.address"), "",
      ["unknown-member", "$member is", "identify"]
    ),
    (system(view: ".status"), ", \"up\": 3", ["wrong-view", "unknown key \"up\""]),
  ]

  @Test(arguments: views)
  func aViewIsCheckedOnSavedAnswers(system: String, more: String, says: [String]) async throws {
    var files = Self.sample(more)
    files["runbooks/mini/system.yaml"] = system
    let result = try await check(files)
    #expect(result.exit == (says[0].contains("nothing found") ? 0 : 3), "\(result)")
    for text in says { #expect(result.said.contains(text), "\(text): \(result.said)") }
  }

  private static let strangers: [(String, String, String)] = [
    ("n1/staus", "{}", "did you mean \"status\"?"), ("n4/status", "{}", "belongs to no node"),
    ("inventory.yaml", "clusters: {}", ""), ("inventory.yaml", inventory("etcd"), "the sample is of etcd"),
    ("n2/status", "{", "status:"),
  ]

  @Test(arguments: strangers)
  func aSampleThatIsWrongIsSaid(file: String, text: String, says: String) async throws {
    var files = Self.sample()
    files["runbooks/mini/system.yaml"] = Self.system(view: ".status")
    files["runbooks/mini/samples/c/\(file)"] = text
    let result = try await check(files)
    #expect(result.exit == 3 && result.said.contains(says), "\(result)")
  }

  /// The samples come from real etcd members, and from stand-ins for the other systems.
  @Test func everyShippedSystemHasSamples() async throws {
    let runbooks = Path.normalized("../../../runbooks", from: #filePath)
    // The runbooks in `common` belong to no system.
    for name in try listDirectory(runbooks) where name != "common" {
      let result = try await check([:], [Path.join(runbooks, "\(name)/system.yaml")])
      #expect(result.exit == 0 && result.said.contains("sample"), "\(name): \(result)")
    }
  }
}
