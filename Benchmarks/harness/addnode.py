"""Times adding the same spare to a real etcd cluster with belay, an Ansible playbook and a shell script.

Each runs without delay and with a round trip of 100 ms. The difference, divided by 100 ms, is how many sequential round trips a
program needs.
"""

import itertools
import pathlib
import shutil
import subprocess

from harness import measure
from harness.relay import Relays

HERE = pathlib.Path(__file__).resolve().parent.parent
ROUND_TRIP = 0.1
NEW = "n4"  # the lab's only spare, and its last node
PLAN, RUN = "belay plan add-node", "belay add-node"
# Closes ssh's shared connections. The measurement waits for them, to count their CPU time.
WITH_CLOSING = """export ANSIBLE_SSH_CONTROL_PATH_DIR=$(mktemp -d); "$@"; status=$?
for socket in "$ANSIBLE_SSH_CONTROL_PATH_DIR"/*; do ssh -q -F none -S "$socket" -O exit node; done
rm -rf "$ANSIBLE_SSH_CONTROL_PATH_DIR"; exit $status"""


def run(tools, lab, runs):
    """Costs by round trip in ms and program."""
    *members, new = lab.addresses
    settings = on(lab, new, "cat /etc/default/etcd 2>/dev/null || true")
    reset(lab, members[0], new, settings)
    costs = {}
    # Near and far take turns, so that a busy minute of the machine hits both.
    for turn, round_trip in itertools.product(range(runs), (0, ROUND_TRIP)):
        with Relays(lab.addresses, lab.port, round_trip) as relays:
            config = ssh_config(lab, relays)
            environment = tools.environment | {
                "BELAY_RUNBOOKS": str(HERE.parent / "runbooks"),
                # Ansible's defaults.
                "ANSIBLE_SSH_ARGS": f"-F {config} -o ControlMaster=auto -o ControlPersist=60s",
                "ANSIBLE_PIPELINING": "true",
            }
            for name, command in programs(tools, lab, members, new, config).items():
                # Only belay has a limit to meet, so the others run once.
                if turn > 0 and name not in (PLAN, RUN):
                    continue
                cost = measure.run(tools.measure, command, environment)
                costs.setdefault(f"{round_trip * 1000:.0f}", {}).setdefault(name, []).append(cost)
                if name != PLAN:
                    reset(lab, members[0], new, settings)
    return {delay: {name: measure.summary(all_runs) for name, all_runs in table.items()} for delay, table in costs.items()}


def added(found, program):
    """The seconds that the network delay adds."""
    near, far = (found[delay][program]["wall_median"] for delay in sorted(found, key=int))
    return far - near


def round_trips(found, program):
    return added(found, program) / ROUND_TRIP


def programs(tools, lab, members, new, config):
    nodes = "".join(f"      n{number}: {{ address: {address} }}\n" for number, address in enumerate(members, start=1))
    inventory = lab.write("add-node.yaml", (
        f"ssh: {{ config: {config} }}\nclusters:\n  bench:\n    system: etcd\n    nodes:\n{nodes}"
        f"      {NEW}: {{ address: {new}, state: spare }}\n"))
    cases = {
        PLAN: [tools.belay, "plan", "add-node", NEW, "-i", inventory],
        RUN: [tools.belay, "add-node", NEW, "-i", inventory, "--yes"],
        "shell script": ["sh", str(HERE / "addnode.sh"), config, NEW, new, *members],
    }
    playbook = shutil.which("ansible-playbook")
    if playbook:
        hosts = lab.write("add-node.ini", "[members]\n" + "\n".join(members) + f"\n[new]\n{new}\n")
        cases["Ansible playbook"] = [
            "sh", "-c", WITH_CLOSING, "sh", playbook, "-i", hosts, "-e", f"new_name={NEW}", str(HERE / "addnode.yaml")]
    return cases


def ssh_config(lab, relays):
    text = "".join(
        f"Host {address}\n  HostName 127.0.0.1\n  Port {port}\n  HostKeyAlias {address}\n"
        for address, port in relays.ports.items())
    return lab.write("add-node.ssh_config", text + (
        f"Host *\n  User {lab.user}\n  IdentityFile {lab.key}\n  IdentitiesOnly yes\n  UserKnownHostsFile {lab.known_hosts}\n"
        "  GlobalKnownHostsFile /dev/null\n  StrictHostKeyChecking yes\n  BatchMode yes\n  LogLevel ERROR\n"))


def reset(lab, member, new, settings):
    """The new node leaves again. etcd takes the next change only when its members have been connected for 5 s."""
    on(lab, member, (
        f"id=$(etcdctl member list | grep ':2380' | grep '//{new}:' | cut -d, -f1); "
        "[ -z \"$id\" ] || etcdctl member remove \"$id\""))
    restore = "cat >/etc/default/etcd" if settings else "rm -f /etc/default/etcd"
    on(lab, new, f"systemctl --quiet disable --now etcd; rm -rf /var/lib/etcd/default/member*; {restore}", settings)
    on(lab, member, "sleep 6")


def on(lab, address, command, text=""):
    """Runs a command directly, without a relay."""
    return subprocess.run(
        ["ssh", "-F", "none", "-i", lab.key, "-o", f"UserKnownHostsFile={lab.known_hosts}", "-o", "BatchMode=yes",
         f"{lab.user}@{address}", command],
        check=True, input=text, stdout=subprocess.PIPE, text=True).stdout
