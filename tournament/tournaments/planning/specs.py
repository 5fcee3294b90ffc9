"""The specs of a tournament's jobs: boards, sides, starters and seeds are fixed here."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.job import job_spec
from pacman_engine.layout import Layout, LayoutError
from pacman_engine.lots import Lots
from tournament.agents.models import Agent
from tournament.layouts.selectors import layouts_named
from tournament.tournaments.models import Tournament
from tournament.tournaments.planning.pins import Pins
from tournament.tournaments.planning.refusals import CannotStart
from tournament.tournaments.planning.schedule import round_robin

JobSpec = tuple[str, int, int, int, dict[str, Any]]
"""Key, round, first, second and spec of a job."""


def specs_of(
    tournament: Tournament, pins: Pins, layouts: list[Layout], agents: list[Agent]
) -> list[JobSpec]:
    """Every job, in the order in which they are played."""
    jobs = []
    for number in range(1, tournament.rounds + 1):
        for first, second in round_robin(len(agents), number):
            key = f"{tournament.slug}.{number}.{first + 1}-{second + 1}"
            spec = _spec(tournament, pins, key, (agents[first], agents[second]), layouts)
            jobs.append((key, number, first, second, spec))
    return jobs


def layouts_of(tournament: Tournament) -> list[Layout]:
    """The boards; raises CannotStart if one is gone."""
    try:
        return layouts_named(tournament.layouts, tournament.course_id)
    except LayoutError as error:
        raise CannotStart(f"Edit the layouts of the draft: {error}") from error


def _spec(
    tournament: Tournament,
    pins: Pins,
    key: str,
    pair: tuple[Agent, Agent],
    layouts: list[Layout],
) -> dict[str, Any]:
    return job_spec(
        tournament=tournament.slug,
        job=key,
        red=_side(pair[0]),
        blue=_side(pair[1]),
        layouts=layouts,
        length=tournament.length,
        rules=tournament.rules,
        secret=tournament.secret,
        limits=tournament.limits,
        backend=tournament.backend,
        image=pins.image,
    )


def with_new_seeds(spec: dict[str, Any], tournament: Tournament, name: str) -> dict[str, Any]:
    """The same job on the same boards and sides, with other seeds and starters: the lots of `name`,
    which nobody may have used before."""
    lots = Lots(tournament.secret, tournament.slug, name)
    matches = [
        {**match, "seed": lots.seed(match["number"]), "starter": lots.starter(match["number"])}
        for match in spec["matches"]
    ]
    return {**spec, "matches": matches}


def _side(agent: Agent) -> Mapping[str, Any]:
    return {"name": agent.team.name, "sha256": agent.sha256, "options": {}}
