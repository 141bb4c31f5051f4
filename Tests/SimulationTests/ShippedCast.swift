import Loading
import Model
import Platform
import TestSupport

/// Every shipped runbook with acts, and its inputs.
struct ShippedCast {
  private(set) var carried: [ShippedRunbook] = []
  /// Files that runbooks copy from the controller; they are really read.
  private let desk = ScratchDirectory(inMemory: true)

  init() throws {
    let owners =
      ["placement-driver"]
      + (1...5).flatMap { ["chainfire-node-\($0)", "flaredb-node-\($0)", "orders-\($0)"] }
    for name in owners.flatMap({ ["\($0).crt", "\($0).key"] }) + [
      "ca.crt", "ca-bundle.crt", "programs.tar.gz",
    ] {
      _ = try desk.write("\(name)\n", to: "certs/\(name)")
    }
    let cache = LibraryCache()
    // Systems without an example inventory are tested on real servers only.
    let examples = try listDirectory(Path.join(ShippedRunbook.root, "inventories")).map {
      $0.replacing(".yaml", with: "")
    }
    for entry in ShippedRunbook.library.entries() where examples.contains(entry.name.system?.rawValue ?? "") {
      let loaded = ShippedRunbook.library.loadRunbook(entry, cache: cache)
      guard let runbook = loaded.value?.runbook else { throw Scenario.Unfit(why: "\(loaded.diagnostics)") }
      guard Self.acts(runbook.steps), !Self.partsOfOthers.contains(entry.name.rawValue) else { continue }
      let parts = Self.parts[entry.name.rawValue] ?? [Part()]
      for part in Campaign.isSoak ? parts[...] : parts.prefix(1) {
        carried.append(ShippedRunbook(entry.name, part, certs: desk.path(of: "certs"), cache: cache))
      }
    }
  }

  private static func acts(_ steps: [Step]) -> Bool {
    steps.contains { step in
      switch step.kind {
      case .loop(let loop): acts(loop.steps)
      case .call(let call): acts(call.runbook.steps)
      case .run, .builtIn, .query: step.role == .act
      }
    }
  }

  /// The simulated cluster begins without learners and without stopped members. So these run only inside the runbooks
  /// that use them.
  private static let partsOfOthers: Set = ["chainfire/promote", "flaredb/start-node"]

  /// Settings for a runbook that do not follow from its inputs' types and the example inventory.
  struct Part {
    /// Inputs, as on the command line.
    var with: [String: String] = [:]
    /// A cluster of the inventory; nil means the first one.
    var cluster: String?
    /// Spares that are members in the simulation (`joined`), and members that are spares (`outside`).
    var joined: [String] = []
    var outside: [String] = []
    /// Checks that always succeed here, as `runbook:step`: they expect an unhealthy cluster, or the output of a command.
    var granted: [String] = []
  }

  /// Checks of Ledger's metrics, which the simulation does not have.
  private static let metrics = ["ledger/add-node:caught_up", "ledger/remove-node:writes"]

  /// The guard of each removal from StemeDB, also in an undo. It needs the members' files.
  private static let seeds = ["stemedb/check-seeds:joined"]

