"""Replacements for `play_job` that forge results, fail or hang, for testing the master."""

from __future__ import annotations

import errno
import time
from pathlib import Path

from pacman_engine.job import play_job
from pacman_engine.teams.interface import BackendUnavailable, HostFault


def wrong_score(spec, *, progress=None):
    result = play_job(spec, progress=progress)
    result["matches"][0]["score"] += 1
    return result


def forged_replay(spec, *, progress=None):
    """Return a self-consistent result for the wrong matches, played with reversed seeds."""
    other = {**spec, "matches": [{**m, "seed": m["seed"][::-1]} for m in spec["matches"]]}
    return play_job(other, progress=progress)


def another_job(spec, *, progress=None):
    return {**play_job(spec, progress=progress), "job": "another"}


def loses_its_folder(spec, *, progress=None):
    folder = Path.cwd()
    (folder / "team.zip").unlink()
    folder.rmdir()
    return Path("team.zip").read_bytes()


def nonsense(spec, *, progress=None):
    return ["no", "result", 7]


def swapped_winner(spec, *, progress=None):
    result = play_job(spec, progress=progress)
    result["outcome"]["winner"] = 1 if result["outcome"]["winner"] == 0 else 0
    return result


def other_image(spec, *, progress=None):
    result = play_job(spec, progress=progress)
    result["runtime"] = {**result["runtime"], "image": "ab" * 32}
    return result


def other_backend(spec, *, progress=None):
    """Return a genuine job result that was computed in plain processes instead of the sandbox."""
    own = {"backend": "process", "runtime": {"image": "", "wasmtime": ""}}
    return play_job({**spec, **own}, progress=progress)


def forged_fuel(spec, *, progress=None):
    """Return a result that understates a team's fuel by one instruction."""
    result = play_job(spec, progress=progress)
    fuel = result["matches"][0]["fuel"]
    fuel["moves"][0] -= 1
    return result


def overloaded(spec, *, progress=None):
    raise HostFault("A guest's call took far longer than its fuel should.")


def failing(spec, *, progress=None):
    raise MemoryError("the machine has no memory left")


def lies_once(spec, *, progress=None):
    """Return a wrong score on the first attempt only. A marker file records the first attempt."""
    mark = Path(spec["teams"][0]["options"]["mark"])
    if mark.exists():
        return play_job(spec, progress=progress)
    mark.touch()
    return wrong_score(spec, progress=progress)


def full_disk_once(spec, *, progress=None):
    """Raise a disk-full error on the first attempt only. A marker file records the
    first attempt.
    """
    mark = Path(spec["teams"][0]["options"]["mark"])
    if mark.exists():
        return play_job(spec, progress=progress)
    mark.touch()
    raise OSError(errno.ENOSPC, "No space left on device")


def endless(spec, *, progress=None):
    while True:
        progress(0.5)
        time.sleep(0.05)


def natives_without_bubblewrap(spec, *, progress=None):
    if spec["backend"] == "native":
        raise BackendUnavailable("This system lacks bubblewrap.")
    return play_job(spec, progress=progress)


class SandboxMissing(BackendUnavailable):
    pass


def without_a_sandbox(spec, *, progress=None):
    raise SandboxMissing("This system lacks a sandbox.")
