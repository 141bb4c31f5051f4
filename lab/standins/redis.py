#!/usr/bin/python3 -IS
"""Sets up the real Redis and Redis Sentinel of Debian on the machines of a lab. See README.md for the commands."""
import os
import subprocess
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import real

SERVER = """bind 0.0.0.0
port 6379
dir /var/lib/{name}
requirepass lab
masterauth lab
appendonly yes
repl-diskless-sync-delay 0
"""
SENTINEL = """port 26379
dir /var/lib/{name}
protected-mode no
sentinel monitor orders {address} 6379 2
sentinel auth-pass orders lab
sentinel down-after-milliseconds orders 3000
sentinel failover-timeout orders 6000
"""


def install():
    """In the root of a node, before it boots."""
    node, first = real.here(), real.members()[0]
    follows = "" if node["role"] != "member" or node["name"] == first["name"] else f"replicaof {first['address']} 6379\n"
    name = real.redis_or_valkey()
    if name == "valkey":
        real.install_valkey()
    real.write(f"/etc/{name}/{name}.conf", SERVER.format(name=name) + follows, 0o640, name)
    real.write(f"/etc/{name}/sentinel.conf", SENTINEL.format(name=name, address=first["address"]), 0o640, name)
    if node["role"] == "member":
        real.enable(f"{name}-server", f"{name}-sentinel")


def redis(*words, host="127.0.0.1", port=6379):
    password = () if port == 26379 else ("--no-auth-warning", "-a", "lab")
    return real.output(f"{real.redis_or_valkey()}-cli", "-e", *password, "-h", host, "-p", str(port), *words, timeout=3)


def ready():
    told = dict(line.strip().split(":", 1) for line in redis("info", "replication").splitlines() if ":" in line)
    sentinels = redis("info", "sentinel", port=26379)
    others = len(real.members()) - 1
    if told.get("master_link_status") != "up" and told.get("connected_slaves") != str(others) \
            or f"slaves={others},sentinels={others + 1}" not in sentinels:
        sys.exit(f"not ready: {told} {sentinels}")


def leader():
    """Asks any sentinel for the master, as clients do."""
    for node in real.lab()["nodes"]:
        try:
            return redis("sentinel", "get-master-addr-by-name", "orders", host=node["address"], port=26379).split()[0]
        except (subprocess.SubprocessError, IndexError):
            pass
    raise OSError("no sentinel answers")


def write():
    redis("del", "writes", host=leader())
    real.write_always(lambda number: redis("sadd", "writes", str(number), host=leader()))


real.run(
    describe=lambda: real.describe("redis-server", {"master": "orders"}, {
        "redis-server": "/usr/bin/redis-server", "redis-sentinel": "/usr/bin/redis-sentinel"}),
    install=install, ready=ready, write=write,
    written=lambda: real.written(lambda: map(int, redis("smembers", "writes", host=leader()).split())))
