#!/usr/bin/python3 -I
"""Sets up the real RabbitMQ of Debian on the machines of a lab. See README.md for the commands."""
import os
import shutil
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import real

CONFIG = "loopback_users = none\nvm_memory_high_watermark.absolute = 200MB\ndisk_free_limit.absolute = 20MB\n"


def install():
    """In the root of a node, before it boots."""
    shutil.rmtree("/var/lib/rabbitmq/mnesia", ignore_errors=True)
    real.write("/var/lib/rabbitmq/.erlang.cookie", "BELAYLABCOOKIE", 0o400, "rabbitmq")
    # Fewer threads and no busy waiting: the lab's nodes share two processors.
    lean = "+S 1:1 +SDcpu 1 +SDio 2 +sbwt none +sbwtdcpu none +sbwtdio none"
    real.write("/etc/rabbitmq/rabbitmq-env.conf", f'SERVER_ADDITIONAL_ERL_ARGS="{lean}"\nCTL_ERL_ARGS="{lean}"\n')
    if real.here()["role"] == "member":
        nodes = "".join(
            f"cluster_formation.classic_config.nodes.{member['number']} = rabbit@{member['name']}\n"
            for member in real.members())
        real.write("/etc/rabbitmq/rabbitmq.conf", CONFIG + nodes)
        real.enable("rabbitmq-server")
    else:
        real.write("/etc/rabbitmq/rabbitmq.conf", CONFIG)


def ready():
    running = real.output("rabbitmqctl", "-q", "eval", "length(rabbit_nodes:all_running()).", timeout=20)
    if running != str(len(real.members())):
        sys.exit(f"{running} nodes run")


class Client:
    """Publishes with confirmations to a quorum queue, through any node that answers."""

    def __init__(self):
        self.addresses = [node["address"] for node in real.lab()["nodes"]]
        self.connection = None

    def channel(self):
        import pika
        while self.connection is None or not self.connection.is_open:
            try:
                self.connection = pika.BlockingConnection(pika.ConnectionParameters(
                    self.addresses[0], socket_timeout=3, blocked_connection_timeout=5, heartbeat=10))
                self.open = self.connection.channel()
                self.open.confirm_delivery()
            except (pika.exceptions.AMQPError, OSError) as error:
                self.addresses.append(self.addresses.pop(0))
                raise OSError(str(error))
        return self.open

    def insert(self, number):
        import pika
        try:
            self.channel().basic_publish("", "writes", str(number).encode(), mandatory=True)
        except (pika.exceptions.AMQPError, OSError) as error:
            self.connection = None
            raise OSError(str(error))


def write():
    client = Client()
    client.channel().queue_declare("writes", durable=True, arguments={"x-queue-type": "quorum"})
    client.channel().queue_purge("writes")
    real.write_always(client.insert)


def read():
    channel = Client().channel()
    channel.basic_publish("", "writes", b"end")
    for _, _, body in channel.consume("writes", auto_ack=True, inactivity_timeout=30):
        if body in (None, b"end"):
            return
        yield int(body)


real.run(
    describe=lambda: real.describe("rabbitmq-server", {}, {
        "rabbitmq-server": "/usr/sbin/rabbitmqctl", "python3-pika": "/usr/lib/python3/dist-packages/pika"}),
    install=install, ready=ready, write=write, written=lambda: real.written(read))
