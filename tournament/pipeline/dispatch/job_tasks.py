"""Submitting a job's spec to PyMW as a task, with its teams' archives and a timeout."""

from __future__ import annotations

from typing import Any, Protocol

from pacman_engine.job.documents import MATCHES_PER_JOB, input_files
from pymw_bridge.interpreter.wasm import WALL_FACTOR
from pymw_bridge.task import Workers
from tournament.core.files import store

PLAY_JOB_TASK = "pacman_engine.job:play_job"
STARTS_PER_MATCH = 4
TIMEOUT_MARGIN = 60.0
# Wall-clock seconds allowed per reference second of sandbox fuel before the machine is blamed.
WALL_PER_SECOND = {"wasm": float(WALL_FACTOR)}


class PymwTask(Protocol):
    """The part of a PyMW task's interface that the dispatcher uses."""

    progress: float
    times: Any
    workers: Workers

    def done(self) -> bool: ...
    def result(self) -> Any: ...
    def cancel(self) -> bool: ...
    def add_done_callback(self, call: Any) -> None: ...


class PymwMaster(Protocol):
    """The part of the `pymw_bridge.Master` interface that the dispatcher uses."""

    def submit_task(self, executable: Any, *arguments: Any, **options: Any) -> Any: ...


def submit(pymw: PymwMaster, spec: dict[str, Any], key: str, task_name: str = "") -> PymwTask:
    """Submit a job spec to PyMW and return the task. `task_name` defaults to `PLAY_JOB_TASK`.

    Raise `store.Missing` if a team's code archive is not in the file store.
    """
    task: PymwTask = pymw.submit_task(
        task_name or PLAY_JOB_TASK,
        input_data=(spec,),
        data_files=_data_files(spec),
        timeout=job_timeout(spec),
        key=key,
    )
    return task


def _data_files(spec: dict[str, Any]) -> list[tuple[str, str]]:
    """Return the job's archives as (path in the file store, file name in the spec) pairs."""
    return [(str(store.path(sha256)), name) for name, sha256 in input_files(spec).items()]


def job_timeout(spec: dict[str, Any], matches: int = MATCHES_PER_JOB) -> float:
    """Return the seconds after which a job must be stuck: its agents' total time plus a margin."""
    limits = spec["limits"]
    agents: float = STARTS_PER_MATCH * (limits["startup"] + limits["total"] + limits["final"])
    return matches * agents * WALL_PER_SECOND.get(spec["backend"], 1.0) + TIMEOUT_MARGIN