  private static let parts: [String: [Part]] = [
    "chainfire/add-node": ["learner-first", "voter", "learner-only"].map {
      Part(with: ["way": $0], granted: ["chainfire/add-node:cluster"])
    },
    "chainfire/replace-node": [Part(granted: ["chainfire/add-node:cluster"])],
    "chainfire/install-certs": [
      Part(granted: ["chainfire/install-certs:scheme", "chainfire/install-certs:unhealthy"])
    ],
    "chainfire/install": [Part(with: ["archive": "$certs/programs.tar.gz"])],
    "chainfire/join": [Part(with: ["node": "config-4"])],
    "chainfire/remove-node": ["config-1", "config-3"].map { Part(with: ["node": $0]) },
    "chainfire/rotate-certs": ["same", "new"].map { Part(with: ["authority": $0]) },
    "chainfire/split-brain": [
      Part(
        with: ["keep": "config-3", "losers": "config-1,config-2"],
        granted: ["chainfire/split-brain:split", "common/check-split:split"])
    ],
    "chainfire/tune": ["write", "disk"].map {
      Part(with: ["profile": $0], granted: ["chainfire/tune:compared"])
    },
    "etcd/move-leader": [Part(with: ["node": "orders-1"])],
    "etcd/recover": [
      Part(
        with: ["keep": "orders-1", "lost": "orders-2,orders-3"],
        granted: [
          "common/check-lost:gone", "common/check-spares:known",
          "etcd/recover:named", "etcd/recover:majority",
          "etcd/recover:lost_quorum", "etcd/recover:most",
          "etcd/recover:serves",
        ])
    ],
    "etcd/remove-node": ["orders-1", "orders-3"].map { Part(with: ["node": $0]) },
    "etcd/replace-node": ["orders-1", "orders-3"].map { Part(with: ["old": $0]) },
    "etcd/rolling-upgrade": [Part(with: ["version": "3.4.24"])],
    "flaredb/add-node": [Part(granted: ["flaredb/add-node:same_mode"])],
    "flaredb/replace-node": [Part(granted: ["flaredb/add-node:same_mode"])],
    "flaredb/mend-registration": ["network", "settings", "duplicate-id", "tls"].map {
      Part(with: ["node": "series-4", "cause": $0])
    },
    "flaredb/register": [Part(with: ["node": "series-4"])],
    "flaredb/remove-node": [Part(with: ["node": "series-3"], joined: ["series-4"])],
    "flaredb/rotate-certs": ["same", "new"].map { Part(with: ["authority": $0]) },
    "flaredb/tune": ["ingest", "slow-disk"].map { Part(with: ["profile": $0]) },
    "ledger/force-remove": [Part(granted: ["ledger/force-remove:dead"])],
    "ledger/start-node": [Part(with: ["archive": "$certs/programs.tar.gz"])],
    "ledger/add-node": [Part(granted: metrics), Part(cluster: "pods", granted: metrics)],
    "ledger/remove-node": [
      Part(with: ["node": "blocks-3"], joined: ["blocks-4"], granted: metrics),
      Part(with: ["node": "pod-3"], cluster: "pods", joined: ["pod-3"], granted: metrics),
    ],
    "ledger/replace-node": [Part(granted: metrics)],
    "ledger/scale-in": [
      Part(with: ["leaving": "blocks-5,blocks-4"], joined: ["blocks-4", "blocks-5"], granted: metrics)
    ],
    "ledger/scale-out": [Part(granted: metrics)],
    "ledger/split-brain": [
      Part(
        with: ["survivor": "blocks-3", "others": "blocks-1,blocks-2"],
        granted: ["common/check-split:split", "ledger/split-brain:alone"])
    ],
    "ledger/transfer-leadership": [Part(with: ["node": "blocks-1"])],
    "stemedb/restore": [Part(granted: ["stemedb/restore:unlisted"])],
    "stemedb/add-node": [Part(outside: ["claims-3"], granted: seeds)],
    "stemedb/bootstrap": [
      Part(
        with: ["first": "claims-1", "second": "claims-2", "third": "claims-3"],
        outside: ["claims-2", "claims-3"],
        granted: seeds + ["stemedb/bootstrap:alone", "stemedb/bootstrap:formed"])
    ],
    "stemedb/firewall": [Part(with: ["group": "sg-0a1", "balancer_group": "sg-0b2"])],
    "stemedb/join": [Part(outside: ["claims-3"], granted: seeds)],
    "stemedb/load-balancer": ["nginx", "envoy"].map {
      Part(
        with: ["balancer": "claims-lb", "kind": $0],
        granted: ["marks", "ports"].map { "stemedb/load-balancer:\($0)" })
    },
    "stemedb/provision": [
      Part(with: ["name": "claims-5", "image": "ami-0a1", "subnet": "subnet-0a1", "group": "sg-0a1"])
    ],
    "stemedb/replace-node": [Part(with: ["new": "claims-4"], granted: seeds)],
    "stemedb/remove-node": [Part(granted: seeds)],
    "stemedb/force-remove": [Part(granted: seeds)],
  ]
}
