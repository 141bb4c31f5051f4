"""Shared code for the labs with real databases: files, units, and a client that writes all the time.

`standin write` on a node inserts 1, 2, 3 … one after the other until `standin written` is called, which stops it and prints
{"acknowledged": …, "failed": …, "lost": …, "pause": …}: a write is lost if it was acknowledged and is not there any more,
and `pause` is the longest time in seconds without a successful write.
"""
import json
import os
import pwd
import subprocess
import sys
import time

SHARED = os.environ.get("STANDIN_SHARED", "/srv/standin")
WANTS = "/etc/systemd/system/multi-user.target.wants"
REPACK = """
place=$1 version=$2 new=$3 change=$4; shift 4
mkdir "$place"; cd "$(mktemp -d -p /var/tmp)"
dpkg-repack --generate --tag=none "$@"
for tree in *; do
  dpkg-deb -Znone -b "$tree" "$place"
  sed -i "s/^Version: .*/Version: $new/; s/(= $version)/(= $new)/g" "$tree/DEBIAN/control"
  (cd "$tree"; eval "$change")
  dpkg-deb -Znone -b "$tree" "$place"
  rm -r "$tree"
done
cd "$place"
for file in *.deb; do
  dpkg-deb -f "$file"
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$file" "$(stat -c %s "$file")" "$(openssl sha256 -r "$file" | cut -c -64)"
done > Packages
"""
# conda-forge builds Valkey without support for systemd, so the unit itself waits for the port.
VALKEY_UNIT = """[Service]
User=valkey
ExecStart=/usr/bin/valkey-{program} /etc/valkey/{config}.conf
ExecStartPost=/bin/sh -c 'until nc -z 127.0.0.1 {port}; do sleep 0.1; done'
Restart=always
[Install]
WantedBy=multi-user.target
"""


def lab():
    with open("/etc/standin.json") as file:
        return json.load(file)


def here():
    found = lab()
    return next(node for node in found["nodes"] if node["name"] == found["node"])


def members():
    return [node for node in lab()["nodes"] if node["role"] == "member"]


def write(path, text, mode=0o644, owner=None):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as file:
        file.write(text)
    os.chmod(path, mode)
    if owner:
        user = pwd.getpwnam(owner)
        os.chown(path, user.pw_uid, user.pw_gid)


def enable(*units):
    """For the next boot: systemd does not run yet when a node is made."""
    for unit in units:
        os.symlink(f"/lib/systemd/system/{unit}.service", f"{WANTS}/{unit}.service")


def output(*words, timeout=5, stdin=None):
    """Returns what a command prints. Raises an error if it fails."""
    return subprocess.run(words, capture_output=True, text=True, timeout=timeout, input=stdin, check=True).stdout.strip()


def describe(service, variables, packages, of_node=lambda node: {}):
    asked = json.load(sys.stdin)
    nodes, cluster = asked["nodes"], {"vars": variables}
    if asked["settings"].get("profile") == "valkey":
        service, cluster["dialect"] = "valkey-server", "valkey"
    missing = [package for package, path in packages.items() if not os.path.exists(path)]
    if missing:
        sys.exit(f"this lab needs the Debian packages {' '.join(missing)}")
    print(json.dumps({"service": service, "cluster": cluster, "nodes": {node["name"]: of_node(node) for node in nodes}}))


def redis_or_valkey():
    return lab()["settings"].get("profile") or "redis"


def install_valkey():
    """With the names of Debian 13. Redis is deleted, so that a runbook cannot use it by mistake."""
    output("sh", "-ec", """
        rm -rf /usr/bin/redis-* /lib/systemd/system/redis-* /etc/init.d/redis-* /etc/redis /var/lib/redis
        sed -i s/redis/valkey/g /etc/passwd /etc/group
        ln -s /opt/belay-lab/valkey/bin/valkey-* /usr/bin
        install -d -o valkey -g valkey /etc/valkey /var/lib/valkey""", timeout=60)
    for program, config, port in (("server", "valkey", 6379), ("sentinel", "sentinel", 26379)):
        write(f"/lib/systemd/system/valkey-{program}.service", VALKEY_UNIT.format(program=program, config=config, port=port))


def write_always(insert):
    for name in ("stop", "stopped", "writes"):
        if os.path.exists(f"{SHARED}/{name}"):
            os.remove(f"{SHARED}/{name}")
    end = time.time() + 900
    with open(f"{SHARED}/writes", "w", buffering=1) as file:
        number = 0
        while time.time() < end and not os.path.exists(f"{SHARED}/stop"):
            number += 1
            try:
                insert(number)
                result = "ok"
            except (subprocess.SubprocessError, OSError):
                result = "failed"
            file.write(f"{number} {result} {time.time():.2f}\n")
            time.sleep(0.1)
    write(f"{SHARED}/stopped", "")


def written(read):
    write(f"{SHARED}/stop", "")
    end = time.time() + 60
    while not os.path.exists(f"{SHARED}/stopped"):
        if time.time() > end:
            sys.exit("the client does not stop")
        time.sleep(0.1)
    with open(f"{SHARED}/writes") as file:
        writes = [line.split() for line in file]
    good = [(int(number), float(at)) for number, result, at in writes if result == "ok"]
    there = set(read())
    pauses = [later - earlier for (_, earlier), (_, later) in zip(good, good[1:])]
    print(json.dumps({
        "acknowledged": len(good), "failed": len(writes) - len(good), "pause": round(max(pauses, default=0), 1),
        "lost": len([number for number, _ in good if number not in there])}))


def offer(package, new=None, change=""):
    """Lets apt offer the installed packages of a source, and the same files as `new` or VERSION+lab. Prints it without +lab.

    `change` is a shell command that changes the files of the new package."""
    def installed(*names):
        return [line.split() for line in output(
            "dpkg-query", "-Wf", "${Package} ${db:Status-Status} ${source:Package} ${Version}\n", *names, timeout=60).splitlines()]
    own, place = installed(package)[0], f"{SHARED}/packages"
    if not os.path.exists(place):
        names = [row[0] for row in installed() if row[1:] == own[1:]]
        subprocess.run(["sh", "-ec", REPACK, "repack", place, own[3], new or f"{own[3]}+lab", change, *names], check=True, stdout=sys.stderr)
    write("/etc/apt/sources.list", f"deb [trusted=yes] file:{place} ./\n")
    write("/etc/apt/apt.conf.d/99lab", 'Dir::Etc::SourceParts "/dev/null";\nAPT::Sandbox::User "root";\n')
    write("/etc/dpkg/dpkg.cfg.d/lab", "force-unsafe-io\n")
    # As on a real server, packages may start their services. The index of manual pages only costs time.
    output("rm", "-f", "/usr/sbin/policy-rc.d", "/var/lib/man-db/auto-update")
    output("apt-get", "update", timeout=60)
    print((new or own[3]).removesuffix("+lab"))


def run(**commands):
    {"offer": offer, **commands}[sys.argv[1]](*sys.argv[2:])
