import Loading
import Model
import Testing

@Suite struct InventoryTests {
  private let text = """
    ssh: { user: root, port: 22, identity: ~/.ssh/id, known_hosts: [known_hosts, /etc/hosts.known] }
    vars: { zone: a, size: 3 }
    clusters:
      demo:
        system: etcd
        ssh: { port: 2222, agent: false, connect_timeout: 1m30s }
        vars: { zone: b, flag: true }
        nodes:
          n1: { address: 10.0.0.1 }
          n2:
            address: fe80::1%eth0
            state: spare
            ssh: { user: admin, identity: ./keys/n2, host: db.example, jump: "ops@gate:2222,inner" }
            vars: { zone: c }
    """

  private func load(_ texts: String..., home: String? = "/home/me") -> LoadResult<Inventory> {
    let files = texts.enumerated().map { SourceFile(path: "inventories/\($0.offset).yaml", text: $0.element) }
    return loadInventory(files, home: home)
  }

  @Test func settingsAreInheritedKeyByKey() throws {
    let result = load(text)
    #expect(result.diagnostics == [])
    let cluster = try #require(result.value?.clusters.first)
    let n1 = try #require(cluster.node(NodeName("n1")))
    #expect(n1.state == .member)
    #expect(
      n1.ssh
        == SSHSettings(
          port: 2222, user: "root", identityFiles: ["/home/me/.ssh/id"],
          knownHostsFiles: ["inventories/known_hosts", "/etc/hosts.known"], useAgent: false,
          connectTimeoutSeconds: 90))
    #expect(n1.variables == ["zone": "b", "size": 3, "flag": true])

