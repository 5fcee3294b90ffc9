"""Benchmark that checks whether two worker machines play twice as many matches as one.

    python -m benchmarks lab

Each machine (a PC in a university's computer lab, for example) is simulated by a Celery worker with
one process, connected to a temporary Redis. Everything runs on this machine, so the benchmark needs
two free cores. The workers already have the sandbox's runtime image and its compiled code.
"""

from __future__ import annotations

import os
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from pacman_engine.job import job_spec
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import find_team
from pymw_bridge import Master, get_interface
from tests.pymw_bridge.celery.brokers import Redis, running
from tests.subprocesses import Program

PLAY = "pacman_engine.job:play_job"
TEAMS = ("greedy", "baseline")
JOBS, MATCHES, LENGTH = 20, 3, 1200


def run() -> Iterator[dict[str, Any]]:
    """Measure the matches per minute with one machine and with two, and the ratio between them."""
    os.environ["IMAGES_DIR"] = str(current_image().path.parent)
    rates = [_rate(machines) for machines in (1, 2)]
    for machines, rate in enumerate(rates, start=1):
        yield {"name": f"matches, lab machines: {machines}", "value": rate, "unit": "/min"}
    yield {"name": "two machines / one", "value": rates[1] / rates[0], "at_least": 1.7}


def _rate(machines: int) -> float:
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        broker = stack.enter_context(running(Redis(folder / "broker")))
        command = [sys.executable, "-m", "pymw_bridge.celery", "worker", "--processes", "1"]
        options = ["--entry", PLAY, "--images", os.environ["IMAGES_DIR"]]
        environment = {"CELERY_BROKER_URL": broker.url}
        for _ in range(machines):
            worker = stack.enter_context(Program([*command, *options], environment))
            worker.await_line("worker ready")
        interface = get_interface("celery", broker=broker.url, entries=[PLAY])
        master = stack.enter_context(Master(interface))
        files = _archives(folder)
        _play(master, files, 2 * machines)  # warm up every worker
        began = time.monotonic()
        _play(master, files, JOBS)
        return 60 * JOBS * MATCHES / (time.monotonic() - began)


def _archives(folder: Path) -> list[Path]:
    files = []
    for name in TEAMS:
        team = find_team(name)
        files.append(folder / f"{team.sha256}.zip")
        files[-1].write_bytes(team.to_zip())
    return files


def _play(master: Master, files: list[Path], jobs: int) -> None:
    red, blue = ({"name": file.stem[:8], "sha256": file.stem} for file in files)
    tasks = []
    for number in range(jobs):
        spec = job_spec(
            tournament="lab",
            job=f"lab.{number}",
            red=red,
            blue=blue,
            layouts=["RANDOM"],
            length=LENGTH,
            secret="the same each time",
        )
        tasks.append(master.submit_task(PLAY, (spec,), data_files=files))
    for task in tasks:
        task.result()
