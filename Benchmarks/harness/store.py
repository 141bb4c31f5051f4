"""The cost of the team store: for each act, for each record, and for lists of a long history."""

import contextlib
import shutil
import subprocess

from harness import measure

ACTS = 100
RECORDS_PER_RUN = 500
SLOWDOWN_MAX = 10


@contextlib.contextmanager
def server():
    """A PostgreSQL server that syncs its commits. Yields its PG variables."""
    with subprocess.Popen(["pg_virtualenv", "-t", "-o", "fsync=on", "-i", "--encoding=UTF8", "sh", "-c", "env; echo ready; cat"],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        variables = []
        while (line := process.stdout.readline()) != "ready\n":
            if not line:
                raise measure.Failed("pg_virtualenv started no server")
            variables += [line.strip()] if line.startswith("PG") else []
        try:
            yield variables
        finally:
            process.communicate()


def history(count):
    """Copies the row of a real run. The records are short, because no list may read them."""
    return f"""
        SET session_replication_role = replica;
        ALTER TABLE belay_records SET UNLOGGED, SET (autovacuum_enabled = false);
        INSERT INTO belay_runs (run, writer, seq, head, has_ended, listed)
          SELECT to_char(timestamp '2010-01-01' + n * interval '1 hour', 'YYYYMMDD-HH24MISS-0000'), 'old', {RECORDS_PER_RUN - 1},
            head, true, replace(listed, '"cluster":null', '"cluster":"c' || n % 50 || '"')
          FROM (SELECT * FROM belay_runs WHERE listed IS NOT NULL LIMIT 1) AS real, generate_series(1, {count}) AS n;
        INSERT INTO belay_records
          SELECT run, generate_series(0, seq), '' FROM (SELECT * FROM belay_runs WHERE writer = 'old' ORDER BY run) AS old;
        ANALYZE"""


def run(belay, work, count, runs, once):
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir()
    steps = "".join(f"  s{n}: {{ act: Step {n}, at: controller, run: echo, rollback: {{ run: echo back }} }}\n" for n in range(ACTS))
    (work / "acts.yaml").write_text(f"runbook: acts\nsummary: Many acts.\nsteps:\n{steps}")
    acts = ["run", str(work / "acts.yaml"), "--yes"]
    with server() as variables:
        def command(home, *words, store="postgres://"):
            return ["env", *variables, f"BELAY_STORE={store}", f"BELAY_HOME={work / home}", belay, *words]

        def anew(words):
            shutil.rmtree(work / "new", ignore_errors=True)
            return once(words)

        def medians(cases):
            return {name: found["wall_median"] for name, found in measure.interleaved(cases, runs, anew).items()}

        took = medians({"files": command("new", *acts, store=""), "store": command("new", *acts)})
        for _ in range(runs):
            once(command("offline", *acts, "--offline"))
        journals = sorted((work / "offline" / "runs").glob("*.jsonl"))
        records = sum(len(path.read_text().splitlines()) for path in journals)
        sending = once(command("offline", "runs", "--last", "0")).wall
        lists = {text: command("new", *text.replace("RUN", journals[0].stem).split())
                 for text in ("runs --last 20", "runs --limit c7 --last 20", "runs --owed", "show RUN", "runs")}
        short = medians(lists)
        subprocess.run(["env", *variables, "psql", "-qc", history(count)], check=True)
        if len(subprocess.check_output(lists["runs"]).splitlines()) != count + 2 * runs + 1:
            raise measure.Failed("`belay runs` does not list all runs")
        long = medians(lists)
    worst = max(long[name] / short[name] for name in lists if name != "runs")
    verdict = {"kept": worst <= SLOWDOWN_MAX,
               "sentence": f"A search among {count:,} runs takes at most {worst:.1f} × the time of a new store, and may take {SLOWDOWN_MAX} ×."}
    return [verdict], [
        f"An act takes {took['files'] / ACTS * 1000:.1f} ms with files, and {took['store'] / ACTS * 1000:.1f} ms with a store on the same machine.",
        f"After an outage, belay sends {records / sending:,.0f} records a second.", "",
        f"| | ms, new store | ms, with {count:,} runs and {count * RECORDS_PER_RUN:,} empty records |", "|---|---|---|",
        *(f"| `belay {name}` | {short[name] * 1000:.0f} | {long[name] * 1000:.0f} |" for name in lists)]
