import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// Real RabbitMQ with a quorum queue.
  @Suite(
    .enabled(if: StandInLab.isPossible && fileKind("/usr/sbin/rabbitmqctl") != nil, StandInLab.obstacle),
    .serialized, StandInLab(system: "rabbitmq", spares: 1, settings: [:]))
  struct RabbitMQTests {
    static let table = [
      OperationFaults(
        command: "add-node n4", act: "join", joins: ["n4"], revert: [.belay("remove-node", "n4")]),
      OperationFaults(
        command: "replace-node n3 --with n4", act: "join.grow", killedIn: "leave.forget", joins: ["n4"],
        leaves: ["n3"],
        revert: [.belay("replace-node", "n4", "--with", "n3")]),
      OperationFaults(
        command: "rolling-restart", act: "rolling.n1.stop",
        changes: "systemctl show -P InvocationID rabbitmq-server"),
      OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.n1.upgrade.install",
        package: "rabbitmq-server", revert: [.belay("rollback", "last")]),
    ]

    @Test("two faults in each operation, under load", .timeLimit(.minutes(15)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "rabbitmq-server") }

    @Test("a node that a queue needs is not restarted", .timeLimit(.minutes(10)))
    func guards() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.output("n3", "systemctl stop rabbitmq-server")
      let refused = try await belay.run("restart-node n2 --yes", exits: 4)
      #expect(refused.plain.contains("another member is not healthy"), "\(refused)")
      _ = try await lab.output("n3", "systemctl start rabbitmq-server")
      try await lab.waitUntil(belay, "status", says: ": healthy")
    }

    @Test("an inventory that mixes up two nodes", .timeLimit(.minutes(5)))
    func mixedUp() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay(variables: [
        "n2": #"{"rabbit_name":"rabbit@n3"}"#, "n3": #"{"rabbit_name":"rabbit@n2"}"#,
      ])
      let refused = try await belay.run("remove-node n3 --yes", exits: 4)
      #expect(refused.plain.contains("another name or number than the inventory"), "\(refused)")
    }

    @Test("a node with the only copy of a queue is not removed", .timeLimit(.minutes(10)))
    func soleCopy() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await call("queue_declare('only', durable=True)")
      let refused = try await belay.run("remove-node n3 --yes", exits: 4)
      #expect(refused.plain.contains("discard queue only on n3"), "\(refused)")
      try await call("queue_delete('only')")
      try await call("queue_declare('few', durable=True, arguments=\(one))")
      let needed = try await belay.run("remove-node n3 --yes", exits: 4)
      #expect(needed.plain.contains("discard queue few on n3"), "\(needed)")
      let stopped = try await belay.run("plan restart-node n3", exits: 4)
      #expect(stopped.plain.contains("queue few: 0 healthy of 1"), "\(stopped)")
      try await call("queue_delete('few')")
    }

    @Test("a node that was left drained is found, and a restart fixes it", .timeLimit(.minutes(10)))
    func drained() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.whileWriting {
        _ = try await lab.output("n2", "rabbitmq-upgrade drain")
        let found = try await belay.run("diagnose lab", exits: 4)
        #expect(found.says("n2 is still drained") && found.says("down: n2"), "\(found)")
        try await belay.run("restart-node n2 --yes", exits: 0)
      }
    }

    @Test("belay asks with rabbitmqctl where erl_call fails", .timeLimit(.minutes(5)))
    func withoutErlCall() async throws {
      let lab = try StandInLab.lab
      _ = try await lab.output("n1", "ln -s /bin/false /usr/local/bin/erl_call")
      try await lab.waitUntil(lab.belay(), "status", says: ": healthy")
      _ = try await lab.output("n1", "rm /usr/local/bin/erl_call")
    }

    /// The last test: n3 stays out. Debian's RabbitMQ cannot shrink a quorum queue by force.
    @Test("guarantee 2: one node goes on after two of three are lost", .timeLimit(.minutes(15)))
    func recover() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      func refuses(_ words: String, _ why: String) async throws {
        let refused = try await belay.run("plan recover \(words)", exits: 4)
        #expect(refused.plain.contains(why), "\(refused)")
      }
      try await call("queue_delete('writes')")
      try await call("queue_declare('only', durable=True)")
      try await call("queue_declare('few', durable=True, arguments=\(one))")
      try await call("queue_declare('kept', durable=True)", on: "n1")
      try await call("basic_publish('', 'kept', 'a', pika.BasicProperties(delivery_mode=2))", on: "n1")
      try await refuses("n1 n2,n3", "n2 still serves")
      _ = try await lab.output("n2", "systemctl stop rabbitmq-server")
      _ = try await lab.output("n3", "systemctl stop rabbitmq-server")
      try await lab.fault("n3", "stop-host")
      try await refuses("n1 n2,n3", "n1, n2 still have their data")
      _ = try await lab.output("n2", "rm -r /var/lib/rabbitmq/mnesia")
      try await refuses("n1 n3", "name n2 too")
      try await refuses("n1 n2,n3", "queue few, queue only")
      let phrase = "go on with n1 alone and lose what only n2,n3 have"
      let words = ["recover", "n1", "n2,n3", "--set", "discard=2", "--yes", "--confirm", phrase]
      let failed = try await belay.run(words + ["--rehearse-failure", "stop:at"])
      #expect(failed.says("undone stop"), "\(failed)")
      try await lab.kill(belay, words, during: "shrink", dead: ["n3"])
      try await belay.run("resume last", exits: 7)
      // The new list of members must be on the disk.
      _ = try await lab.output("n1", "systemctl restart rabbitmq-server")
      try await belay.run("add-node n2 --yes", exits: 0)
      #expect(try await lab.output("n1", "rabbitmqctl -s list_queues name messages") == "kept\t1\n")
    }

    private let one = "{'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1}"

    private func call(_ words: String, on node: String = "n3") async throws {
      let channel = "pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1')).channel()"
      let code = "import pika; c = \(channel); c.confirm_delivery(); c.\(words)"
      _ = try await StandInLab.lab.output(node, "python3 -c \"\(code)\"")
    }
  }
}
