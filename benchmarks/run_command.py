"""Benchmark of the `run` command's overhead, and of its reruns.

    python -m benchmarks run_command

The command plays a round robin of full-length matches between 20 copies of the built-in teams. The
reference is the same jobs, passed directly to `play_job` in one process per core. CPU times include
all descendant processes.
"""

from __future__ import annotations

import ctypes
import json
import os
import resource
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from itertools import cycle
from pathlib import Path
from typing import Any, NamedTuple

from pacman_engine.agents import good_team_names
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import builtin_team

TEAMS = 20
CORES = os.cpu_count() or 1
ROOT = Path(__file__).resolve().parent.parent
PR_SET_CHILD_SUBREAPER = 36
PLAY_DIRECTLY = """
import json, sys
from pacman_engine.job import play_job
for spec in json.load(open(sys.argv[1])):
    play_job(spec)
"""


class Cost(NamedTuple):
    cpu: float
    wall: float


def run() -> Iterator[dict[str, Any]]:
    """Measure a first run, the same matches played directly, and two reruns."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)  # so that orphans' CPU time counts too
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        _write_teams(folder / "warm-up", 2)
        _run_command(folder, "warm-up")  # compiles the bytecode, as an installation does
        main_files = _write_teams(folder / "teams", TEAMS)
        first = _run_command(folder, "teams")
        direct = _play_directly(folder, folder / "teams-report-private" / "data")
        unchanged = _run_command(folder, "teams")
        # The teams differ in cost, so one team of each kind is changed in turn.
        changed = []
        for file in main_files[: len(good_team_names())]:
            file.write_bytes(file.read_bytes() + b"# changed\n")
            changed.append(_run_command(folder, "teams").cpu)
    yield {"name": "the matches played directly, CPU", "value": direct.cpu, "unit": "s"}
    yield {"name": "first run, CPU", "value": first.cpu, "unit": "s"}
    yield {"name": "first run / direct, CPU", "value": first.cpu / direct.cpu, "at_most": 1.1}
    yield _percent("cores busy in the first run", first.cpu / first.wall / CORES, at_least=90)
    mean = sum(changed) / len(changed)
    yield _percent("one team changed / first run, mean CPU", mean / first.cpu, at_most=15)
    yield _percent("one team changed / first run, highest CPU", max(changed) / first.cpu)
    yield {"name": "no change, wall time", "value": unchanged.wall, "unit": "s", "at_most": 10}


def _percent(name: str, share: float, **target: float) -> dict[str, Any]:
    return {"name": name, "value": 100 * share, "unit": "%", **target}


def _write_teams(folder: Path, count: int) -> list[Path]:
    """Write `count` different copies of the built-in teams, and return their main files."""
    main_files = []
    for number, name in zip(range(count), cycle(good_team_names())):
        team, target = builtin_team(name), folder / f"{number}-{name}"
        team.extract(target)
        main_files.append(target / team.main)
        main_files[-1].write_bytes(team.files[team.main] + f"# team {number}\n".encode())
    return main_files


def _run_command(folder: Path, teams: str) -> Cost:
    options = ["--out", f"{teams}-report", "--no-gifs", "--seed", "benchmark"]
    return _measure([[sys.executable, str(ROOT / "manage.py"), "run", teams, *options]], folder)


def _play_directly(folder: Path, data: Path) -> Cost:
    with closing(sqlite3.connect(data / "site.sqlite3")) as database:
        specs = [json.loads(row[0]) for row in database.execute("SELECT spec FROM tournaments_job")]
    for team in (team for spec in specs for team in spec["teams"]):
        stored = data / "store" / team["sha256"][:2] / team["sha256"][2:]
        (folder / team["file"]).write_bytes(stored.read_bytes())
    for core in range(CORES):
        (folder / f"{core}.json").write_text(json.dumps(specs[core::CORES]))
    commands = [[sys.executable, "-c", PLAY_DIRECTLY, f"{core}.json"] for core in range(CORES)]
    return _measure(commands, folder)


def _measure(commands: Sequence[Sequence[str]], folder: Path) -> Cost:
    """Run the commands in parallel in `folder`, and return their total cost."""
    environment = os.environ | {
        "IMAGES_DIR": str(current_image().path.parent),
        "PYTHONPATH": str(ROOT),
        "PYTHONPYCACHEPREFIX": str(folder / "bytecode"),
        "PYTHONDONTWRITEBYTECODE": "",
    }
    cpu, started = _children_cpu(), time.monotonic()
    processes = [
        subprocess.Popen(command, cwd=folder, env=environment, stdout=subprocess.DEVNULL)
        for command in commands
    ]
    if any([process.wait() for process in processes]):  # noqa: C419 - waits for every process
        raise AssertionError(f"A command failed: {commands}")
    wall = time.monotonic() - started
    with suppress(ChildProcessError):
        while True:
            os.wait()
    return Cost(_children_cpu() - cpu, wall)


def _children_cpu() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime
