#!/usr/bin/python3 -IS
"""Simulates InferaDB Ledger on the machines of a lab: the server, `grpcurl`, `docker`, `kubectl` and `helm`. See README.md beside it.

It takes the commands, flags and methods of ledger.contract.json and refuses all others.

Two profiles. `documented` is what the scaling document assumes: any member takes a request, a new node is a learner
first, leadership can be handed over, and `--single` forces a new cluster. `actual` is what a server of the same month
does: a follower answers OK and "Not the leader", a node that joins votes at once, there is no reflection and no
TransferLeadership, and `--single` resumes the cluster that it finds.

One shared file holds the members, the leader and the log length. Each node pings the others. A node that cannot
reach the leader answers from its last known state.

Faults (`standin fault NAME …`), some of them for single nodes:
  noisy                        200 ms more for each answer, with fields, metrics and log lines that no document shows
  without ASSUMPTION …         these assumptions of the contract do not hold
  snake                        fields are spelled as the document reads them: node_id, numbers as numbers
  answers KIND [NODE …]        garbage, html, nothing, 500, half or stale in place of an answer
  hang METHOD, lost-answer METHOD, false-success, no-transfer, no-election, move-leader [NODE], two-leaders NODE …
  stuck NODE …, crash NODE …, errors NODE …, write-errors, writes RATE, pending COUNT, metrics-off [NODE …]
"""
import fcntl
import os
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
from quick import Connection, Late, json

re, signal, socket, threading = Late("re"), Late("signal"), Late("socket"), Late("threading")

SHARED = os.environ.get("STANDIN_SHARED", "/srv/standin")
PLACE = "/etc/standin.json"
CONTRACT = "/usr/local/lib/standin/contract.json"
DATA = "/var/lib/ledger"
PEERS = f"{DATA}/peers.json"
PROTOSET = "/etc/ledger/ledger.protoset"
UNIT = "ledger.service"
UNIT_FILE = f"/etc/systemd/system/{UNIT}"
RPC, METRICS, AGENT = 50051, 9090, 10250
ADMIN, HEALTH = "ledger.v1.AdminService", "ledger.v1.HealthService"
METHODS = {
    f"{ADMIN}/GetClusterInfo": (), f"{ADMIN}/GetNodeInfo": (), f"{HEALTH}/Check": (),
    f"{ADMIN}/JoinCluster": ("node_id", "address"), f"{ADMIN}/LeaveCluster": ("node_id",),
    f"{ADMIN}/TransferLeadership": (),
}
CODES = {"DeadlineExceeded": 4, "NotFound": 5, "Unimplemented": 12, "Internal": 13, "Unavailable": 14,
         "InvalidArgument": 3}
LEASE = 3.0
# A module is compiled once, a script each time. This halves the start time of the commands that observations run.
LAUNCHER = """#!/usr/bin/python3 -IS
import sys
sys.path.insert(0, "/usr/local/lib/standin")
import standin
sys.exit(standin.main())
"""


# Shared state

