"""The files of a tournament's teams, and those that everybody was given."""

from __future__ import annotations

import zipfile
from collections.abc import Iterator, Mapping
from importlib.resources import files
from typing import BinaryIO

from django.db.models import QuerySet

from pacman_engine.cli.new import STYLES, starter
from pacman_engine.teams.archive import read_archive
from tournament.agents.models import Agent
from tournament.files import store
from tournament.play.selectors import baselines
from tournament.requests.remembered import remembered
from tournament.tournaments.models import Entry, Tournament

from .passages import MOST_TEXT, Files, Pair, compare, prints_of


def entries_of(tournament: Tournament) -> QuerySet[Entry]:
    return tournament.entries.filter(team__is_baseline=False).select_related("team", "agent")


def write_sources(file: BinaryIO, tournament: Tournament) -> None:
    """A folder for each team under `submissions/`, and what was given under `base/`."""
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        for entry in entries_of(tournament):
            for name, data in _files(entry.agent).items():
                archive.writestr(f"submissions/{entry.team.slug}/{name}", data)
        others = _published(tournament).exclude(team__in=entries_of(tournament).values("team"))
        for folder, given in _given(others):
            for name, data in given.items():
                archive.writestr(f"base/{folder}/{name}", data)


def comparison(tournament: Tournament) -> tuple[list[Pair], set[int]]:
    """What `compare` says of its entries, by their numbers; kept for some minutes."""
    published = _published(tournament)

    def make() -> tuple[list[Pair], set[int]]:
        given = {mark for _, one in _given(published) for mark in prints_of(_code(one))}
        teams = {one.number: list(prints_of(code_of(one.agent))) for one in entries_of(tournament)}
        return compare(teams, given)

    version = (tournament.started_at, [agent.pk for agent in published])
    return remembered(f"similar-{tournament.pk}", version, make)


def code_of(agent: Agent) -> Files:
    return _code(_files(agent))


def _published(tournament: Tournament) -> QuerySet[Agent]:
    found = Agent.objects.filter(published=True, team__course=tournament.course_id)
    return found.select_related("team").order_by("pk")


def _given(published: QuerySet[Agent]) -> Iterator[tuple[str, Mapping[str, bytes]]]:
    yield "starters", {f"{style}.py": starter(style).encode() for style in STYLES}
    stock = files("pacman_engine") / "agent_api" / "reflex_agents.py"
    yield "stock", {stock.name: stock.read_bytes()}
    for name, team in baselines().items():
        yield name, team.files
    for agent in published:
        yield f"{agent.team.slug}-v{agent.version}", _files(agent)


def _files(agent: Agent) -> Mapping[str, bytes]:
    return read_archive(store.path(agent.sha256)).files


def _code(all_files: Mapping[str, bytes]) -> Files:
    """Python alone; small files first, since the large ones are tables."""
    found, left = {}, MOST_TEXT
    for name, data in sorted(all_files.items(), key=lambda item: len(item[1])):
        if name.endswith(".py"):
            found[name] = b"\n".join(data[:left].splitlines()).decode(errors="replace")
            left = max(0, left - len(data))
    return found
