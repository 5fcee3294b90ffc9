"""Loading a tournament's submissions and the code given to all teams, to export or compare them."""

from __future__ import annotations

import zipfile
from collections.abc import Iterator
from importlib.resources import files
from typing import BinaryIO

from django.db.models import QuerySet

from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.teams.upload.archive import TeamArchive, read_archive
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.agents.public_sources import baselines
from tournament.domain.tournaments.models import Entry, Tournament

from .code_selection import Selection, select
from .fingerprints import fingerprints_of
from .library_code import (
    library_digests,
    library_files,
    without_library_files,
)
from .models import StarterCode


def entries_of(tournament: Tournament) -> QuerySet[Entry]:
    return tournament.entries.filter(team__is_baseline=False).select_related("team", "agent")


def write_sources(file: BinaryIO, tournament: Tournament) -> None:
    """Write a zip file with the source code of a tournament's submissions.

    Each team has a folder under `submissions/`. The code that was available to all teams is under
    `base/`.
    """
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        for entry in entries_of(tournament):
            for name, data in _archive(entry.agent).files.items():
                archive.writestr(f"submissions/{entry.team.slug}/{name}", data)
        others = published_in(tournament.course_id).exclude(
            team__in=entries_of(tournament).values("team")
        )
        for folder, given in _provided_code(others):
            for name, data in given.files.items():
                archive.writestr(f"base/{folder}/{name}", data)
        for sha256 in library_digests(tournament.course_id):
            for name, data in library_files(sha256).items():
                archive.writestr(f"base/library-{sha256[:12]}/{name}", data)


def starter_code_of(course: int) -> QuerySet[StarterCode]:
    return StarterCode.objects.filter(course=course).defer("fingerprints")


def given_fingerprints(course: int) -> Iterator[int]:
    """Yield the fingerprints of the code that every team may use, other than the library."""
    for marked in starter_code_of(course).values_list("fingerprints", flat=True):
        yield from marked
    for _, archive in _provided_code(published_in(course)):
        yield from fingerprints_of(select(archive, unused_too=True).files)


def code_of(agent: Agent, libraries: tuple[str, ...] | None = None) -> Selection:
    """Select a submission's own code. Pass the course's `library_digests` to save a query."""
    if libraries is None:
        libraries = library_digests(agent.team.course_id)
    return select(without_library_files(_archive(agent), libraries))


def published_in(course: int) -> QuerySet[Agent]:
    found = Agent.objects.filter(published=True, team__course=course)
    return found.select_related("team").order_by("pk")


def _provided_code(published: QuerySet[Agent]) -> Iterator[tuple[str, TeamArchive]]:
    starters = {f"{style}.py": starter(style).encode() for style in STYLES}
    for style in STYLES:  # Up to release 0.13, the starters had no annotations.
        plain = starter(style).replace(": GameState", "").replace(", GameState", "")
        starters[f"{style}_unannotated.py"] = plain.encode()
    yield "starters", TeamArchive(starters, min(starters))
    stock = files("pacman_engine") / "agent_api" / "reflex_agents.py"
    yield "stock", TeamArchive({stock.name: stock.read_bytes()}, stock.name)
    yield from baselines().items()
    for agent in published:
        yield f"{agent.team.slug}-v{agent.version}", _archive(agent)


def _archive(agent: Agent) -> TeamArchive:
    return read_archive(store.path(agent.sha256))
