import Lab
import TestSupport
import Testing

extension LabDescription {
  /// Upgrades all members with the real apt, and rolls back. Debian has only one version of most databases, so the new
  /// version is the installed package with a higher number. On the second member, `unit` does not start with it.
  func expectUpgrade(of package: String, failing unit: String? = nil) async throws {
    let belay = try belay()
    let names = members.map(\.name)
    var old = ""
    for name in names { old = String(try await output(name, "standin offer \(package)").dropLast()) }
    func upgraded() async throws -> [String] {
      var found: [String] = []
      for name in names where try await output(name, "dpkg-query -W \(package)").contains("+lab") {
        found.append(name)
      }
      return found
    }
    let upgrade = "rolling-upgrade --yes --set version=\(old)+lab"
    _ = try await whileWriting {
      if let unit {
        let missing = try await belay.run(upgrade + "2", exits: 4)
        #expect(missing.says("apt does not offer"), "\(missing)")
        let leader = try await leader(belay)
        let order = names.filter { $0 != leader }
        let directory = "/etc/systemd/system/\(unit).service.d"
        let fail = "[Service]\\nExecStartPre=/bin/sh -c \"! dpkg-query -W \(package) | grep +lab\"\\n"
        _ = try await output(
          order[1],
          "mkdir -p \(directory) && printf '\(fail)' > \(directory)/fail.conf && systemctl daemon-reload")
        try await belay.run(upgrade, exits: 7)
        #expect(try await upgraded() == [order[0]])
        #expect(try await belay.run("status").says(": healthy"))
        _ = try await output(order[1], "rm \(directory)/fail.conf && systemctl daemon-reload")
        try await belay.run("resume last", exits: 0)
      } else {
        try await belay.run(upgrade, exits: 0)
      }
      #expect(try await upgraded() == names)
      try await belay.run("rollback last --yes", exits: 0)
      #expect(try await upgraded() == [])
    }
  }
}
