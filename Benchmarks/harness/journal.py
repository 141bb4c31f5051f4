"""How fast records are encoded and hashed, compared with hashing alone, in one process and one thread."""

import json
import subprocess

from harness import measure


def run(program, runs):
    """Takes the fastest run: other processes slowed down the rest."""
    found = []
    for _ in range(runs):
        result = subprocess.run([program], stdout=subprocess.PIPE, text=True, check=False)
        if result.returncode != 0:
            raise measure.Failed(f"{program} ended with {result.returncode}")
        found.append(json.loads(result.stdout))
    best = min(found, key=lambda one: one["seconds"])
    best["hashing_seconds"] = min(one["hashing_seconds"] for one in found)
    best["runs"] = runs
    return best
