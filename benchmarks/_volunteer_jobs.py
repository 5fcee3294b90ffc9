"""Helpers that write a job into a folder, as a BOINC client would, and play it.

The job can be played in the Python, C or browser implementation of the sandbox.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import chdir
from pathlib import Path
from typing import Any

from pacman_engine.job import job_spec, play_job
from pacman_engine.teams.upload.archive import builtin_team
from pymw_bridge.boinc.task_documents import TASK_NAME, WorkunitDocument, read_output


def write_job(
    slot: Path, names: Sequence[str], layouts: Sequence[str], secret: str
) -> dict[str, Any]:
    """Write a job between two built-in teams into the folder `slot`, and return the job's spec."""
    teams = []
    for file, name in zip(("red.zip", "blue.zip"), names, strict=True):
        archive = builtin_team(name)
        (slot / file).write_bytes(archive.to_zip())
        teams.append({"name": name, "sha256": archive.sha256, "file": file})
    red, blue = teams
    spec = job_spec(tournament="t", job="j", red=red, blue=blue, layouts=layouts, secret=secret)
    files = {team["file"]: team["file"] for team in teams}
    function = "pacman_engine.job:play_job"
    task = WorkunitDocument(function, args=[spec], files=files, **spec["runtime"])
    (slot / TASK_NAME).write_bytes(task.dump())
    return spec


def play_in_python(slot: Path, spec: dict[str, Any]) -> list[dict[str, Any]]:
    """Play the job in the server's Python sandbox and return its matches, with timings zeroed."""
    with chdir(slot):
        return _matches(play_job(spec))


def play_in_host(host: Any) -> list[dict[str, Any]]:
    """Play the job in the C or browser sandbox and return its matches.

    `host` is a `Host` from `tests/packaging/host/`. The timings are set to zero, so that results
    can be compared.
    """
    status, output = host.run()
    assert status == "done", output
    return _matches(read_output(output, 10**8).value)


def _matches(result: dict[str, Any]) -> list[dict[str, Any]]:
    return [{**match, "seconds": 0} for match in result["matches"]]
