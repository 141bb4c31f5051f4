#!/usr/bin/python3 -IS
"""Sets up the real Patroni, PostgreSQL and etcd of Debian on the machines of a lab. Nothing is simulated here.

Members run all three; a spare has them installed and configured, and runs none. See README.md for the commands.
"""
import glob
import json
import os
import shutil
import sys
import time
import urllib.request

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import real

SCOPE = "orders"
# Patroni's own defaults would make each failure in a test take a minute. These are the shortest times that it accepts.
CONFIG = """scope: {scope}
name: {name}
restapi:
  listen: {address}:8008
  connect_address: {address}:8008
etcd3:
  hosts: {etcd}
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 5
    postgresql:
      use_pg_rewind: true
      parameters: {{ max_connections: 50, shared_buffers: 16MB, fsync: "off" }}
  initdb: [ {{ encoding: UTF8 }}, {{ locale: C.UTF-8 }}, data-checksums ]
  pg_hba:
    - local all all peer
    - host replication replicator samenet scram-sha-256
    - host all all samenet scram-sha-256
postgresql:
  listen: {address}:5432
  connect_address: {address}:5432
  data_dir: /var/lib/postgresql/{version}/{scope}
  bin_dir: /usr/lib/postgresql/{version}/bin
  pgpass: /var/lib/postgresql/.pgpass.patroni
  use_unix_socket: true
  basebackup: [ {{ checkpoint: fast }} ]
  authentication:
    superuser: {{ username: postgres, password: lab }}
    replication: {{ username: replicator, password: lab }}
"""
ETCD = """ETCD_NAME={name}
ETCD_DATA_DIR=/var/lib/etcd/default
ETCD_LISTEN_CLIENT_URLS=http://{address}:2379,http://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://{address}:2379
ETCD_LISTEN_PEER_URLS=http://{address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://{address}:2380
ETCD_INITIAL_CLUSTER={cluster}
ETCD_INITIAL_CLUSTER_TOKEN=belay-lab
"""
# Patroni 4 from PyPI takes the place of the code in Debian's package.
NEW_CODE = """
rm -rf usr/lib/python3/dist-packages/patroni* DEBIAN/md5sums
cp -r /opt/belay-lab/patroni/patroni* usr/lib/python3/dist-packages
cp /opt/belay-lab/patroni/bin/* usr/bin
"""


def version():
    return max(int(path.split("/")[-3]) for path in glob.glob("/usr/lib/postgresql/*/bin/postgres"))


def describe():
    needed = {"patroni": "/usr/bin/patroni", "postgresql": "/usr/lib/postgresql",
              "python3-etcd": "/usr/lib/python3/dist-packages/etcd"}
    real.describe("patroni", {"scope": SCOPE, "version": str(version())}, needed)


def install():
    """In the root of a node, before it boots."""
    # The cluster that Debian makes with the package would take the port.
    for path in glob.glob("/etc/postgresql/*/*") + glob.glob("/var/lib/postgresql/*/*"):
        shutil.rmtree(path)
    node = real.here()
    values = {"scope": SCOPE, "version": version(), **node}
    values["etcd"] = ",".join(f"{member['address']}:2379" for member in real.members())
    values["cluster"] = ",".join(f"{member['name']}=http://{member['address']}:2380" for member in real.members())
    real.write("/etc/patroni/config.yml", CONFIG.format(**values), 0o640, "postgres")
    if node["role"] == "member":
        real.write("/etc/default/etcd", ETCD.format(**values))
        real.enable("etcd", "patroni")
        # systemd reports a start to the second, so belay would take a file of that second for an edited one.
        time.sleep(1)


def ready():
    """Whether every member of the lab leads or streams."""
    node = real.here()
    with urllib.request.urlopen(f"http://{node['address']}:8008/cluster", timeout=3) as answer:
        seen = json.load(answer)["members"]
    leads = any(member["role"] == "leader" and member["name"] == node["name"] for member in seen)
    streams = real.output(
        "runuser", "-u", "postgres", "--", "psql", "-XAtqc", "select count(*) from pg_stat_wal_receiver") == "1"
    if len(seen) != len(real.members()) or not (leads or streams):
        sys.exit(f"not ready: {seen}")


def sql(text):
    """As a client of the whole cluster, which looks for the leader itself."""
    hosts = ",".join(node["address"] for node in real.lab()["nodes"])
    place = f"host={hosts} user=postgres password=lab dbname=postgres connect_timeout=2 target_session_attrs=read-write"
    return real.output("psql", "-XAtqv", "ON_ERROR_STOP=1", "-c", text, place)


def write():
    sql("create table if not exists writes (number int)")
    sql("truncate writes")
    real.write_always(lambda number: sql(f"insert into writes values ({number})"))


real.run(
    describe=describe, install=install, ready=ready, write=write,
    offer=lambda package: real.offer(package, "4.1.5+lab", NEW_CODE),
    written=lambda: real.written(lambda: map(int, sql("select number from writes").split())))
