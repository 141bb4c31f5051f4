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
    @Test("an upgrade and its rollback, under load", .timeLimit(.minutes(15)))
    func upgrade() async throws {
      try await StandInLab.lab.expectUpgrade(of: "rabbitmq-server")
    }

    @Test("a node that a queue needs is not restarted", .timeLimit(.minutes(10)))
    func guards() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.output("n3", "systemctl stop rabbitmq-server")
      let refused = try await belay.run("restart-node n2 --yes --set patience=5s", exits: 4)
      #expect(refused.says("another node does not run"), "\(refused)")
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
      #expect(refused.says("is not the name of the node"), "\(refused)")
    }

    @Test("the only copy of a queue keeps its node", .timeLimit(.minutes(10)))
    func soleCopy() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      func call(_ words: String) async throws {
        let python =
          "import pika; c = pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1')).channel()"
        _ = try await lab.output("n3", "python3 -c \"\(python); c.\(words)\"")
      }
      try await call("queue_declare('only', durable=True)")
      let refused = try await belay.run("remove-node n3 --yes", exits: 4)
      #expect(refused.says("sole"), "\(refused)")
      try await call("queue_delete('only')")
      let one = "{'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1}"
      try await call("queue_declare('few', durable=True, arguments=\(one))")
      let needed = try await belay.run("remove-node n3 --yes", exits: 4)
      #expect(needed.says("some queues would have no majority without n3"), "\(needed)")
      #expect(needed.says("queue 'few' in vhost '/': 0 healthy of 1"), "\(needed)")
      try await call("queue_delete('few')")
    }

    /// `rabbitmq-queues` exits with 0 all the same.
    @Test("a queue that keeps its copy on a node keeps the node", .timeLimit(.minutes(10)))
    func copyStays() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let tool = "/usr/sbin/rabbitmq-queues"
      let fake = """
        cat > \(tool) <<'END'
        #!/bin/sh
        echo '[{"vhost":"/","name":"q","size":3,"result":"error: the operation timed out"}]'
        END
        chmod +x \(tool)
        """
      for name in ["n1", "n2"] { _ = try await lab.output(name, "mv \(tool) \(tool).real\n\(fake)") }
      let failed = try await belay.run("remove-node n3 --yes", exits: 6)
      #expect(failed.says("FAILED shrink") && failed.says("the operation timed out"), "\(failed)")
      for name in ["n1", "n2"] { _ = try await lab.output(name, "mv \(tool).real \(tool)") }
      try await belay.run("rollback last --yes", exits: 0)
      try await belay.run("diagnose lab", exits: 0)
    }

    /// The last test: n3 stays out. `replace-node` runs `add-node` and `remove-node`.
    @Test("every operation on a healthy cluster, under load", .timeLimit(.minutes(15)))
    func operations() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.whileWriting {
        try await belay.run("replace-node n3 --with n4 --yes", exits: 0)
        let queue =
          "rabbitmqctl -q eval 'length(maps:get(nodes, amqqueue:get_type_state(hd(rabbit_amqqueue:list()))))."
        #expect(try await lab.output("n1", "\(queue)'") == "3\n", "the new node has a copy")
        _ = try await lab.output("n2", "rabbitmq-upgrade drain")
        let found = try await belay.run("diagnose lab", exits: 4)
        #expect(found.says("n2 is still drained") && found.says("down: n2"), "\(found)")
        try await belay.run("rolling-restart --yes --set skip=n1,n4", exits: 0)
      }
      #expect(try await lab.output("n3", "systemctl is-active rabbitmq-server || true") == "inactive\n")
    }
  }
}