    let n2 = try #require(cluster.node(NodeName("n2")))
    #expect(n2.state == .spare)
    #expect(n2.ssh.user == "admin")
    #expect(n2.ssh.port == 2222)
    #expect(n2.ssh.host == "db.example")
    #expect(n2.ssh.jump == ["ops@gate:2222", "inner"])
    #expect(n2.ssh.identityFiles == ["inventories/keys/n2"])
    #expect(n2.variables == ["zone": "c", "size": 3, "flag": true])
  }

  @Test func aNodeMayBeTheBastionOfTheOthers() throws {
    let result = load(
      """
      clusters:
        d:
          system: etcd
          ssh: { user: ops, jump: [outer, gate] }
          nodes:
            gate: { address: 10.0.0.1, ssh: { port: 2222 } }
            db: { address: 10.0.0.2 }
            near: { address: 10.0.0.3, ssh: { jump: near } }
      """)
    let nodes = try #require(result.value?.clusters.first?.nodes, "\(result.diagnostics)")
    #expect(nodes.map(\.ssh.jump) == [["outer"], ["outer", "ops@10.0.0.1:2222"], nil])
  }

  @Test func aClusterMayNotifyAnotherCommand() {
    let result = load(
      """
      notify: ./tell
      clusters:
        a: { system: etcd, nodes: { n1: { address: 10.0.0.1 } } }
        b: { system: etcd, nodes: { n2: { address: 10.0.0.2 } }, notify: mail ops }
      """)
    #expect(result.value?.clusters.map(\.notify) == ["./tell", "mail ops"], "\(result.diagnostics)")
  }

  private func dependencies(_ depends: [String: String]) -> LoadResult<Inventory> {
    let clusters = depends.sorted { $0.key < $1.key }.map {
      "  \($0.key): { system: etcd, depends: [\($0.value)], nodes: { \($0.key)1: {} } }\n"
    }
    return load("clusters:\n" + clusters.joined())
  }

  @Test func aClusterDependsOnWhatItsDependenciesNeed() {
    let result = dependencies(["app": "pg, lock", "lock": "", "pg": "lock"])
    #expect(result.diagnostics == [])
    #expect(
      result.value?.clusters.map { $0.depends.map(\.value.rawValue) } == [["lock", "pg"], [], ["lock"]])
  }

  @Test func aWrongDependencyIsReportedOnceAndWhereItIsWritten() {
    let unknown = dependencies(["app": "pg", "lock": "", "pg": "lokc"]).diagnostics
    #expect(unknown.map(\.code) == ["unknown-cluster"] && unknown.first?.location?.line == 4)
    #expect(unknown.first?.help?.contains("lock") == true)
    #expect(dependencies(["a": "a"]).diagnostics.map(\.code) == ["cycle"])
    #expect(Set(dependencies(["a": "b", "b": "c", "c": "a"]).diagnostics.map(\.code)) == ["cycle"])
  }

  @Test func aClusterDefinedTwiceNamesBothPlaces() throws {
    let result = load(text, "clusters: { demo: { system: etcd, nodes: {} } }")
    #expect(result.value == nil)
    let diagnostic = try #require(result.diagnostics.first)
    #expect(diagnostic.code == "duplicate-cluster")
    #expect(diagnostic.location?.file == "inventories/1.yaml")
    #expect(diagnostic.notes.first?.location?.description == "inventories/0.yaml:4:3")
  }

  @Test func severalFilesAreMerged() throws {
    let inventory = try #require(load(text, "clusters: { two: { system: nats, nodes: {} } }").value)
    #expect(inventory.clusters.map(\.name.rawValue) == ["demo", "two"])
  }

  @Test func anEqualAddressIsOnlyAWarning() {
    let result = load("clusters: { d: { system: etcd, nodes: { a: { address: x }, b: { address: x } } } }")
    #expect(result.value != nil)
    #expect(result.diagnostics.map(\.code) == ["duplicate-address"])
  }

  @Test(arguments: [
    ("192.0.2.1:2222", "`ssh: { port: 2222 }`"), ("deploy@db1", "`ssh: { user: deploy }`"),
    ("deploy@db1:22", "db1, and `ssh: { user: deploy, port: 22 }`"),
  ])
  func anAddressIsNoPlaceOfSSH(address: String, help: String) {
    let found = load("clusters: { d: { system: etcd, nodes: { a: { address: \"\(address)\" } } } }")
      .diagnostics
    #expect(found.count == 1 && found.first?.help?.contains(help) == true, "\(found)")
  }

  @Test func becomeTrueIsRoot() {
    func become(_ text: String) -> String? {
      load("ssh: { become: \(text) }\nclusters: { d: { system: etcd, nodes: { a: { address: x } } } }")
        .value?.clusters.first?.nodes.first?.ssh.become
    }
    #expect([become("true"), become("yes"), become("postgres")] == ["root", "root", "postgres"])
    #expect(become("false") == nil)
  }

  @Test func aNodeMayBeOnlyAnAddressOrAName() throws {
    let result = load(
      """
      clusters: { d: { system: etcd, nodes: { a: 192.0.2.1, b.example: {}, c.example: , d: { ssh: { port: "22" } } } } }
      """)
    let nodes = try #require(result.value?.clusters.first?.nodes, "\(result.diagnostics)")
    #expect(nodes.map(\.address) == ["192.0.2.1", "b.example", "c.example", "d"])
    #expect(nodes.last?.ssh.port == 22)
    #expect(
      load("clusters: { d: { system: etcd, nodes: { a: 'x y' } } }").diagnostics.map(\.code) == ["bad-value"])
  }

  @Test(arguments: ["-1", "+22", "65536"]) func aBastionNeedsARealPort(port: String) {
    #expect(load(text.replacing("gate:2222", with: "gate:\(port)")).value == nil)
  }

  @Test func withoutAHomeATildeIsAnError() {
    #expect(load(text, home: nil).diagnostics.map(\.code) == ["no-home"])
  }

  @Test(arguments: ["-l", "a b", "a;b", "$(x)", "a\u{1B}b", "", "a\nb", "é"])
  func noNameBecomesAnOptionOrSyntax(name: String) {
    let quoted = Value.string(name).json()
    for node in [
      "\(quoted): { address: x }", "n: { address: \(quoted) }",
      "n: { address: x, ssh: { host: \(quoted) } }", "n: { address: x, ssh: { user: \(quoted) } }",
      "n: { address: x, ssh: { jump: \(quoted) } }", "n: { address: x, ssh: { jump: [gate, \(quoted)] } }",
    ] {
      let result = load("clusters: { d: { system: etcd, nodes: { \(node) } } }")
      #expect(result.value == nil, "\(node)")
    }
  }
}
