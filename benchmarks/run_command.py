"""Benchmark of the `run` command's overhead, and of its reruns.

    python -m benchmarks run_command

The command plays a round robin of full-length matches between 20 copies of the built-in teams. The
reference is the same jobs, passed directly to `play_job` in one process per core. CPU times include
all descendant processes.

A shared machine's speed changes by more than the overhead within minutes. To measure the overhead,
the command therefore plays a second time, while the reference runs beside it.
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
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing, suppress
from itertools import cycle
from pathlib import Path
from typing import Any, NamedTuple

from pacman_engine.agents import good_team_names
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import builtin_team
from pymw_bridge.interpreter.cpus import usable_cpus

TEAMS = 20
CORES = usable_cpus()
ROOT = Path(__file__).resolve().parent.parent
PR_SET_CHILD_SUBREAPER = 36
WORKER_NICENESS = 5  # `NICE` in tournament.processes.master, which needs Django to import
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
    """Measure a first run, its reruns, and its overhead over the same matches played directly."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        _write_teams(folder / "warm-up", 2)
        _run_command(folder, "warm-up")  # compiles the bytecode, as an installation does
        main_files = _write_teams(folder / "teams", TEAMS)
        first = _run_command(folder, "teams")
        _write_teams(folder / "copy", TEAMS)
        with ProcessPoolExecutor(2) as pool:  # each process adds up the CPU time of its children
            beside = pool.submit(_run_command, folder, "copy")
            direct = pool.submit(_play_directly, folder, folder / "teams-report-private" / "data")
        unchanged = _run_command(folder, "teams")
        # The teams differ in cost, so one team of each kind is changed in turn.
        changed = []
        for file in main_files[: len(good_team_names())]:
            file.write_bytes(file.read_bytes() + b"# changed\n")
            changed.append(_run_command(folder, "teams").cpu)
    command, reference = beside.result().cpu, direct.result().cpu
    yield {"name": "the matches played directly, CPU", "value": reference, "unit": "s"}
    yield {"name": "the command at the same time, CPU", "value": command, "unit": "s"}
    yield {"name": "command / direct, CPU", "value": command / reference, "at_most": 1.1}
    yield {"name": "first run, CPU", "value": first.cpu, "unit": "s"}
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
    # With the workers' niceness, the reference gets an equal share of the cores.
    return _measure([["nice", "-n", str(WORKER_NICENESS), *one] for one in commands], folder)


def _measure(commands: Sequence[Sequence[str]], folder: Path) -> Cost:
    """Run the commands in parallel in `folder`, and return their total cost."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)  # so that orphans' CPU time counts too
    environment = os.environ | {
        "IMAGES_DIR": str(current_image().path.parent),
        "PYTHONPATH": str(ROOT),
        "PYTHONPYCACHEPREFIX": str(folder / "bytecode"),
        "PYTHONDONTWRITEBYTECODE": "",
    }
    cpu, started = _children_cpu(), time.monotonic()
    # Linux shares the cores between sessions first, and each of the command's workers has its own.
    options: dict[str, Any] = {"stdout": subprocess.DEVNULL, "start_new_session": True}
    processes = [subprocess.Popen(one, cwd=folder, env=environment, **options) for one in commands]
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
