#!/usr/bin/python3 -IS
"""Sets up a real Redis Cluster on the machines of a lab: three masters, and the other members as their replicas."""
import os
import subprocess
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import real

SERVER = """bind 0.0.0.0
dir /var/lib/{name}
requirepass lab
masterauth lab
appendonly yes
repl-diskless-sync-delay 0
repl-ping-replica-period 1
cluster-enabled yes
cluster-node-timeout 5000
"""
SLOTS = ("0-5460", "5461-10922", "10923-16383")
# The first key is in slot 0, which a reshard moves first. The others are in one shard each.
KEYS = ("{06S}", "b", "c", "a")


def install():
    """In the root of a node, before it boots. With a nodes.conf, the members are a cluster from their first start."""
    name = real.redis_or_valkey()
    if name == "valkey":
        real.install_valkey()
    real.write(f"/etc/{name}/{name}.conf", SERVER.format(name=name), 0o640, name)
    if real.here()["role"] != "member":
        return
    text = ""
    for index, node in enumerate(real.members()):
        shard = index % 3 + 1
        role, slots = ("master -", f" {SLOTS[index]}") if index < 3 else (f"slave {shard:040x}", "")
        own = "myself," if node == real.here() else ""
        text += f"{index + 1:040x} {node['address']}:6379@16379 {own}{role} 0 0 {shard} connected{slots}\n"
    real.write(f"/var/lib/{name}/nodes.conf", text + "vars currentEpoch 3 lastVoteEpoch 0\n", 0o640, name)
    real.enable(f"{name}-server")


def redis(*words, host="127.0.0.1"):
    return real.output(f"{real.redis_or_valkey()}-cli", "-c", "--no-auth-warning", "-a", "lab", "-h", host, *words, timeout=3)


def ready():
    told = redis("cluster", "info") + redis("info", "replication") + redis("cluster", "nodes")
    if "cluster_state:ok" not in told or "master_link_status:down" in told or ",fail" in told:
        sys.exit(f"not ready: {told}")


def numbers(*words):
    """As clients do: any node redirects. An error is an answer that is not a number."""
    for node in real.members():
        try:
            return [int(word) for word in redis(*words, host=node["address"]).split()]
        except (subprocess.SubprocessError, ValueError):
            pass
    raise OSError("no node answers")


def write():
    for key in KEYS:
        numbers("del", key)
    real.write_always(lambda number: numbers("sadd", KEYS[number % len(KEYS)], str(number)))


real.run(
    describe=lambda: real.describe("redis-server", {}, {"redis-server": "/usr/bin/redis-server"}),
    install=install, ready=ready, write=write,
    written=lambda: real.written(lambda: [number for key in KEYS for number in numbers("smembers", key)]))
