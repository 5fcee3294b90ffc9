"""A long-lived process that plays jobs and trial matches for the benchmark `match_costs`.

It runs with any release on `PYTHONPATH`, so it uses only names that the reference release has too.
Each line of its input is a function's name and arguments, and each line of its output an answer.
"""

from __future__ import annotations

import json
import resource
import sys
import tempfile
from contextlib import chdir
from pathlib import Path
from time import process_time
from typing import Any

from pacman_engine.job import check_result, job_spec, play_job
from pacman_engine.render import render_gif, render_still
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trials import matches, plan

LAYOUTS = ("nightgarden", "RANDOM")


def _team(name: str) -> TeamArchive:
    return find_team(str(Path(__file__).parent / "students" / f"{name}.py"))


def job(red: str, blue: str, seed: str, length: int) -> list[Any]:
    """Play a job, validate its result and render its GIF. Return the matches' digests."""
    teams = []
    for name in (red, blue):
        archive = _team(name)
        Path(f"{archive.sha256}.zip").write_bytes(archive.to_zip())
        teams.append({"name": name, "sha256": archive.sha256})
    spec = job_spec(
        tournament="t",
        job="j",
        red=teams[0],
        blue=teams[1],
        layouts=LAYOUTS,
        length=length,
        secret=seed,
    )
    result = json.loads(json.dumps(play_job(spec, progress=lambda share: None)))
    played = result["matches"]
    if problems := check_result(spec, result) or [m["faults"] for m in played if m["faults"]]:
        raise AssertionError(problems)
    replay = played[result["representative"] - 1]["replay"]
    render_gif(replay)
    render_still(replay)
    return [match["digest"] for match in played]


def trial(team: str, opponent: str, seed: str) -> list[Any]:
    """Play one trial match, and return its digest."""
    first = plan.new_trial()["matches"][0]
    match = {**first, "opponent": opponent, "board": LAYOUTS[0], "side": "red", "seed": seed}
    played = matches.play(
        match,
        _team(team),
        backend="wasm",
        image=current_image(),
        keep=lambda replay, logs: {"digest": replay["digest"]},
    )
    return [played["digest"]]


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        for line in sys.stdin:
            name, *arguments = json.loads(line)
            began = process_time()
            digests = globals()[name](*arguments)
            seconds, memory = process_time() - began, resource.getrusage(resource.RUSAGE_SELF)
            print(json.dumps([seconds, digests, memory.ru_maxrss]), flush=True)


if __name__ == "__main__":
    main()
