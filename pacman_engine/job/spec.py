"""Creating the spec of a job, with all of its random choices."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from pacman_engine.job.documents import (
    MATCHES_PER_JOB,
    SPEC_FORMAT,
    Document,
)
from pacman_engine.job.random_choices import JobRandom
from pacman_engine.layout import Layout
from pacman_engine.match.replay import MAX_LENGTH
from pacman_engine.rules import RULES_VERSION, Rules
from pacman_engine.runtime.pinned import is_sha256, runtime_of, version_for
from pacman_engine.teams.backends import BACKENDS
from pacman_engine.teams.limits import TimeLimits


def job_spec(
    *,
    tournament: str,
    job: str,
    red: Mapping[str, Any],
    blue: Mapping[str, Any],
    layouts: Sequence[Layout | str],
    length: int = 1200,
    rules: str = "modern",
    secret: str | bytes,
    limits: TimeLimits | Mapping[str, Any] | None = None,
    backend: str = "wasm",
    image: str = "",
    library: str = "",
    repeat_layout: bool = False,
) -> Document:
    """Return the spec of a job between two teams. `red` is the team that plays red in match 1.

    Each team is a mapping with `name` and `sha256`. It may also have `options` for its
    `createTeam`, and `file`, the name of its archive on the machine that plays the job (default
    `<sha256>.zip`).

    `layouts` are `Layout` objects or names, where "RANDOM" selects a random maze. With a single
    layout, match 3 is played on a random maze, unless `repeat_layout` is true. `library` is the
    SHA-256 of the course's library, whose file must be named `<sha256>.zip`.

    `image` is the SHA-256 of the runtime image for the `wasm` backend. If it is empty, the current
    image is used and built if necessary. Raises `ValueError` if the arguments do not describe a
    playable job.
    """
    if not 1 <= length <= MAX_LENGTH:
        raise ValueError(f"The match length must be between 1 and {MAX_LENGTH} moves.")
    if backend not in BACKENDS:
        raise ValueError(f"Unknown backend {backend!r}.")
    if library and not is_sha256(library):
        raise ValueError("The library must be specified by its full SHA-256.")
    rule_set = Rules.named(rules)
    rng = JobRandom(secret, tournament, job)
    runtime = runtime_of(backend, image)
    parsed = limits if isinstance(limits, TimeLimits) else TimeLimits.parse(limits or {})
    return {
        "format": SPEC_FORMAT,
        "job": job,
        "rules": rule_set.name,
        "rules_version": RULES_VERSION,
        "engine_version": version_for(runtime),
        "backend": backend,
        "runtime": runtime,
        "length": length,
        "limits": parsed.document(),
        "teams": [_team(red), _team(blue)],
        **({"library": {"sha256": library, "file": f"{library}.zip"}} if library else {}),
        "matches": _matches(rng, rng.boards(layouts, repeat=repeat_layout), rule_set),
    }


def _team(team: Mapping[str, Any]) -> Document:
    return {
        "name": team["name"],
        "sha256": team["sha256"],
        "file": team.get("file") or f"{team['sha256']}.zip",
        "options": {str(k): str(v) for k, v in (team.get("options") or {}).items()},
    }


def _matches(rng: JobRandom, layouts: tuple[Layout, Layout], rules: Rules) -> list[Document]:
    first, other = layouts
    sides_and_boards = [(0, first), (1, first), (rng.number(2, "sides", MATCHES_PER_JOB), other)]
    return [
        {
            "number": number,
            "red": red,
            "layout_name": board.name,
            "layout": board.text,
            "seed": rng.seed(number),
            "starter": rng.starter(number, rules),
        }
        for number, (red, board) in enumerate(sides_and_boards, start=1)
    ]
