"""The specs of a tournament's jobs: boards, sides, starters and seeds are fixed here."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.job import job_spec
from pacman_engine.job_random import Lots
from pacman_engine.layout import Layout, LayoutError
from tournament.domain.layouts.selectors import layouts_named
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.pipeline.errors import CannotStart


def layouts_of(tournament: Tournament) -> list[Layout]:
    """The boards; raises CannotStart if one is gone."""
    try:
        return layouts_named(tournament.layouts, tournament.course_id)
    except LayoutError as error:
        raise CannotStart(
            f"A layout could not be loaded. Edit the draft and select other layouts. {error}"
        ) from error


def spec_of(
    tournament: Tournament, key: str, first: Entry, second: Entry, layouts: list[Layout]
) -> dict[str, Any]:
    """With what the tournament pinned, also if the site was upgraded since."""
    spec = job_spec(
        tournament=tournament.slug,
        job=key,
        red=_side(first),
        blue=_side(second),
        layouts=layouts,
        length=tournament.length,
        rules=tournament.rules,
        secret=tournament.secret + first.secret + second.secret,
        limits=tournament.limits,
        backend=tournament.backend,
        image=first.image or second.image or tournament.image,
    )
    spec["runtime"]["wasmtime"] = tournament.wasmtime
    pinned = {name: getattr(tournament, name) for name in ("engine_version", "rules_version")}
    return spec | pinned


def with_new_seeds(spec: dict[str, Any], tournament: Tournament, name: str) -> dict[str, Any]:
    """The same job on the same boards and sides, with other seeds and starters: the lots of `name`,
    which nobody may have used before."""
    lots = Lots(tournament.secret, tournament.slug, name)
    matches = [
        {**match, "seed": lots.seed(match["number"]), "starter": lots.starter(match["number"])}
        for match in spec["matches"]
    ]
    return {**spec, "matches": matches}


def _side(entry: Entry) -> Mapping[str, Any]:
    return {"name": entry.team.name, "sha256": entry.agent.sha256, "options": {}}
