"""Construction of job specs, the JSON documents that fix each match's layout, sides and seed."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from pacman_engine.job import job_spec
from pacman_engine.job.random_choices import JobRandom
from pacman_engine.layout import Layout, LayoutError
from pacman_engine.rules import Rules
from tournament.domain.layouts.selectors import layouts_named
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.pipeline.errors import CannotStart


def layouts_of(tournament: Tournament) -> list[Layout]:
    """Return the tournament's layouts. Raise CannotStart if a layout cannot be loaded."""
    try:
        return layouts_named(tournament.layouts, tournament.course_id)
    except LayoutError as error:
        raise CannotStart(
            f"A layout could not be loaded. Edit the draft and select other layouts. {error}"
        ) from error


def spec_of(
    tournament: Tournament,
    key: str,
    first: Entry,
    second: Entry,
    layouts: list[Layout],
    round_number: int = 1,
) -> dict[str, Any]:
    """Build the spec (JSON description) of the job in which the entrants `first` and `second` meet.

    The spec uses the runtime and versions pinned at the tournament's start, even if the site has
    been upgraded since.

    The random choices are derived from `key`. In an incremental tournament, they are derived from
    `round_number` and the two submissions instead, so that a later tournament repeats them.
    """
    scope, label = tournament.slug, key
    if tournament.incremental:
        # The code is part of the label. Otherwise a team could read its seeds from published
        # replays and prepare its next submission for exactly those matches.
        teams = [(entry.team.name, entry.agent.sha256) for entry in (first, second)]
        scope, label = "", json.dumps([round_number, *teams])
    spec = job_spec(
        tournament=scope,
        job=label,
        red=_team_spec(first),
        blue=_team_spec(second),
        layouts=layouts,
        length=tournament.length,
        rules=tournament.rules,
        secret=tournament.secret + first.secret + second.secret,
        limits=tournament.limits,
        backend=tournament.backend,
        image=first.image or second.image or tournament.image,
        library=tournament.library,
        repeat_layout=True,
    )
    if tournament.system == System.BASELINES:
        for match, shared in zip(
            spec["matches"], _draw_of_round(tournament, layouts, round_number), strict=True
        ):
            match.update(shared)
    spec["runtime"]["wasmtime"] = tournament.wasmtime
    pinned = {name: getattr(tournament, name) for name in ("engine_version", "rules_version")}
    return spec | pinned | {"job": key}


def _draw_of_round(
    tournament: Tournament, layouts: list[Layout], number: int
) -> list[dict[str, Any]]:
    """Return the layouts, sides and first movers that all teams get in a round against baselines.

    The layouts are shuffled with `tournament.secret`, and each round takes the next two.
    """
    order = JobRandom(tournament.secret, "", "layouts")
    shuffled = sorted(layouts, key=lambda layout: order.number(2**64, layout.name))
    rng, rules = JobRandom(tournament.secret, "", f"round {number}"), Rules.named(tournament.rules)
    first, other = (shuffled[at % len(shuffled)] for at in (2 * number - 2, 2 * number - 1))
    if first == other:
        first, other = rng.boards([first], repeat=True)
    draw = [(0, first), (1, first), (rng.number(2, "sides"), other)]
    return [
        {
            "red": red,
            "layout_name": layout.name,
            "layout": layout.text,
            "starter": rng.starter(at, rules),
        }
        for at, (red, layout) in enumerate(draw, start=1)
    ]


def with_new_seeds(spec: dict[str, Any], tournament: Tournament, name: str) -> dict[str, Any]:
    """Return a copy of a spec with new seeds and first movers, but the same layouts and colours.

    The new values are derived from the tournament's secret and `name`, so pass an unused `name`.
    """
    rng = JobRandom(tournament.secret, tournament.slug, name)
    rules = Rules.named(spec["rules"])
    matches = [
        {**match, "seed": rng.seed(match["number"]), "starter": rng.starter(match["number"], rules)}
        for match in spec["matches"]
    ]
    return {**spec, "matches": matches}


def _team_spec(entry: Entry) -> Mapping[str, Any]:
    return {"name": entry.team.name, "sha256": entry.agent.sha256, "options": {}}
