"""A real job of three full-length matches, and the output file that a volunteer would upload."""

from __future__ import annotations

import hashlib
import os
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple

from pacman_engine.job import job_spec, play_job
from pacman_engine.teams.upload.archive import find_team
from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.codec import ResultDocument

__all__ = ["SampleJob", "play", "play_pairing"]

TEAMS = ("homebound", "sentinels")  # defensive teams, so their matches never end early
BOARDS = ("nightgarden", "glowworm")
LENGTH = 1200


class SampleJob(NamedTuple):
    """A job's spec and the contents of its output file."""

    spec: dict[str, Any]
    output: bytes


def play() -> SampleJob:
    """Play the sample job in the sandbox and return its spec and output file."""
    spec, result = play_pairing(TEAMS, BOARDS)
    short = [match["moves"] for match in result["matches"] if match["moves"] < LENGTH]
    if short:
        raise RuntimeError(f"matches that should last {LENGTH} moves ended after {short}")
    return SampleJob(spec, pack_output(ResultDocument(ok=True, value=result)))


def play_pairing(
    teams: Sequence[str], layouts: Sequence[str]
) -> tuple[dict[str, Any], dict[str, Any]]:
    """Play a job between two built-in teams in the sandbox, and return its spec and result."""
    archives = [find_team(name).to_zip() for name in teams]
    digests = [hashlib.sha256(archive).hexdigest() for archive in archives]
    red, blue = ({"name": name, "sha256": sha} for name, sha in zip(teams, digests, strict=True))
    spec = job_spec(
        tournament="load",
        job="load.1.1-2",
        red=red,
        blue=blue,
        layouts=layouts,
        length=LENGTH,
        secret="00" * 32,
    )
    with tempfile.TemporaryDirectory() as folder:
        for archive, sha in zip(archives, digests, strict=True):
            Path(folder, f"{sha}.zip").write_bytes(archive)
        return spec, _in_folder(folder, spec)


def _in_folder(folder: str, spec: dict[str, Any]) -> dict[str, Any]:
    before = os.getcwd()
    os.chdir(folder)
    try:
        return dict(play_job(spec))
    finally:
        os.chdir(before)
