"""Writes the figures as Markdown and JSON, and checks them against the limits."""

import os
import platform
import re
import subprocess

from harness import addnode

TITLES = {
    "start-up": "Start-up", "connect": "Connect to many nodes and run one command on each", "fleet": "A large fleet",
    "bastion": "Behind one bastion", "add-node": "Add a member to a cluster of etcd", "peers": "Other tools",
    "planning": "Planning", "checking": "Checking", "journal": "The journal", "acts": "Overhead of an act",
    "store": "The store of a team"}
INTRODUCTION = """# What belay costs

Written by `make bench`. The figures of one section come from one invocation. CPU and memory are the client's, with every
process that it starts; memory is that of its largest process. The servers share the machine, so wall times say more about
sshd than about clients.
"""

FACTOR_MAX = 2  # belay's cost, as a ratio to the minimal C program
MANY_FACTOR_MAX = 1.2  # the same for 200 nodes, where fixed costs matter less
CONFIG_FACTOR_MAX = 1.1  # its CPU with an ssh_config, as a ratio to that without
HASHED_FACTOR_MAX = 1.25  # its CPU with hashed names in known_hosts, as a ratio to that with plain names
NODE_KIB_MAX = 50  # the memory for each further node of a large fleet
FAR_PLAN_SECONDS_MAX = 1.3  # what `belay plan add-node` may take with a round trip of 100 ms
FAR_ADDED_SECONDS_MAX = 2.5  # what that round trip may add to `belay add-node`
CHECK_MIB_MAX = 100  # peak memory of `belay check` for the largest workspace
PLAN_MIB_MAX = 500  # peak memory of `belay plan` for the largest plan
PLAN_GROWTH_MAX = 1.3  # time per command in the largest plan, as a ratio to the best of all plans
JOURNAL_RECORDS_MIN = 500_000  # how many records one thread encodes and hashes in a second
ACTS = {"250 ms": "An act of 250 ms", "systemctl restart etcd": "To restart a member of a real cluster of etcd"}
ACT_RATIO_MAX = 1.1  # what an act with journal, receipt and lock takes, as a ratio to the command alone
CHECK_GROWTH_MAX = 1.3  # time per byte of `belay check` in the largest workspace, as a ratio to the smallest


def start_up(table):
    """Uses the minimum wall time: every start does the same work, so extra time comes from other processes."""
    found = verdict("Start-up of `belay version`", table["belay version"]["wall_min"], table["C that links libssh"]["wall_min"])
    return [found], start_up_table(table, "C that links libssh")


def connect(tables):
    (few, small), (more, large) = tables.items()
    plain = large["belay plan"]["cpu_min"]
    ratio = max(cost["cpu_min"] for name, cost in large.items() if "Host" in name) / plain
    hashed = large["belay plan, hashed known_hosts"]["cpu_min"] / plain
    return [
        verdict(f"Client CPU for {few} nodes", small["belay plan"]["cpu_median"], small["C on libssh"]["cpu_median"]),
        verdict(f"Client CPU for {more} nodes, at the least,", plain, large["C on libssh"]["cpu_min"], MANY_FACTOR_MAX),
        {"sentence": f"With an ssh_config it is {ratio:.2f} × that without, and may be {CONFIG_FACTOR_MAX} ×.",
         "kept": ratio <= CONFIG_FACTOR_MAX},
        {"sentence": f"With hashed names in known_hosts it is {hashed:.2f} × that without, and may be {HASHED_FACTOR_MAX} ×.",
         "kept": hashed <= HASHED_FACTOR_MAX},
    ], ["`belay plan` does this for a runbook with one read-only step, and loads, plans and prints besides. Both programs",
        "have 64 nodes in flight and check host keys. A `Host` for each node costs one `ssh -G` for each after a change of",
        "the file; that first round is not counted.", *fan_out_tables(tables)]


def fleet(tables):
    (more, small), (most, large) = ((count, table["belay plan"]["resident_mib_max"]) for count, table in tables.items())
    each = (large - small) * 1024 / (most - more)
    return [
        {"sentence": f"Each further node costs {each:.0f} KiB, and may cost {NODE_KIB_MAX}.", "kept": each <= NODE_KIB_MAX},
    ], ["belay keeps its connections open.", *fan_out_tables(tables)]


