"""A trial match as a PyMW task, and the storage of its result."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any

from django.conf import settings

from pacman_engine.match.replay import parse_replay, verify
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.diagnosis.native_only import imports, may_use
from pacman_engine.teams.upload.archive import builtin_team, read_archive
from pacman_engine.trials.plan import Document, game_document
from tournament.core import lab_workers
from tournament.core.background.wakeups import LONG_TIME_LIMIT
from tournament.core.files import store
from tournament.core.sandbox_backends import current_image_or_none
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.games.libraries import load_library
from tournament.pipeline.dispatch.job_tasks import PymwMaster, PymwTask
from tournament.pipeline.submissions.trials import NICE

SERVER_TASK = "pacman_engine.errands:trial_on_server"
_RESULT_KEYS = ("state", "end", "moves", "score", "seconds", "fault", "warnings")


class WrongResult(Exception):
    """A lab machine's result is not for the match that it was sent."""


def backend_of(trial: Trial) -> str:
    """Return the first backend that the check's report lists, or else the site's default."""
    check = getattr(trial.agent, "check_row", None)
    return str(((check and check.report.get("plays_in")) or [settings.SANDBOX])[0])


@dataclass(frozen=True)
class MatchTask:
    """A trial match with its game and backend. `teams` has the digests of the submissions."""

    match: Document
    teams: tuple[str, ...]
    game: Document
    backend: str

    @classmethod
    def of(cls, trial: Trial, match: Document) -> MatchTask:
        teams = [trial.agent.sha256]
        if "submission" in match:
            teams.append(Agent.objects.get(pk=match["submission"]).sha256)
        return cls(match, tuple(teams), game_document(trial.report), backend_of(trial))

    @property
    def imports_numpy(self) -> bool:
        return self.backend == METERED_BACKEND and any(found for found, _ in self._numpy_use())

    def submit_to_server(self, pymw: PymwMaster, pause_file: Path) -> PymwTask:
        return self._submit(pymw, SERVER_TASK, self.backend, NICE, str(pause_file))

    def submit_to_lab(self, pymw: PymwMaster) -> PymwTask:
        return self._submit(pymw, lab_workers.TRIAL)

    def check_lab_result(self, result: Mapping[str, Any]) -> None:
        """Raise an exception unless the moves are legal, and are those of the right teams.

        A lab machine uses its own copy of a built-in team, which another release may have changed.
        """
        replay, opponent = parse_replay(result["replay"]), self.match["opponent"]
        teams = set(self.teams)
        if "submission" not in self.match and opponent != "self":
            teams.add(builtin_team(opponent).sha256)
        if set(replay["evidence"]["archives"]) != teams or replay["seed"] != self.match["seed"]:
            raise WrongResult("The replay is of another match.")
        if problems := verify(replay):
            raise WrongResult(problems[0])

    def stored(self, result: Mapping[str, Any]) -> Document:
        """Store the replay and the logs, and return the played match for the trial's report."""
        played = {**self.match, **{key: result[key] for key in _RESULT_KEYS}}
        if "replay" in result:
            played |= store_match_files(result["replay"], result["logs"])
        document: Document = plain_document(played)
        return document

    def _submit(self, pymw: PymwMaster, function: str, *more: object) -> PymwTask:
        files = [(str(store.path(sha256)), sha256) for sha256 in dict.fromkeys(self.teams)]
        if library := self.game.get("library"):
            files.append((str(store.path(library)), f"{library}.zip"))
        task: PymwTask = pymw.submit_task(
            function,
            input_data=(self.match, self._image(), list(self.teams), self.game, *more),
            data_files=files,
            timeout=LONG_TIME_LIMIT,  # A match limits its own CPU time, and may be paused.
        )
        return task

    def _image(self) -> str:
        if self.backend != METERED_BACKEND:
            return ""
        image = current_image_or_none(numpy=any(may for _, may in self._numpy_use()))
        return image.sha256 if image else ""

    def _numpy_use(self) -> list[tuple[bool, bool]]:
        return [_numpy_use(sha256, self.game.get("library", "")) for sha256 in self.teams]


@lru_cache(maxsize=1024)
def _numpy_use(sha256: str, library_sha256: str) -> tuple[bool, bool]:
    archive, library = read_archive(store.path(sha256)), load_library(library_sha256)
    return imports(archive, "numpy", library), may_use(archive, "numpy", library)


def store_match_files(replay: object, logs: Mapping[Any, object]) -> Document:
    """Store a match's replay and logs for the viewer, and return their SHA-256 digests."""

    def put(document: object) -> str:
        return store.put(json.dumps(document).encode(), compress=True)

    return {"replay": put(replay), "logs": {str(side): put([log]) for side, log in logs.items()}}