class Shared:
    """The shared cluster state, locked during changes."""

    def __init__(self):
        os.makedirs(SHARED, exist_ok=True)

    def read(self, name="truth"):
        try:
            with open(f"{SHARED}/{name}.json") as file:
                return json.load(file)
        except (OSError, ValueError):
            return {}

    def change(self, edit, name="truth"):
        with open(f"{SHARED}/lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            value = self.read(name)
            result = edit(value)
            with open(f"{SHARED}/{name}.new", "w") as file:
                json.dump(value, file)
            os.replace(f"{SHARED}/{name}.new", f"{SHARED}/{name}.json")
            return result

    def fault(self, name):
        """The arguments of a fault, or None."""
        return self.read("faults").get(name)

    def take(self, name):
        """Like `fault`, for a fault that happens only once."""
        if self.fault(name) is None:
            return None
        return self.change(lambda faults: faults.pop(name, None), "faults")

    def log(self, call, result):
        line = json.dumps({"time": time.time(), "node": place()["node"], "call": call, "result": result})
        with open(f"{SHARED}/calls.jsonl", "a") as file:
            file.write(line + "\n")


SHARE = Shared()


def place():
    with open(PLACE) as file:
        return json.load(file)


def profile(of=None):
    """The lab's initial profile, unless a test has changed it."""
    return SHARE.read("profile").get("name") or (of or place())["settings"].get("profile", "documented")


def speed():
    return float(place()["settings"].get("speed", "1"))


def own_id(number, name):
    """IDs are small in the document. Real IDs have too many digits for a double."""
    return str(number) if name == "documented" else str(1154876529841152000 + number * 4099)


def ask(address, request, timeout):
    """One request to a server, one line back."""
    host, _, port = address.rpartition(":")
    with Connection(host, port, timeout) as connection:
        connection.sendall(json.dumps(request).encode() + b"\n")
        connection.shutdown(1)     # end of the request
        parts = []
        while True:
            part = connection.recv(65536)
            if not part:
                return b"".join(parts)
            parts.append(part)


class Failure(Exception):
    def __init__(self, code, message):
        super().__init__(message)
        self.code = code


# The contract: commands and requests of the document, and the assumptions of belay

class Usage(Exception):
    """A command that the contract does not have."""


def assumed(name):
    return name not in (SHARE.fault("without") or [])


def understood(program, words):
    """The operands and flags of a command, if the contract has one like it."""
    with open(CONTRACT) as file:
        contract = json.load(file)
    wrong = set(SHARE.fault("without") or []) - {"reflection"}     # the flag -protoset is for servers without reflection
    parts = [contract, *(part for name, part in contract["assumptions"].items() if name not in wrong)]
    forms = [form for part in parts for form in part.get("commands", {}).get(program, [])]
    for form in forms:
        if form["use"] == "*":
            continue
        shown = form["flags"] + [flag for other in forms if other["use"] == "*" for flag in other["flags"]]
        operands, flags = split(words, {flag.split()[0]: " " in flag for flag in shown})
        pattern = form["use"].split()
        if flags is not None and len(operands) == len(pattern) and all(
                wanted.isupper() or wanted == word for wanted, word in zip(pattern, operands)):
            return operands, flags
    raise Usage(f"{program}: no document shows this: {' '.join([program, *words])}")


def split(words, known):
    operands, flags, rest = [], {}, list(words)
    while rest:
        word = rest.pop(0)
        if word == "--":
            continue
        if not word.startswith("-"):
            operands.append(word)
            continue
        name, equals, value = word.partition("=")
        if name not in known or known[name] and not equals and not rest:
            return operands, None
        flags[name.lstrip("-")] = value if equals else rest.pop(0) if known[name] else "true"
    return operands, flags


# The server

class Server:
    def __init__(self, arguments):
        _, flags = understood("inferadb-ledger", arguments)
        self.mode = "--single" if "single" in flags else "--join" if "join" in flags else ""
        self.listen = flags.get("listen", "127.0.0.1:50051")
        self.data = flags.get("data", "")
        self.peers = flags.get("peers", "")
        self.metrics = os.environ.get("INFERADB__LEDGER__METRICS", "")
        self.place = place()
        self.profile = profile(self.place)
        if not self.metrics and self.profile == "documented":
            self.metrics = f"0.0.0.0:{METRICS}"
        if not assumed("metrics-address"):
            self.metrics = "0.0.0.0:9100"
        self.me = next(n for n in self.place["nodes"] if n["name"] == self.place["node"])
        self.seen = {}
        self.said = None

    def die(self, why):
        print(f"Error: {why}", flush=True)
        sys.exit(1)

    def run(self):
        if not self.data:
            self.die("no data directory is given")
        os.makedirs(self.data, exist_ok=True)
        self.discover()
        self.id = self.identity()
        self.remember(self.kept())
        if self.mode == "--single":
            self.single()
        else:
            SHARE.change(self.resume)
        host, _, port = self.listen.rpartition(":")
        listener = self.listening(host, port)
        signal.signal(signal.SIGTERM, lambda *_: self.stop())
        if self.metrics:
            threading.Thread(target=self.serve_metrics, daemon=True).start()
        threading.Thread(target=self.live, daemon=True).start()
        print(f"INFO ledger: node {self.id} serves at {self.listen}, data in {self.data}", flush=True)
        # Python handles signals only in this thread. If SIGTERM reaches another one, `accept` does not return.
        listener.settimeout(0.2)
        while True:
            try:
                connection, _ = listener.accept()
            except TimeoutError:
                continue
            threading.Thread(target=self.serve, args=(connection,), daemon=True).start()

    def listening(self, host, port):
        listener = socket.socket()
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            listener.bind((host, int(port)))
        except (OSError, ValueError) as error:
            self.die(f"cannot listen on {host}:{port}: {error}")
        listener.listen(64)
        return listener

    def discover(self):
        """Only a joining node needs to discover its peers."""
        if not self.peers:
            return
        try:
            with open(self.peers) as file:
                found = [peer["addr"] for peer in json.load(file)["peers"]]
        except (OSError, ValueError, KeyError, TypeError) as error:
            self.die(f"cannot read the peers in {self.peers}: {error}")
        print(f"INFO discovery: discovered {len(found)} peers", flush=True)

    def identity(self):
        path = f"{self.data}/node_id"
        if not os.path.exists(path):
            with open(path, "w") as file:
                file.write(own_id(self.me["number"], self.profile) + "\n")
        with open(path) as file:
            return file.read().strip()

    def kept(self):
        try:
            with open(f"{self.data}/raft.json") as file:
                return json.load(file)
        except (OSError, ValueError):
            return {"members": [], "term": 0}

    def remember(self, known):
        self.known = known
        with open(f"{self.data}/raft.json.new", "w") as file:
            json.dump(known, file)
        os.replace(f"{self.data}/raft.json.new", f"{self.data}/raft.json")

    def resume(self, truth):
        """Resumes the old cluster if its data was restored."""
        if self.known["members"] and self.known.get("epoch", 0) != truth.get("epoch", 0):
            truth.update(members=[{**m, "since": 0} for m in self.known["members"]], epoch=self.known.get("epoch", 0),
                         term=truth.get("term", 0) + 1, leader=None, lease=0)

    def single(self):
        if (self.profile == "actual" or not assumed("single")) and self.known["members"]:
            print("INFO raft: resuming the cluster found in the data directory", flush=True)
            return

        def force(truth):
            index = self.index(truth)
            mine = {"id": self.id, "address": f"{self.me['address']}:{RPC}", "role": "VOTER", "since": 0}
            truth.update(members=[mine], term=truth.get("term", 0) + 1, leader=self.id,
                         lease=time.time() + LEASE, index=index, epoch=time.time())
        SHARE.change(force)
        print("WARN raft: forced a new cluster with this node alone", flush=True)

    def stop(self):
        def release(truth):
            if truth.get("leader") == self.id:
                truth.update(leader=None, lease=0)
        SHARE.change(release)
        print("INFO ledger: shut down", flush=True)
        os._exit(0)

    # Reachability and leadership

    def live(self):
        while True:
            truth = SHARE.read()
            members = truth.get("members", [])
            pings = [threading.Thread(target=self.ping, args=(m,), daemon=True) for m in members
                     if m["id"] != self.id]
            for ping in pings:
                ping.start()
            for ping in pings:
                ping.join(0.6)
            self.elect(truth)
            self.tell()
            time.sleep(0.2)

    def ping(self, member):
        try:
            if ask(member["address"], {"method": "raft/ping"}, 1.0):
                self.seen[member["id"]] = time.time()
        except OSError:
            pass

    def reaches(self, member_id):
        return member_id == self.id or time.time() - self.seen.get(member_id, 0) < 2.0

    def has_majority(self, truth):
        voters = [m["id"] for m in truth.get("members", []) if m["role"] == "VOTER"]
        return len([v for v in voters if self.reaches(v)]) * 2 > len(voters)

    def elect(self, truth):
        voters = [m["id"] for m in truth.get("members", []) if m["role"] == "VOTER"]
        now = time.time()
        if truth.get("leader") == self.id:
            if self.id in voters and self.has_majority(truth):
                SHARE.change(self.renew)
        elif (self.id in voters and self.has_majority(truth) and SHARE.fault("no-election") is None
              and now > truth.get("lease", 0) + 0.2 * (voters.index(self.id) + 1)):
            SHARE.change(self.claim)
        if self.leader(truth) is not None:
            mine = next((m for m in truth["members"] if m["id"] == self.id), None)
            listed = [{k: m[k] for k in ("id", "address", "role")} for m in truth["members"]] if mine else []
            known = {"members": listed, "term": truth["term"], "epoch": truth.get("epoch", 0)}
            if known != self.known:
                self.remember(known)

    def renew(self, truth):
        if truth.get("leader") != self.id:
            return
        truth["lease"] = time.time() + LEASE
        truth["index"], truth["indexed"] = self.index(truth), time.time()
        for member in truth["members"]:
            if member["role"] == "LEARNER" and self.progress(member, truth) >= truth["index"]:
                member["role"] = "VOTER"

    def claim(self, truth):
        if time.time() > truth.get("lease", 0):
            truth.update(leader=self.id, term=truth.get("term", 0) + 1, lease=time.time() + LEASE)
            print(f"INFO raft: elected leader, term={truth['term']}", flush=True)

    def leader(self, truth):
        """The leader, as this node sees it."""
        leader = truth.get("leader")
        if leader is None or time.time() > truth.get("lease", 0) or not self.reaches(leader):
            return None
        return leader

    def tell(self):
        """Logs the messages of active faults."""
        crash = SHARE.fault("crash")
        if crash and self.me["name"] in crash and self.known["members"]:
            print("Error: panicked at 'assertion failed: log.is_contiguous()'", flush=True)
            os._exit(101)
        ill = SHARE.fault("errors")
        if ill and self.me["name"] in ill:
            print("ERROR raft: failed to replicate: append entries timed out", flush=True)
        if SHARE.fault("noisy") is not None:
            print("DEBUG gossip{peer=?}: seen 0 errors in 12 rounds", flush=True)

    # Log progress

    def index(self, truth):
        rate = float((SHARE.fault("writes") or ["0"])[0])
        return truth.get("index", 0) + int(rate * max(0.0, time.time() - truth.get("indexed", time.time())))

    def progress(self, member, truth):
        """A node that was just added copies 500 entries a second."""
        stuck = SHARE.fault("stuck")
        since = member.get("since", 0)
        if since == 0:
            return truth.get("index", 0)
        if stuck and any(n["name"] in stuck and member["address"].startswith(n["address"] + ":")
                         for n in self.place["nodes"]):
            return 812
        return min(truth.get("index", 0), int((time.time() - since) * 500 * speed()))

    # Request handlers

    def serve(self, connection):
        try:
            connection.settimeout(60)
            line = connection.makefile("rb").readline()
            request = json.loads(line)
            method = request["method"]
            if method == "raft/ping":
                connection.sendall(b"{}\n")
                return
            if SHARE.fault("noisy") is not None:
                time.sleep(0.2)
            connection.sendall(self.answer(method, request.get("data", {})))
        except (OSError, ValueError, KeyError):
            pass
        finally:
            connection.close()

    def answer(self, method, data):
        odd = SHARE.fault("answers")
        if odd and (len(odd) == 1 or self.me["name"] in odd[1:]) and method.startswith(ADMIN):
            raw = self.odd_answer(odd[0], method)
            if raw is not None:
                return raw
        hangs = SHARE.fault("hang")
        if hangs and method.endswith(hangs[0]):
            time.sleep(60)
            return b""                      # too late for the caller; the next test may have begun
        try:
            body = getattr(self, re.sub(r"(?<!^)(?=[A-Z])", "_", method.rpartition("/")[2]).lower())(data)
            lost = SHARE.fault("lost-answer")
            if lost and method.endswith(lost[0]):
                SHARE.take("lost-answer")
                raise Failure("Unavailable", "error reading from server: EOF")
            return json.dumps({"body": body}).encode()
        except Failure as failure:
            return json.dumps({"code": failure.code, "message": str(failure)}).encode()

    def odd_answer(self, kind, method):
        if kind == "garbage":
            return json.dumps({"raw": "\x00\x1b[2J\u202e}{]]"}).encode()
        if kind == "html":
            return json.dumps({"raw": "<html><body><h1>502 Bad Gateway</h1></body></html>"}).encode()
        if kind == "nothing":
            return json.dumps({"raw": ""}).encode()
        if kind == "500":
            return json.dumps({"code": "Internal", "message": "storage: checksum mismatch"}).encode()
        if kind == "half":
            return json.dumps({"raw": '{\n  "members": [\n    {\n      "nodeId": "1", "addr'}).encode()
        if kind == "stale" and method.endswith("GetClusterInfo"):
            older = self.get_cluster_info({})
            older["term"] = max(1, older["term"] - 1)
            older["members"] = older["members"][:-1]
            return json.dumps({"body": older}).encode()
        return None

    def get_cluster_info(self, _):
        truth = SHARE.read()
        leader = self.leader(truth)
        rival = SHARE.fault("two-leaders")
        if rival and self.me["name"] in rival:
            leader = self.id
        members = truth.get("members", []) if leader is not None else self.known["members"]
        term = truth.get("term", 0) if leader is not None else self.known["term"]
        if all(m["id"] != self.id for m in members):
            members, leader, term = [], None, 0
        return {
            "members": [{"node_id": m["id"], "address": m["address"], "role": f"CLUSTER_MEMBER_ROLE_{m['role']}"
                         if self.profile == "actual" else m["role"],
                         "is_leader": m["id"] == leader} for m in members],
            "leader_id": leader or 0, "term": term,
        }

    def get_node_info(self, _):
        known = self.get_cluster_info({})
        return {"node_id": self.id, "address": self.listen, "is_cluster_member": bool(known["members"]),
                "term": known["term"]}

    def check(self, _):
        truth = SHARE.read()
        is_member = any(m["id"] == self.id for m in truth.get("members", []))
        serves = is_member and self.leader(truth) is not None
        return {"status": "SERVING" if serves else "NOT_SERVING"}

    def lead(self, method, data, verb):
        """A follower's answer, or None if this node handles the request."""
        swap = SHARE.take("move-leader")
        if swap is not None:
            self.move(swap[0] if swap else None)
        truth = SHARE.read()
        leader = self.leader(truth)
        if leader == self.id:
            return None
        if leader is None:
            raise Failure("Unavailable", "no leader is elected")
        address = next(m["address"] for m in truth["members"] if m["id"] == leader)
        if self.profile == "documented":
            try:
                answer = json.loads(ask(address, {"method": f"{ADMIN}/{method}", "data": data}, 30))
            except (OSError, ValueError):
                raise Failure("Unavailable", f"the leader at {address} does not answer") from None
            if "code" in answer:
                raise Failure(answer["code"], answer["message"])
            return answer["body"]
        if verb == "leave":
            return {"success": False, "message": "Not the leader, cannot process leave request"}
        return {"success": False, "message": "Not the leader, redirect to leader", "leader_id": leader,
                "leader_address": address}

    def move(self, name):
        """Makes another voter the leader."""
        wanted = next((n["address"] for n in self.place["nodes"] if n["name"] == name), None)

        def edit(truth):
            others = [m for m in truth["members"] if m["role"] == "VOTER" and m["id"] != truth.get("leader")]
            heir = next((m for m in others if wanted and m["address"].startswith(wanted + ":")),
                        others[0] if others else None)
            if heir is not None:
                truth.update(leader=heir["id"], term=truth["term"] + 1, lease=time.time() + LEASE)
            return heir["id"] if heir else 0
        return SHARE.change(edit)

    def committed(self, edit):
        """A change of the log needs a majority of the current voters."""
        if not self.has_majority(SHARE.read()):
            raise Failure("DeadlineExceeded", "the proposal was not committed in time")
        return SHARE.change(edit)

    def join_cluster(self, data):
        redirection = self.lead("JoinCluster", data, "join")
        if redirection is not None:
            return redirection
        node, address = str(data.get("node_id", "")), data.get("address", "")
        if not re.fullmatch(r"\d+", node) or ":" not in address:
            raise Failure("InvalidArgument", "node_id and address are needed")
        try:
            ask(address, {"method": "raft/ping"}, 3)
        except OSError:
            raise Failure("Unavailable", f"cannot reach {address}") from None
        if SHARE.fault("false-success") is not None:
            return {"success": True, "message": "Node joined cluster successfully", "leader_id": self.id}

        def edit(truth):
            known = next((m for m in truth["members"] if m["id"] == node), None)
            if known:
                return {"success": True, "message": f"Node is already a {known['role'].lower()} in the cluster"}
            role = "VOTER" if self.profile == "actual" else "LEARNER"
            truth["members"].append({"id": node, "address": address, "role": role, "since": time.time()})
            truth["index"] = truth.get("index", 0) + 1
            return {"success": True, "message": "Node joined cluster successfully"}
        answer = self.committed(edit)
        print(f"INFO membership: {answer['message']}, node_id={node}", flush=True)
        return {**answer, "leader_id": self.id, "leader_address": f"{self.me['address']}:{RPC}"}

    def leave_cluster(self, data):
        redirection = self.lead("LeaveCluster", data, "leave")
        if redirection is not None:
            return redirection
        node = str(data.get("node_id", ""))
        if SHARE.fault("false-success") is not None:
            return {"success": True, "message": "Node left cluster successfully"}

        def edit(truth):
            known = next((m for m in truth["members"] if m["id"] == node), None)
            if known is None:
                raise Failure("NotFound", f"node {node} is not a member")
            voters = [m for m in truth["members"] if m["role"] == "VOTER"]
            if voters == [known]:
                return {"success": False, "message": "Cannot remove the last voter from cluster"}
            truth["members"].remove(known)
            truth.setdefault("left", time.time())  # the counter of errors must not begin again
            truth["index"] = truth.get("index", 0) + 1
            if truth.get("leader") == node:
                truth.update(leader=None, lease=0)
            return {"success": True, "message": "Node left cluster successfully"}
        answer = self.committed(edit)
        print(f"INFO membership: {answer['message']}, node_id={node}", flush=True)
        return answer

    def transfer_leadership(self, data):
        if self.profile == "actual" or SHARE.fault("no-transfer") is not None:
            raise Failure("Unimplemented", "unknown method TransferLeadership")
        redirection = self.lead("TransferLeadership", data, "transfer")
        if redirection is not None:
            return redirection
        if SHARE.fault("false-success") is not None:
            return {"success": True, "message": "leadership transferred"}
        return {"success": True, "new_leader_id": self.move(None), "message": "leadership transferred"}

    def serve_metrics(self):
        host, _, port = self.metrics.rpartition(":")
        listener = self.listening(host, port)
        while True:
            connection, _ = listener.accept()
            quiet = SHARE.fault("metrics-off")
            if quiet is None or (quiet and self.me["name"] not in quiet):
                threading.Thread(target=self.tell_metrics, args=(connection,), daemon=True).start()
            else:
                connection.close()

    def tell_metrics(self, connection):
        truth = SHARE.read()
        mine = next((m for m in truth.get("members", []) if m["id"] == self.id), None)
        pending = (SHARE.fault("pending") or ["0"])[0]
        text = ""
        for name, value in (("commit_index", self.progress(mine, truth) if mine else 0),
                            ("term", truth.get("term", 0)), ("proposals_pending", pending),
                            ("is_leader", int(self.leader(truth) == self.id))):
            name = f"inferadb_ledger_raft_{name}"
            text += f"# TYPE {name} gauge\n{name} {value}\n"
        now = int(time.time() * 10) % 10**6
        if assumed("failed-writes"):
            text += f'# TYPE ledger_writes_total counter\nledger_writes_total{{status="success"}} {4211 + now}\n'
            # Writes fail once a member has left. Prometheus clients show no series before its first event.
            if SHARE.fault("write-errors") is not None and "left" in truth:
                text += f'ledger_writes_total{{status="error"}} {int((time.time() - truth["left"]) * 10) + 1}\n'
        if SHARE.fault("noisy") is not None:
            time.sleep(0.2)
            text = re.sub(r"^(\w+)(\{|(?= ))", lambda m: f'{m[1]}{{zone="a"{"," if m[2] else "}"}', text, flags=re.M)
            text = 'ledger_cache_ratio{kind="block",zone="a"} NaN\n' + text + "process_open_fds 41\n"
        try:
            with connection:
                connection.settimeout(5)
                connection.recv(65536)
                connection.sendall(f"HTTP/1.1 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\n"
                                   f"Content-Length: {len(text)}\r\nConnection: close\r\n\r\n{text}".encode())
        except OSError:
            pass


# grpcurl

def camel(name):
    head, *rest = name.split("_")
    return head + "".join(word.title() for word in rest)


def printed(value, key=""):
    """Formats like grpcurl: camelCase, quoted 64-bit numbers, and no fields that are 0, false or empty."""
    if isinstance(value, dict):
        items = {camel(k): printed(v, k) for k, v in value.items()}
        items = {k: v for k, v in items.items() if v not in (0, "0", False, "", [], None)}
        if SHARE.fault("noisy") is not None:
            items = {"schemaRevision": "7", **dict(reversed(items.items())), "labels": {"zone": "a", "role": None}}
        return items
    if isinstance(value, list):
        return [printed(v, key) for v in value]
    return str(value) if key.endswith("_id") or key == "term" else value


class Grpcurl:
    def __init__(self, words):
        (self.address, self.method), self.flags = understood("grpcurl", words)

    def run(self):
        self.dial()
        service, _, name = self.method.partition("/")
        if "protoset" in self.flags:
            try:
                with open(self.flags["protoset"]) as file:
                    known = file.read().split()
            except OSError as error:
                raise Stop(1, f'Failed to process proto descriptor sets: could not load protoset file '
                              f'"{self.flags["protoset"]}": {error.strerror}') from None
        elif profile() == "actual" or not assumed("reflection"):
            raise Stop(1, f'Error invoking method "{self.method}": failed to query for service descriptor '
                          f'"{service}": server does not support the reflection API')
        else:
            known = [m for m in METHODS if SHARE.fault("no-transfer") is None or not m.endswith("TransferLeadership")]
        if self.method not in known:
            raise Stop(1, f'Error invoking method "{self.method}": service "{service}" does not include a method '
                          f'named "{name}"')
        return self.invoke(self.data())

    def dial(self):
        if "plaintext" not in self.flags:
            raise Stop(1, f'Failed to dial target host "{self.address}": tls: first record does not look like a '
                          f'TLS handshake')
        host, _, port = self.address.rpartition(":")
        try:
            Connection(host, port, 3).close()
        except ValueError:
            raise Stop(1, f'Failed to dial target host "{self.address}": missing port in address') from None
        except OSError as error:
            why = "connect: connection refused" if isinstance(error, ConnectionRefusedError) else \
                "context deadline exceeded"
            raise Stop(1, f'Failed to dial target host "{self.address}": dial tcp {self.address}: {why}') from None

    def data(self):
        wrong = f'Error invoking method "{self.method}": error getting request data: '
        try:
            data = json.loads(self.flags.get("d", "{}"))
        except ValueError as error:
            raise Stop(1, f"{wrong}{error}") from None
        fields = {}
        for name, value in data.items():
            field = next((f for f in METHODS[self.method] if name in (f, camel(f))), None)
            if field is None:
                raise Stop(1, f"{wrong}message type ledger.v1.{self.method.rpartition('/')[2]}Request has no known "
                              f"field named {name}")
            if field.endswith("_id") and not str(value).isdecimal():
                raise Stop(1, f'{wrong}"{value}" is not a uint64')
            fields[field] = value
        return fields

    def invoke(self, data):
        hangs = SHARE.fault("hang")
        limit = max(1.0, 30 / speed()) if hangs and self.method.endswith(hangs[0]) else 30.0
        try:
            text = ask(self.address, {"method": self.method, "data": data}, limit)
        except TimeoutError:
            raise Stop(64 + 4, "ERROR:\n  Code: DeadlineExceeded\n  Message: context deadline exceeded") \
                from None
        except OSError as error:
            raise Stop(64 + 14, f"ERROR:\n  Code: Unavailable\n  Message: {error}") from None
        try:
            answer = json.loads(text)
        except ValueError:
            raise Stop(64 + 14, "ERROR:\n  Code: Unavailable\n  Message: error reading from server: EOF") \
                from None
        if "raw" in answer:
            return answer["raw"]
        if "code" in answer:
            raise Stop(64 + CODES[answer["code"]],
                       f"ERROR:\n  Code: {answer['code']}\n  Message: {answer['message']}")
        body = answer["body"]
        if not assumed("answers"):
            body.pop("term", None)
            for member in body.get("members", []):
                del member["role"], member["is_leader"]
            if "status" in body:
                body["status"] = "HEALTHY" if body["status"] == "SERVING" else "UNAVAILABLE"
        return json.dumps(body if SHARE.fault("snake") is not None else printed(body), indent=2)


class Stop(Exception):
    def __init__(self, status, text):
        super().__init__(text)
        self.status = status


def run(words, **options):
    import subprocess                       # late: no request needs it
    return subprocess.run(words, check=False, **options)


# Commands: each accepts only the forms in the contract, and is logged with its result

def pods():
    return {f"ledger-{n['number'] - 1}": n for n in place()["nodes"]}


def known_pod(name):
    if name not in pods() or not agent(pods()[name]).get("unit", "").startswith("active"):
        raise Stop(1, f'Error from server (NotFound): pods "{name}" not found')
    return pods()[name]


def grpcurl(words):
    return Grpcurl(words).run()


def docker(words):
    """The node's unit simulates its container. A stopped container does not restart by itself."""
    operands, _ = understood("docker", words)
    verb, name = operands
    if name != f"ledger-node{place()['node'][1:]}":
        raise Stop(1, f"Error response from daemon: No such container: {name}")
    if verb == "logs":
        return run(["journalctl", "-u", UNIT, "--no-pager", "--output=cat"], capture_output=True, text=True).stdout
    run(["systemctl", verb, UNIT])
    return name


def kubectl(words):
    if words[:1] == ["exec"]:
        return execute(words)
    operands, flags = understood("kubectl", words)
    if operands[0] == "scale":
        SHARE.change(lambda truth: truth.update(replicas=int(flags["replicas"])))
        return "statefulset.apps/ledger scaled"
    if operands[0] == "label":
        known_pod(operands[2])
        return f"pod/{operands[2]} labeled"
    if operands[0] == "logs":
        return agent(known_pod(operands[1]))["log"]
    if operands[0] == "delete":
        agent(known_pod(operands[2]), {"delete": True})
        return f'pod "{operands[2]}" deleted'
    rows = ["NAME       READY   STATUS    RESTARTS   AGE"]
    for name, node in pods().items():
        state = agent(node)
        if state.get("unit", "").startswith("active"):
            rows.append(f"{name:<10} {'1/1' if state['serves'] else '0/1'}     Running   0          3m")
        elif int(name[7:]) < SHARE.read().get("replicas", 0):
            rows.append(f"{name:<10} 0/1     Pending   0          1s")
    return "\n".join(rows)


def execute(words):
    """A program in a pod: `localhost` is the pod's."""
    if len(words) < 4 or words[2] != "--":
        raise Usage(f"kubectl: no document shows this: kubectl {' '.join(words)}")
    node, program = known_pod(words[1]), words[3]
    inner = [w.replace("localhost:", f"{node['address']}:") for w in words[4:]]
    if program == "grpcurl":
        return Grpcurl(inner).run()
    if [program, *inner] == ["cat", "/proc/1/cmdline"] and assumed("pod-command"):
        return agent(node)["command"]
    if program != "curl":
        raise Stop(1, f'error: executable file not found in $PATH: "{program}"')
    done = run(["curl", *inner], capture_output=True, text=True)
    if done.returncode != 0:
        raise Stop(1, f"command terminated with exit code {done.returncode}")
    return done.stdout


def helm(words):
    _, flags = understood("helm", words)
    count = int(flags["set"].removeprefix("replicaCount="))
    SHARE.change(lambda truth: truth.update(chart=count, replicas=count))
    return 'Release "ledger" has been upgraded. Happy Helming!\nNAME: ledger\nSTATUS: deployed'


def command(program, words):
    call = " ".join([program.__name__, *words])
    try:
        text = program(words)
    except Usage as usage:
        SHARE.log(call, "refused")
        print(usage, file=sys.stderr)
        return 2
    except Stop as stop:
        SHARE.log(call, str(stop))
        print(stop, file=sys.stderr)
        return stop.status
    SHARE.log(call, " ".join(text.split())[:2000])
    if text:
        print(text)
    return 0


def agent(node, request=None):
    try:
        return json.loads(ask(f"{node['address']}:{AGENT}", request or {}, 5))
    except (OSError, ValueError):
        return {"unit": "unknown", "serves": False}


def kubelet(_):
    """Reports this node's state, and runs its pod once the number of pods is set."""
    mine = place()
    ordinal = next(n["number"] for n in mine["nodes"] if n["name"] == mine["node"]) - 1
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", AGENT))
    listener.listen(16)
    listener.settimeout(0.3)
    before = SHARE.read().get("replicas")
    while True:
        wanted = SHARE.read().get("replicas", before)
        if wanted != before:
            run_pod(ordinal < wanted)
            before = wanted
        try:
            connection, _ = listener.accept()
        except TimeoutError:
            continue
        with connection:
            connection.settimeout(5)
            try:
                if b"delete" in connection.recv(65536):     # the StatefulSet starts it again
                    run(["systemctl", "stop", UNIT])
                    time.sleep(2)
                    run(["systemctl", "start", UNIT])
                command = run(["systemctl", "show", "-P", "ExecStart", UNIT], capture_output=True, text=True).stdout
                connection.sendall(json.dumps({**state_of_this_node(), "command": command.split(" ; ignore_errors")[0]}).encode())
            except OSError:
                pass


def run_pod(is_wanted):
    running = run(["systemctl", "is-active", "--quiet", UNIT]).returncode == 0
    if is_wanted and not running:
        if not os.path.exists(PEERS):
            write(PEERS, peers_text())
        write(UNIT_FILE, unit_text("--join"))
        run(["systemctl", "daemon-reload"])
        run(["systemctl", "start", UNIT])
    elif not is_wanted and running:
        run(["systemctl", "stop", UNIT])


def state_of_this_node():
    def text(path):
        try:
            with open(path) as file:
                return file.read()
        except OSError:
            return None

    def unit(verb):
        return run(["systemctl", verb, UNIT], capture_output=True, text=True).stdout.strip()
    try:
        answer = json.loads(ask(f"127.0.0.1:{RPC}", {"method": f"{HEALTH}/Check"}, 2))
        serves = answer["body"]["status"] == "SERVING"
        answers = True
    except (OSError, ValueError, KeyError):
        serves = answers = False
    log = run(["journalctl", "-u", UNIT, "-n", "20", "--no-pager", "--output=cat"], capture_output=True, text=True)
    return {"log": log.stdout, "settings": text(UNIT_FILE), "peers": text(PEERS), "node_id": text(f"{DATA}/node_id"),
            "data": os.path.isdir(DATA), "user": "\nledger:" in text("/etc/passwd"), "unit": f"{unit('is-active')} {unit('is-enabled')}", "serves": answers,
            "healthy": serves}


# Commands for the lab

def write(path, text, mode=0o644):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as file:
        file.write(text)
    os.chmod(path, mode)


def unit_text(mode):
    return "\n".join([
        "[Service]", f"Environment=INFERADB__LEDGER__METRICS=0.0.0.0:{METRICS} INFERADB__LEDGER__CLUSTER=3",
        f"ExecStart=inferadb-ledger --listen 0.0.0.0:{RPC} --data {DATA} --peers {PEERS} {mode}".rstrip(),
        "[Install]", "WantedBy=multi-user.target", ""])


def peers_text():
    peers = [{"addr": f"{n['address']}:{RPC}"} for n in place()["nodes"] if n["role"] == "member"]
    return json.dumps({"cached_at": 0, "peers": peers}) + "\n"


def describe(_):
    given = json.load(sys.stdin)
    variables = {"schema": PROTOSET} if given["settings"].get("profile") == "actual" else {}
    print(json.dumps({"service": UNIT.removesuffix(".service"), "cluster": {"vars": variables} if variables else {},
                      "nodes": {n["name"]: {} for n in given["nodes"]}}))
    return 0


def install(_):
    mine = place()
    for directory in SHARED, os.path.dirname(os.path.realpath(__file__)):
        os.chmod(directory, 0o777)          # for servers that do not run as root
    launchers()
    write("/etc/systemd/system/kubelet.service", "\n".join([
        "[Service]", "ExecStart=/usr/local/bin/standin kubelet", "Restart=always", "[Install]",
        "WantedBy=multi-user.target", ""]))
    wants = "/etc/systemd/system/multi-user.target.wants"
    os.makedirs(wants, exist_ok=True)
    for unit in ["kubelet.service"] + ([UNIT] if role(mine) == "member" else []):
        if not os.path.lexists(f"{wants}/{unit}"):
            os.symlink(f"/etc/systemd/system/{unit}", f"{wants}/{unit}")
    known = [m for m in METHODS if not m.endswith("TransferLeadership")]
    write(PROTOSET, "\n".join(known) + "\n")
    lay_out(mine)
    return 0


def launchers():
    import py_compile
    py_compile.compile(os.path.realpath(__file__), doraise=True)
    os.unlink("/usr/local/bin/standin")     # a link to the script itself
    programs()


def programs():
    for name in ("standin", "inferadb-ledger", "grpcurl", "docker", "kubectl", "helm"):
        if not os.path.exists(f"/usr/local/bin/{name}"):
            write(f"/usr/local/bin/{name}", LAUNCHER, 0o755)


def role(mine):
    return next(n["role"] for n in mine["nodes"] if n["name"] == mine["node"])


def lay_out(mine):
    """Writes the node's initial files."""
    if role(mine) != "member":
        return
    number = next(n["number"] for n in mine["nodes"] if n["name"] == mine["node"])
    write(UNIT_FILE, unit_text(""))
    write(PEERS, peers_text())
    write(f"{DATA}/node_id", own_id(number, profile(mine)) + "\n")
    if not SHARE.read().get("members"):
        SHARE.change(lambda truth: truth.update(beginning(mine)))


def beginning(mine):
    members = [n for n in mine["nodes"] if n["role"] == "member"]
    return {
        "members": [{"id": own_id(n["number"], profile(mine)), "address": f"{n['address']}:{RPC}",
                     "role": "VOTER", "since": 0} for n in members],
        "term": 3, "leader": None, "lease": 0, "index": 12345, "indexed": time.time(),
        "replicas": len(members), "chart": len(members),
    }


def reset(_):
    mine = place()
    for unit in ("kubelet.service", UNIT):
        run(["systemctl", "stop", unit])

    def begin(truth):
        seen = truth.get("reset", [])
        if not seen or mine["node"] in seen or len(seen) == len(mine["nodes"]):
            truth.clear()
            truth.update(beginning(mine))
            seen = []
            write(f"{SHARED}/faults.json", "{}")
            write(f"{SHARED}/calls.jsonl", "")
        truth["reset"] = seen + [mine["node"]]
    SHARE.change(begin)
    run(["userdel", "ledger"], capture_output=True)
    run(f"rm -rf /var/lib/ledger /var/lib/ledger.* {UNIT_FILE}* /run/systemd/system/{UNIT}.d", shell=True)
    run(["journalctl", "--quiet", "--rotate", "--vacuum-time=1s"])
    programs()
    lay_out(mine)
    is_member = role(mine) == "member"
    run(["systemctl", "daemon-reload"])
    run(["systemctl", "enable" if is_member else "disable", "--quiet", UNIT])
    run(["systemctl", "reset-failed", UNIT], capture_output=True)
    run(["systemctl", "start", "kubelet.service"] + ([UNIT] if is_member else []))
    return 0


def ready(_):
    try:
        answer = json.loads(ask(f"127.0.0.1:{RPC}", {"method": f"{HEALTH}/Check"}, 2))
    except (OSError, ValueError) as error:
        print(error, file=sys.stderr)
        return 1
    if answer.get("body", {}).get("status") != "SERVING":
        print(answer, file=sys.stderr)
        return 1
    return 0


def snapshot(_):
    truth = SHARE.read()
    for member in sorted(truth.get("members", []), key=lambda m: m["address"]):
        print("member", member["id"], member["address"], member["role"])
    print("replicas", truth.get("replicas"), "chart", truth.get("chart"))
    for node in place()["nodes"]:
        print(node["name"], json.dumps({k: v for k, v in agent(node).items() if k not in ("log", "command")}, sort_keys=True))
    return 0


def play(words):
    """Switches the profile at the next reset."""
    SHARE.change(lambda chosen: chosen.update(name=words[0]), "profile")
    return 0


def fault(words):
    SHARE.change(lambda faults: faults.update({words[0]: words[1:]}), "faults")
    return 0


def heal(words):
    SHARE.change(lambda faults: faults.pop(words[0], None) if words else faults.clear(), "faults")
    return 0


def main():
    name, words = os.path.basename(sys.argv[0]), sys.argv[1:]
    os.umask(0)
    if name == "inferadb-ledger":
        if words == ["--version"] and assumed("version"):
            print("inferadb-ledger 0.1.0")
            return 0
        try:
            return Server(words).run()
        except Usage as usage:
            print(f"Error: {usage}", file=sys.stderr)
            return 2
    program = next((p for p in (grpcurl, docker, kubectl, helm) if p.__name__ == name), None)
    if program is not None:
        return command(program, words)
    verbs = (describe, install, ready, reset, snapshot, fault, heal, play, kubelet)
    verb = next((v for v in verbs if words and v.__name__ == words[0]), None)
    if verb is None:
        print(f"verbs are: {', '.join(v.__name__ for v in verbs)}", file=sys.stderr)
        return 2
    return verb(words[1:])


if __name__ == "__main__":
    sys.exit(main())
