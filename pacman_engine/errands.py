"""Tasks that the site runs on machines with no access to its database or files.

Arguments and results are plain JSON. Anyone who can reach the task queue's message broker can
submit the tasks that lab machines offer. Those tasks therefore run agents only in the sandbox, and
read only the files sent with them. Task names in broker queues contain this module's path.
"""

from __future__ import annotations

import base64
import os
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.check.report import STEPS, Report
from pacman_engine.runtime.versions import METERED_BACKEND

if TYPE_CHECKING:
    from pacman_engine.match.game import Game
    from pacman_engine.runtime import Image
    from pacman_engine.teams.upload.archive import TeamArchive

__all__ = [
    "check",
    "draw",
    "play",
    "practise",
    "report_at",
    "self_test",
    "trial",
    "trial_on_server",
]

_PAUSE_POLL_SECONDS = 0.1


def play(spec: dict[str, Any], *, progress: Callable[[float], None]) -> dict[str, Any]:
    """Play a job with `job.play_job`. Raises `JobError` unless the job uses the sandbox backend."""
    from pacman_engine.job import JobError, play_job

    if spec.get("backend") != METERED_BACKEND:
        raise JobError(f"This machine runs remote jobs only with the {METERED_BACKEND} backend.")
    return play_job(spec, progress=progress)


def self_test(backend: str, image: str) -> None:
    """Play a job of a few moves between built-in teams, and raise any error of this machine."""
    from contextlib import chdir
    from tempfile import TemporaryDirectory

    from pacman_engine.job import job_spec, play_job
    from pacman_engine.teams.upload.archive import builtin_team

    team = builtin_team("wanderer")
    red, blue = ({"name": name, "sha256": team.sha256} for name in ("red", "blue"))
    spec = job_spec(
        tournament="self-test",
        job="self-test",
        secret=team.sha256,
        red=red,
        blue=blue,
        layouts=["glowworm"],
        length=4,
        backend=backend,
        image=image,
    )
    with TemporaryDirectory() as folder, chdir(folder):
        Path(spec["teams"][0]["file"]).write_bytes(team.to_zip())
        play_job(spec)


def practise(match: dict[str, Any], files: Sequence[str], image: str) -> dict[str, Any]:
    """Play a practice match and return its `replay`, `logs` and duration in `seconds`.

    `match` has the keys described in `pacman_engine.trials.practice`, and those of a `Game`.
    `files` names the archives of the team and its opponent. They are in the current directory, as
    is the game's library, which is named `<sha256>.zip`.
    """
    from pacman_engine.runtime import find_image
    from pacman_engine.trials.practice import plain_match

    team, opponent = map(_archive, files)
    plain = plain_match(match, team, opponent, find_image(image), _game(match))
    record = plain.play()
    plain.locate_timeouts(record)
    logs = {str(side): log for side, log in record.logs.items()}
    return {"replay": plain.replay(record), "logs": logs, "seconds": record.seconds}


def trial(
    match: dict[str, Any],
    image: str,
    files: Sequence[str],
    game: dict[str, Any],
    *,
    progress: Callable[[float], None],
) -> dict[str, Any]:
    """Play a trial match, and return it with its `replay`, the team's `logs` and `cpu_seconds`.

    `files` and `game` are as for `practise`, but a built-in opponent needs no file.
    """
    return trial_on_server(match, image, files, game, METERED_BACKEND, 0, "", progress=progress)


def trial_on_server(
    match: dict[str, Any],
    image: str,
    files: Sequence[str],
    game: dict[str, Any],
    backend: str,
    nice: int,
    pause_file: str,
    *,
    progress: Callable[[float], None],
) -> dict[str, Any]:
    """Like `trial`, but accepts any backend, so lab machines must never offer this task.

    The match is paused while `pause_file` exists.
    """
    from pacman_engine.teams.backends import safety_timer
    from pacman_engine.trials.matches import play

    paused = 0.0

    def watch(share: float) -> None:
        nonlocal paused
        progress(share)
        before = timer()
        while os.path.exists(pause_file):
            time.sleep(_PAUSE_POLL_SECONDS)
        paused += timer() - before

    team, *opponent = map(_archive, files)
    found, timer = _sent_image(image) if image else None, safety_timer(backend)
    played = play(
        match,
        team,
        backend=backend,
        opponent=next(iter(opponent), None),
        image=found,
        game=_game(game),
        nice=nice,
        watch=watch,
        keep=lambda replay, logs: {"replay": replay, "logs": {str(k): logs[k] for k in logs}},
    )
    return {**played, "cpu_seconds": timer() - paused}


def check(
    file: str,
    image: str,
    boards: Sequence[Sequence[str]] = (),
    game: dict[str, Any] | None = None,
    *,
    progress: Callable[[float], None],
) -> Report:
    """Check the team archive `file` in the current directory and return the report.

    `image` is the SHA-256 of the runtime image. `boards` has the name and text of each layout that
    the team is expected to play on, and `game` is as for `practise`. `progress` is called with the
    fraction of the steps that the team has passed.
    """
    from pacman_engine.check import check_agent
    from pacman_engine.layout import Layout

    def on_step(report: Report) -> None:
        progress(sum(step["state"] == "passed" for step in report["steps"]) / len(STEPS))

    found = _sent_image(image)
    layouts = [Layout.stored(text, name) for name, text in boards]
    return check_agent(
        _archive(file),
        backend=METERED_BACKEND,
        image=found,
        layouts=layouts,
        on_step=on_step,
        **_game(game or {}).arguments(),
    )


def _archive(file: str) -> TeamArchive:
    from pacman_engine.teams.upload.archive import read_archive

    return read_archive(Path(Path(file).name))


def _sent_image(sha256: str) -> Image:
    from pacman_engine.runtime import ImageError, store

    found = store().get(sha256)
    if found is None:
        raise ImageError("The runtime image was not sent with the task.")
    return found


def _game(document: dict[str, Any]) -> Game:
    from pacman_engine.match.game import Game
    from pacman_engine.teams.library import Library

    if "library" not in document:
        return Game.parse(document)
    file = Path(Path(f"{document['library']}.zip").name)
    return Game.parse(document, Library.parse(file.read_bytes()))


def report_at(share: float) -> Report:
    """Return a partial check report in which the fraction `share` of the steps has passed."""
    passed = round(share * len(STEPS))
    states = ["passed"] * passed + ["running"] + ["waiting"] * len(STEPS)
    steps = [{"name": name, "state": state} for name, state in zip(STEPS, states, strict=False)]
    return {"steps": steps, "verdict": "ready" if passed > STEPS.index("moves") else None}


def draw(replay: dict[str, Any]) -> dict[str, str]:
    """Render a replay and return its `gif` and its `still` (a PNG), both encoded in Base64."""
    from pacman_engine.render import render_gif, render_still

    pictures = {"gif": render_gif(replay), "still": render_still(replay)}
    return {name: base64.b64encode(data).decode("ascii") for name, data in pictures.items()}