def bastion(count, table):
    ratio = table["belay plan"]["wall_median"] / table["ssh -J (curve25519)"]["wall_median"]
    return [
        {"sentence": f"belay takes {ratio:.2f} × the time of `ssh -J`, and may take as long.", "kept": ratio <= 1},
    ], [f"One command on each of {count} nodes, with the same ssh_config. belay logs in to the bastion once, `ssh` for each node.",
        "", *cost_table(table)]


def peers(tables, starts):
    return [], [
        "ssh's own key exchange (sntrup761) is one that libssh and pyinfra lack and that costs most of its time: curve25519 is",
        "the like-for-like row. ansible's `raw` copies no module, and its connections are not kept.",
        *fan_out_tables(tables), "", *start_up_table(starts, "C that links libssh")]


def planning(acts, plans):
    found, lines = [], ["| | wall ms, median (least) | CPU ms | memory MiB |", "|---|---|---|---|"]
    for name, cost in acts.items():
        lines.append(f"| {name} | {milliseconds(cost)} | {cost['cpu_median'] * 1000:.0f} | {cost['resident_mib_max']:.0f} |")
    lines += ["", "Of acts with undos, each on 25 of 1,000 nodes, every second one looked at by a step of its own; and of a loop of ten"]
    lines += ["steps over up to 1,000 nodes, one after the other:"]
    for shape, plan in plans.items():
        found += plan_verdicts(shape, plan)
        lines += plan_table(shape, plan)
    return found, lines


def add_node(found):
    """Operators work over a VPN."""
    plan = found[max(found, key=int)][addnode.PLAN]["wall_median"]
    added = addnode.added(found, addnode.RUN)
    return [
        {"sentence": f"With a round trip of 100 ms, `{addnode.PLAN}` takes {plan:.1f} s, and may take {FAR_PLAN_SECONDS_MAX} s.",
         "kept": plan <= FAR_PLAN_SECONDS_MAX},
        {"sentence": f"It makes `{addnode.RUN}` {added:.1f} s longer, and may make it {FAR_ADDED_SECONDS_MAX} s longer.",
         "kept": added <= FAR_ADDED_SECONDS_MAX},
    ], add_node_table(found)


def act_verdicts(acts):
    """Each command must take one request to its node, including belay's bookkeeping."""
    commands = max(case["commands"] for case in acts.values() if "commands" in case)
    found = []
    for name, subject in ACTS.items():
        ratio = acts[name]["ratio_min"]
        found.append({
            "sentence": f"{subject} takes, at the least, {ratio:.3f} × what its command takes without journal, receipt and "
                        f"lock, and may take {ACT_RATIO_MAX} ×.", "kept": ratio <= ACT_RATIO_MAX})
    return found + [{
        "sentence": f"Each act asks its node to run {commands:.2f} commands, and may ask it for one.", "kept": commands <= 1}]


def journal_verdict(journal):
    rate = journal["records"] / journal["seconds"]
    return {
        "sentence": f"One thread encodes and hashes {rate:,.0f} records of a journal in a second of its time, and must do "
                    f"{JOURNAL_RECORDS_MIN:,}.", "kept": rate >= JOURNAL_RECORDS_MIN}


def plan_verdicts(shape, plan):
    """Memory is bounded, and time grows with the plan and no faster."""
    most = max(plan, key=int)
    cheapest = min(plan, key=lambda count: per_command(plan, count))
    growth = per_command(plan, most) / per_command(plan, cheapest)
    resident = plan[most]["belay plan"]["resident_mib_max"]
    return [
        {"sentence": f"`belay plan` of {int(most):,} {shape} holds {resident:.0f} MiB, and may hold {PLAN_MIB_MAX}.",
         "kept": resident <= PLAN_MIB_MAX},
        {"sentence": f"Its CPU for each of them is {growth:.2f} × that of {int(cheapest):,}, and may be {PLAN_GROWTH_MAX} ×.",
         "kept": growth <= PLAN_GROWTH_MAX},
    ]


def per_command(plan, count):
    return plan[count]["belay plan"]["cpu_min"] / int(count)


