import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests {
  /// Real database servers in a lab.
  @Suite struct Databases {}
}

/// The results of a client that wrote continuously.
struct Writes: CustomStringConvertible {
  var acknowledged: Int
  var failed: Int
  /// Writes that the database acknowledged and no longer has.
  var lost: Int
  /// The longest time without a successful write, in seconds.
  var pause: Double

  var description: String { "\(acknowledged) writes, \(failed) failed, \(lost) lost, \(pause) s without one" }
}

extension LabDescription {
  /// Runs the body while a client on the lab's last node writes numbers one after the other.
  func whileWriting(_ body: () async throws -> Void) async throws -> Writes {
    let client = try #require(nodes.last).name
    _ = try await output(
      client, "rm -f /srv/standin/writes; setsid standin write > /tmp/client.log 2>&1 < /dev/null &")
    _ = try await output(
      client, "timeout 50 sh -c 'until grep -q ok /srv/standin/writes; do sleep 0.2; done' 2>&1")
    try await body()
    let answer = try await output(client, "cat /tmp/client.log >&2; standin written")
    let value = try JSONReader.parse(Array(answer.utf8))
    let writes = Writes(
      acknowledged: try #require(value["acknowledged"]?.intValue),
      failed: try #require(value["failed"]?.intValue),
      lost: try #require(value["lost"]?.intValue), pause: try #require(value["pause"]?.numberValue))
    print("\(system): \(writes)")
    #expect(writes.acknowledged > 10 && writes.lost == 0, "\(writes)")
    return writes
  }

  /// Waits until the database has acknowledged ten more writes of that client.
  func waitForWrites() async throws {
    let next = "timeout 55 tail -n 0 -f /srv/standin/writes | grep -c -m 10 ok"
    #expect(try await output(try #require(nodes.last).name, next) == "10\n")
  }
}

extension LabDescription {
  /// belay with another inventory, in which these nodes have these variables, as JSON.
  func belay(variables: [String: String]) throws -> BelayProgram {
    var belay = try belay()
    var inventory = String(decoding: try readFile(files.inventory, limit: 1 << 20), as: UTF8.self)
    for (node, text) in variables {
      // Each node has a line of its own: `n1: { address: …, state: member, vars: {…} }`
      let line = try #require(
        inventory.split(separator: "\n").first { $0.contains(" \(node): {") }.map(String.init), "\(inventory)"
      )
      let start = try #require(line.firstRange(of: "vars: ")).upperBound
      inventory.replace(line, with: "\(line[..<start])\(text) }")
    }
    belay.inventory = try belay.scratch.write(inventory, to: "mistaken.yaml")
    return belay
  }

  /// Expects that a node whose database does not start is left as it was.
  func expectUndoneJoin(of node: String, whenFailing unit: String, _ belay: BelayProgram) async throws {
    let directory = "/etc/systemd/system/\(unit).service.d"
    let fail = "printf '[Service]\\nExecStartPre=/bin/false\\n' > \(directory)/fail.conf"
    _ = try await output(node, "mkdir -p \(directory) && \(fail) && systemctl daemon-reload")
    try await belay.run("add-node \(node) --yes", exits: 5)
    let left = try await output(node, "systemctl is-active \(unit); systemctl is-enabled \(unit) || true")
    #expect(left.hasSuffix("\ndisabled\n") && !left.hasPrefix("active"), "\(left)")
    _ = try await output(
      node, "rm \(directory)/fail.conf && systemctl daemon-reload && systemctl reset-failed \(unit) || true")
  }

  /// The leader as `belay status` names it, once the cluster is healthy.
  func leader(_ belay: BelayProgram) async throws -> String {
    try await waitUntil(belay, "status", says: ": healthy")
    return try #require(
      try await belay.run("status").out.firstMatch(of: /(n\d) +leader/).map { String($0.1) })
  }

  func waitForLeader(other old: String, _ belay: BelayProgram) async throws {
    for _ in 0..<60 {
      let output = try await belay.run("status").out
      if let found = output.firstMatch(of: /(n\d) +leader +healthy/), found.1 != old { return }
      try await Task.sleep(for: .seconds(1))
    }
    Issue.record("no node took over from \(old)")
  }

  /// Waits until a node that was switched off runs its database again; with nil, until the node itself answers.
  func waitForService(on node: String, inState state: String? = "active") async throws {
    for _ in 0..<60 {
      let lab = try await LabControl.status(directory: directory)
      if let seen = lab?.nodes.first(where: { $0.name == node })?.service, state == nil || seen == state {
        return
      }
      try await Task.sleep(for: .seconds(1))
    }
    Issue.record("\(node) did not come back")
  }

  func waitUntil(_ belay: BelayProgram, _ words: String, says text: String) async throws {
    for _ in 0..<40 {
      if try await belay.run(words.split(separator: " ").map(String.init)).says(text) { return }
      try await Task.sleep(for: .seconds(1))
    }
    Issue.record("`belay \(words)` never says \"\(text)\"")
  }
}

extension BelayProgram {
  /// Runs belay, and expects an exit code.
  @discardableResult
  func run(_ words: String, exits code: Int, _ place: Testing.SourceLocation = #_sourceLocation) async throws
    -> Result
  {
    let result = try await run(words.split(separator: " ").map(String.init))
    #expect(result.exit == code, "belay \(words): \(result)", sourceLocation: place)
    return result
  }
}
