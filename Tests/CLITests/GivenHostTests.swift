import Model
import Testing

@testable import CLI

@Suite struct GivenHostTests {
  @Test func aHostMayHaveAUserAndAPort() {
    let hosts = ["db1", "deploy@db1:22", "2001:db8::7", "root@[2001:db8::7]:2222"].map { GivenHost($0) }
    #expect(hosts.map(\.host) == ["db1", "db1", "2001:db8::7", "2001:db8::7"])
    #expect(hosts.map(\.user) == [nil, "deploy", nil, "root"])
    #expect(hosts.map(\.port) == [nil, 22, nil, 2222])
    let mail = GivenHost("ann@example.org@gate")
    #expect(mail.user == "ann@example.org" && mail.host == "gate")
  }

  @Test func rangesAreThoseOfAnsibleAndBelay() throws {
    #expect(
      try GivenHost.all("db[01:03].example").map(\.host) == ["db01.example", "db02.example", "db03.example"])
    #expect(try GivenHost.all("db-[1-2]").map(\.host) == ["db-1", "db-2"])
    #expect(throws: UsageError.self) { try GivenHost.all("db[3:1]") }
  }

  @Test func equalShortNamesBecomeWholeOnes() {
    let hosts = ["db1.east.example", "db1.west.example", "db2.east.example", "192.0.2.1"].map {
      GivenHost($0)
    }
    #expect(nodeNames(of: hosts) == ["db1.east.example", "db1.west.example", "db2", "n192-0-2-1"])
  }

  @Test func namesOfSSHConfigAreNoPatterns() {
    #expect(
      configuredHosts("Host db1 db2 *.example\n  User x\nhost=gate\nHost * !no\n") == ["db1", "db2", "gate"])
  }

  @Test func processesTellTheSystem() {
    let known = ["etcd", "galera", "patroni", "redis", "zookeeper"]
    #expect(DatabaseSearch.systems(in: "sshd\netcd\n", known: known) == ["etcd"])
    #expect(
      DatabaseSearch.systems(in: "mariadbd\njava\nQuorumPeerMain\n", known: known) == ["galera", "zookeeper"])
  }

  @Test(arguments: [
    (["n1", "n3", "n4", "n5"], "n1,n3-n5"), (["n1", "n2"], "n1,n2"),
    (["db-08", "db-09", "db-10"], "db-08 to db-10"),
    (["a1", "b2", "c"], "a1,b2,c"), ([], ""),
  ])
  func neighboursAreFolded(names: [String], text: String) {
    #expect(foldedNames(names.map { NodeName($0) }) == text)
  }

  @Test func aMissingProgramNamesItsPackage() {
    #expect(
      installation(against: "status: sh: 1: etcdctl: not found")?.hasSuffix("apt-get install etcd-client")
        == true)
    #expect(installation(against: "status: connection refused") == nil)
  }

  /// As on a member itself, where Debian's /etc/hosts has its name.
  @Test func theAddressIsOneThatOthersCanReach() {
    #expect(firstAddress(in: "127.0.1.1       STREAM db1\n127.0.1.1       DGRAM\n") == nil)
    #expect(firstAddress(in: "127.0.1.1 STREAM db1\n192.0.2.11 STREAM\n") == "192.0.2.11")
    #expect(firstAddress(in: "127.0.0.1 STREAM localhost\n") == "127.0.0.1")
  }

  @Test(
    arguments: [
      ("token", 12_345_678, true), ("token", "/9j4AAQSk", true), ("tls_key", "/etc/etcd/tls.key", false),
      ("login", ["user": "etcd", "password": "hunter2"], true), ("peer_port", 2390, false),
      ("secret", "", false), ("use_token", true, false), ("users", [["token": "hunter2"]], true),
    ] as [(String, Value, Bool)])
  func secretsOfAnsibleAreKnownInAnyForm(name: String, value: Value, isSecret: Bool) {
    #expect(AnsibleInventory.isSecret(name, value) == isSecret)
  }
}