def check_verdicts(check):
    """Memory is bounded, and time grows with the bytes and no faster."""
    fewest, most = (check[count] for count in (min(check, key=int), max(check, key=int)))
    growth = per_byte(most) / per_byte(fewest)
    resident = most["belay check"]["resident_mib_max"]
    return [
        {"sentence": f"`belay check` of {max(check, key=int)} runbooks holds {resident:.0f} MiB, and may hold "
                     f"{CHECK_MIB_MAX}.", "kept": resident <= CHECK_MIB_MAX},
        {"sentence": f"Its CPU per byte is {growth:.2f} × that of {min(check, key=int)} runbooks, and may be "
                     f"{CHECK_GROWTH_MAX} ×.", "kept": growth <= CHECK_GROWTH_MAX},
    ]


def per_byte(case):
    return case["belay check"]["cpu_min"] / case["bytes"]


def verdict(subject, belay, baseline, most=FACTOR_MAX):
    ratio = belay / baseline
    return {
        "sentence": f"{subject} is {ratio:.2f} × the least C program's, and may be {most} ×.", "kept": ratio <= most}


def machine(tools, part):
    """Describes the machine well enough to compare results, without identifying it."""
    versions = [("belay", [tools.belay, "version"]), ("libssh", [tools.startup]), ("OpenSSH", ["ssh", "-V"])]
    peers = {"peers": ["pyinfra", "clush", "ansible"], "add-node": ["ansible"]}.get(part, [])
    versions += [(name, [getattr(tools, name), "--version"]) for name in peers if getattr(tools, name)]
    system = platform.freedesktop_os_release().get("PRETTY_NAME", "Linux")
    facts = [version(name, command) for name, command in versions] + [why for why in tools.missing if part == "peers" or why.startswith(tuple(peers))]
    return f"{system}, {platform.machine()}, {os.cpu_count()} cores; {'; '.join(facts)}."


def version(name, command):
    result = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    line = (result.stdout.splitlines() or ["unknown"])[0]
    number = re.search(r"\d+(\.\w+)+", line)
    return f"{name} {number.group() if number else line}"


def section(verdicts, lines, tools, part):
    promises = [f"- {'kept' if found['kept'] else '**broken**'}: {found['sentence']}" for found in verdicts]
    return "\n\n".join("\n".join(block) for block in (promises, lines, [machine(tools, part)]) if block) + "\n"


def fan_out_tables(tables):
    return [line for count, table in tables.items() for line in ("", *fan_out_table(count, table))]


def fan_out_table(count, table):
    base = table["C on libssh"]
    yield f"| {count:,} nodes | wall s, median (least) | client CPU s, median (least) | memory MiB | CPU ÷ C | wall ÷ C | runs |"
    yield "|---|---|---|---|---|---|---|"
    for name, cost in table.items():
        yield (
            f"| {name} | {cost['wall_median']:.2f} ({cost['wall_min']:.2f}) "
            f"| {cost['cpu_median']:.3f} ({cost['cpu_min']:.3f}) | {cost['resident_mib_max']:.0f} "
            f"| {cost['cpu_median'] / base['cpu_median']:.1f} | {cost['wall_median'] / base['wall_median']:.1f} "
            f"| {cost['runs']} |")


def cost_table(table):
    yield "| | wall s, median (least) | client CPU s, median | memory MiB | runs |"
    yield "|---|---|---|---|---|"
    for name, cost in table.items():
        yield (
            f"| {name} | {cost['wall_median']:.2f} ({cost['wall_min']:.2f}) | {cost['cpu_median']:.2f} "
            f"| {cost['resident_mib_max']:.0f} | {cost['runs']} |")


def add_node_table(found):
    """One row for each program, with a column for each distance."""
    near, far = sorted(found, key=int)
    yield "The same steps by each program. The script and Ansible share one connection to each node, as belay does; they observe no"
    yield "cluster, keep no journal and undo nothing. Far away, a round trip takes 100 ms: what is added tells how many of them a"
    yield "program waits for."
    yield ""
    yield f"| | wall s, {near} ms | wall s, {far} ms | round trips | client CPU s | runs |"
    yield "|---|---|---|---|---|---|"
    for name, cost in found[near].items():
        yield (
            f"| {name} | {cost['wall_median']:.1f} | {found[far][name]['wall_median']:.1f} "
            f"| {addnode.round_trips(found, name):.0f} | {cost['cpu_median']:.2f} | {cost['runs']} |")


