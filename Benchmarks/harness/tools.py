"""The programs that are compared: where they come from and how each runs one command on many nodes."""

import functools
import pathlib
import shutil
import subprocess
import sys

IN_FLIGHT = "64"  # nodes at once, for every tool
SSH_KEY_EXCHANGE_NODES_MAX = 50  # with more nodes, ssh's default key exchange takes minutes and shows nothing new
CURVE = "KexAlgorithms=curve25519-sha256"
PYINFRA = "pyinfra>=3,<4"

PYINFRA_INVENTORY = """\
hosts = {hosts!r}, {{
    "ssh_user": {user!r}, "ssh_port": {port}, "ssh_key": {key!r}, "ssh_allow_agent": False,
    "ssh_look_for_keys": False, "ssh_known_hosts_file": {known_hosts!r}, "ssh_strict_host_key_checking": "yes",
}}
"""


class Tools:
    """The available tools. `missing` lists the others, with the reason."""

    def __init__(self, root, work, belay):
        self.work = pathlib.Path(work)
        self.belay = belay
        self.runbook = str(root / "Benchmarks" / "fanout.yaml")
        self.missing = []
        self.build(root / "Benchmarks")
        self.clush = self.debian("clush", "clustershell")
        self.ansible = self.debian("ansible", "ansible-core")
        # Ignore the current user's agent and configuration. Request no terminals: an sshd without root cannot allocate
        # them.
        home = self.work / "home"
        shutil.rmtree(home, ignore_errors=True)
        home.mkdir()
        self.environment = {
            "PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": str(home), "LANG": "C.UTF-8",
            "BELAY_HOME": str(home / "belay"), "ANSIBLE_HOME": str(home / "ansible"),
            "ANSIBLE_SSH_ARGS": f"-F {self.work}/farm/ssh_config", "ANSIBLE_SSH_USETTY": "false",
        }

    def build(self, sources):
        for name in ("measure", "startup", "baseline", "events"):
            subprocess.run(
                ["gcc", "-O2", "-Wall", "-Wextra", "-std=gnu11", str(sources / f"{name}.c"), "-o",
                 str(self.work / name), "-lyaml" if name == "events" else "-lssh"], check=True)
        self.measure, self.startup, self.baseline, self.events = (
            str(self.work / name) for name in ("measure", "startup", "baseline", "events"))

    def debian(self, program, package):
        path = shutil.which(program)
        if not path:
            self.missing.append(f"{package} is not installed (`scripts/install-dependencies bench` installs it)")
        return path

    @functools.cached_property
    def pyinfra(self):
        """Installs pyinfra once, in its own virtual environment."""
        environment = self.work / "pyinfra"
        program = environment / "bin" / "pyinfra"
        if not program.exists():
            print("Installing pyinfra from PyPI into Benchmarks/.work", file=sys.stderr)
            try:
                subprocess.run([sys.executable, "-m", "venv", "--clear", str(environment)], check=True)
                subprocess.run([str(environment / "bin" / "pip"), "-q", "install", PYINFRA], check=True)
            except (OSError, subprocess.CalledProcessError) as problem:
                self.missing.append(f"pyinfra could not be installed: {problem}")
                return None
        return str(program)

    def plan(self, inventory, command):
        return [self.belay, "plan", self.runbook_with(command), "-i", inventory, "--limit", "farm", "--forks", IN_FLIGHT]

    def fan_out(self, farm, count, command="true"):
        """Connect to `count` nodes and run one command on each: a command line for every tool."""
        return {
            "C on libssh": [
                self.baseline, "-h", farm.hosts(count), "-p", str(farm.port), "-u", farm.user, "-i", farm.key, "-k",
                farm.known_hosts, "-w", IN_FLIGHT, command],
            "belay plan": self.plan(farm.inventory(count), command),
        }

    def with_ssh_config(self, farm, count, command="true"):
        """The inventory has only addresses, and ssh_config the rest."""
        blocks = "".join(f"Host {address}\n  HostName {address}\n" for address in farm.addresses)
        each = farm.write("each.ssh_config", blocks + farm.client_configuration())
        keys = farm.write("hashed_hosts", pathlib.Path(farm.known_hosts).read_text())
        subprocess.run(["ssh-keygen", "-H", "-f", keys], check=True, capture_output=True)
        hashed = farm.write("hashed.yaml", pathlib.Path(farm.inventory(count)).read_text().replace(farm.known_hosts, keys))
        return self.fan_out(farm, count, command) | {
            "belay plan, hashed known_hosts": self.plan(hashed, command),
            "belay plan, one `Host` for all": self.plan(farm.inventory(count, farm.ssh_config), command),
            "belay plan, a `Host` for each": self.plan(farm.inventory(count, each), command)}

    def with_peers(self, farm, count, command="true"):
        hosts = farm.hosts(count)
        cases = self.fan_out(farm, count, command)
        if self.pyinfra:
            inventory = farm.write(f"inventory.{count}.py", PYINFRA_INVENTORY.format(
                hosts=farm.addresses[:count], user=farm.user, port=farm.port, key=farm.key,
                known_hosts=farm.known_hosts))
            cases["pyinfra exec"] = [
                self.pyinfra, "-y", "--parallel", IN_FLIGHT, inventory, "exec", "--", command]
        curve = f"-o {CURVE}"
        if self.clush:
            clush = [self.clush, "-q", "-S", "--hostfile", hosts, "-f", IN_FLIGHT, "-o"]
            if count <= SSH_KEY_EXCHANGE_NODES_MAX:
                cases["clush (ssh)"] = [*clush, f"-F {farm.ssh_config}", command]
            cases["clush (ssh, curve25519)"] = [*clush, f"-F {farm.ssh_config} {curve}", command]
        if self.ansible:
            ansible = [self.ansible, "all", "-i", hosts, "-f", IN_FLIGHT, "-m", "raw", "-a", command]
            cases["ansible raw (ssh, curve25519)"] = [*ansible, f"--ssh-common-args={curve}"]
        return cases

    def through_bastion(self, farm, count, command="true"):
        """The same through the farm's last address."""
        gate = farm.addresses[-1]
        config = farm.write("jump.ssh_config", f"{CURVE}\nHost * !{gate}\n  ProxyJump {gate}\n" + farm.client_configuration())
        return {
            "belay plan": self.plan(farm.inventory(count, config), command),
            "ssh -J (curve25519)": [
                "xargs", "-a", farm.hosts(count), "-P", IN_FLIGHT, "-I", "{}", "ssh", "-n", "-F", config, "{}", command]}

    def runbook_with(self, command):
        if command == "true":
            return self.runbook
        text = pathlib.Path(self.runbook).read_text()
        path = self.work / "fanout-counted.yaml"
        path.write_text(text.replace('run: "true"', f"run: {command}"))
        return str(path)

    def start_up(self):
        return {"C that links libssh": [self.startup], "belay version": [self.belay, "version"]}

    def start_up_of_peers(self):
        cases = self.start_up()
        if self.clush:
            cases["clush --version"] = [self.clush, "--version"]
        if self.pyinfra:
            cases["pyinfra --version"] = [self.pyinfra, "--version"]
        if self.ansible:
            cases["ansible --version"] = [self.ansible, "--version"]
        return cases
