"""Tasks that the site runs on machines with no access to its database or files.

Arguments and results are plain JSON. Anyone who can reach the task queue's message broker can
submit these tasks. The tasks therefore run agents only in the sandbox, and read only the files sent
with the task. Task names in broker queues contain this module's path.
"""

from __future__ import annotations

import base64
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pacman_engine.check.report import STEPS, Report
from pacman_engine.runtime.versions import METERED_BACKEND

if TYPE_CHECKING:
    from pacman_engine.match.game import Game

__all__ = ["check", "draw", "play", "practise", "report_at"]


def play(spec: dict[str, Any], *, progress: Callable[[float], None]) -> dict[str, Any]:
    """Play a job with `job.play_job`. Raises `JobError` unless the job uses the sandbox backend."""
    from pacman_engine.job import JobError, play_job

    if spec.get("backend") != METERED_BACKEND:
        raise JobError(f"This machine runs remote jobs only with the {METERED_BACKEND} backend.")
    return play_job(spec, progress=progress)


def practise(match: dict[str, Any], files: Sequence[str], image: str) -> dict[str, Any]:
    """Play a practice match and return its `replay`, `logs` and duration in `seconds`.

    `match` has the keys described in `pacman_engine.trials.practice`, and those of a `Game`.
    `files` names the archives of the team and its opponent. They are in the current directory, as
    is the game's library, which is named `<sha256>.zip`.
    """
    from pacman_engine.match.rerun import with_evidence
    from pacman_engine.match.timeout_search import TeamTimeouts
    from pacman_engine.runtime import find_image
    from pacman_engine.teams.faults import Side
    from pacman_engine.teams.upload.archive import read_archive
    from pacman_engine.trials.practice import play_without_updates

    team, opponent = (read_archive(Path(Path(file).name)) for file in files)
    found, game = find_image(image), _game(match)
    record = play_without_updates(match, team, opponent, found, game)
    by_side = (team, opponent) if match["side"] == "red" else (opponent, team)
    replay = with_evidence(record, by_side, found, game.limits)
    for side, archive in zip(Side, by_side, strict=True):
        TeamTimeouts(archive, found, library=game.library).update_log(record, side)
    logs = {str(side): log for side, log in record.logs.items()}
    return {"replay": replay, "logs": logs, "seconds": record.seconds}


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
    from pacman_engine.runtime import ImageError, store
    from pacman_engine.teams.upload.archive import read_archive

    def on_step(report: Report) -> None:
        progress(sum(step["state"] == "passed" for step in report["steps"]) / len(STEPS))

    found = store().get(image)
    if found is None:
        raise ImageError("The runtime image was not sent with the task.")
    archive = read_archive(Path(Path(file).name))
    layouts = [Layout.stored(text, name) for name, text in boards]
    return check_agent(
        archive,
        backend=METERED_BACKEND,
        image=found,
        layouts=layouts,
        on_step=on_step,
        **_game(game or {}).arguments(),
    )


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