def plan_table(shape, plan):
    yield ""
    yield f"| {shape} | CPU ms, median (least) | µs for each | memory MiB | runs |"
    yield "|---|---|---|---|---|"
    for count, case in plan.items():
        cost = case["belay plan"]
        yield (
            f"| {int(count):,} | {cost['cpu_median'] * 1000:.0f} ({cost['cpu_min'] * 1000:.0f}) "
            f"| {per_command(plan, count) * 1e6:.0f} | {cost['resident_mib_max']:.0f} | {cost['runs']} |")


def check_table(check):
    yield "Generated runbooks of 40 steps, with their system; libyaml's part is a C program that takes the events of the same"
    yield "files and does nothing with them."
    yield ""
    yield "| runbooks | KiB | libyaml's events, CPU ms | belay check, CPU ms | ÷ libyaml | ns per byte | memory MiB |"
    yield "|---|---|---|---|---|---|---|"
    for count, case in check.items():
        events, belay = case["libyaml's events"], case["belay check"]
        yield (
            f"| {count} | {case['bytes'] / 1024:.0f} | {events['cpu_min'] * 1000:.0f} | {belay['cpu_min'] * 1000:.0f} "
            f"| {belay['cpu_min'] / events['cpu_min']:.1f} | {per_byte(case) * 1e9:.0f} "
            f"| {belay['resident_mib_max']:.0f} |")


def journal_table(journal):
    yield f"{journal['records']:,} records of {journal['bytes']} bytes, encoded, chained and hashed by one thread, with 64 in one"
    yield "write and no disk; and libcrypto's SHA-256 of the same bytes alone."
    yield ""
    yield "| | ns for each, of the thread's CPU | ÷ hashing |"
    yield "|---|---|---|"
    for name, seconds in (("hashing alone", journal["hashing_seconds"]), ("encoding and hashing", journal["seconds"])):
        yield f"| {name} | {seconds / journal['records'] * 1e9:.0f} | {seconds / journal['hashing_seconds']:.2f} |"


def acts_table(acts):
    yield "Acts one after the other on one node by `belay run`, each with its intent and outcome in the journal, synced, and under a"
    yield "receipt and the cluster's token on the node; beside the C program on libssh, which runs the same commands over one"
    yield "connection and keeps nothing. The fixed cost of a run is subtracted; medians of turns that are compared in pairs. The last"
    yield "are asked of a member of a lab's cluster of etcd. An act pays the same milliseconds however long it takes itself."
    yield ""
    yield "| act | alone, ms | by belay, ms | added, ms (least) | ÷ alone (least) | commands sent for each | acts × turns |"
    yield "|---|---|---|---|---|---|---|"
    for name, case in acts.items():
        commands = f"{case['commands']:.2f}" if "commands" in case else ""
        yield (
            f"| {name} | {case['plain'] * 1000:.1f} | {case['kept'] * 1000:.1f} "
            f"| {case['added'] * 1000:.1f} ({case['added_min'] * 1000:.1f}) | {case['ratio']:.3f} ({case['ratio_min']:.3f}) "
            f"| {commands} | {case['acts']} × {case['runs']} |")


def start_up_table(table, yardstick):
    base = table[yardstick]
    yield "| | wall ms, median (least) | CPU ms | memory MiB | least wall ÷ C | runs |"
    yield "|---|---|---|---|---|---|"
    for name, cost in table.items():
        yield (
            f"| {name} | {milliseconds(cost)} | {cost['cpu_median'] * 1000:.1f} | {cost['resident_mib_max']:.0f} "
            f"| {cost['wall_min'] / base['wall_min']:.1f} | {cost['runs']} |")


def milliseconds(cost):
    return f"{cost['wall_median'] * 1000:.1f} ({cost['wall_min'] * 1000:.1f})"


def write(part, text, path):
    """Replaces one section of the page, and keeps the others."""
    old = path.read_text().split("\n## ")[1:] if path.exists() else []
    sections = dict(each.split("\n\n", 1) for each in old) | {TITLES[part]: text}
    path.write_text(INTRODUCTION + "".join(f"\n## {title}\n\n{sections[title]}" for title in TITLES.values() if title in sections))
