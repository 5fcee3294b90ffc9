"""Loading a tournament's submissions and the code given to all teams, to export or compare them."""

from __future__ import annotations

import zipfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from importlib.resources import files
from typing import BinaryIO

from django.db.models import QuerySet

from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.teams.upload.archive import TeamArchive, read_archive
from tournament.core.cache import cached
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.agents.public_sources import baselines
from tournament.domain.tournaments.models import Entry, Tournament

from .code_selection import Selection, select
from .fingerprints import Files, Pair, Passage, compare, fingerprints_of, shared_passages
from .groups import Group, groups_of
from .library_code import (
    library_digests,
    library_files,
    library_fingerprints,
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
        others = _published(tournament).exclude(team__in=entries_of(tournament).values("team"))
        for folder, given in _provided_code(others):
            for name, data in given.files.items():
                archive.writestr(f"base/{folder}/{name}", data)
        for sha256 in library_digests(tournament.course_id):
            for name, data in library_files(sha256).items():
                archive.writestr(f"base/library-{sha256[:12]}/{name}", data)


@dataclass(frozen=True)
class Comparison:
    """The result of checking a tournament's submissions for similar code.

    Each team is identified by the number of its `Entry` in the tournament.

    - `pairs` has the pairs of similar teams.
    - `shared` has the hashes of code passages that occur in at least two teams but are not
      widespread.
    - `groups` has the widespread code.
    - `cut` lists each team's files that were too long to be compared in full.
    """

    pairs: list[Pair]
    shared: set[int]
    groups: list[Group]
    cut: dict[int, list[str]]


def comparison(tournament: Tournament, entries: Sequence[Entry]) -> Comparison:
    """Compare the code of a tournament's entries, caching the result until the input changes."""
    published, marked = _published(tournament), starter_code_of(tournament)
    libraries = library_digests(tournament.course_id)

    def make() -> Comparison:
        given = {one for code in marked.values_list("fingerprints", flat=True) for one in code}
        for _, archive in _provided_code(published):
            given.update(fingerprints_of(select(archive, unused_too=True).files))
        teams, cut = {}, {}
        names: set[str] = set()
        for entry in entries:
            code = code_of(entry.agent, libraries)
            names.update(code.files)
            teams[entry.number] = list(fingerprints_of(code.files))
            if code.cut:
                cut[entry.number] = code.cut
        given.update(library_fingerprints(libraries, names))
        overlap = compare(teams, given)
        return Comparison(overlap.pairs, overlap.shared, groups_of(overlap.widespread), cut)

    version = (
        sorted((entry.number, entry.agent.sha256) for entry in entries),
        [agent.sha256 for agent in published],
        list(marked.values_list("key", flat=True)),
        libraries,
    )
    return cached(f"similar-{tournament.pk}", version, make)


def starter_code_of(tournament: Tournament) -> QuerySet[StarterCode]:
    return StarterCode.objects.filter(course=tournament.course_id).defer("fingerprints")


def group_passages(
    group: Group, members: Sequence[Entry]
) -> Iterator[tuple[Entry, Files, Passage]]:
    """Yield each passage of a group's code once, from the first of `members` that has it."""
    left = set(group.fingerprints)
    for entry in members:
        if not left:
            return
        code = code_of(entry.agent).files
        own = fingerprints_of(code)
        yield from ((entry, code, passage) for passage, _ in shared_passages(own, own, left))
        left -= own.keys()


def code_of(agent: Agent, libraries: tuple[str, ...] | None = None) -> Selection:
    """Select a submission's own code. Pass the course's `library_digests` to save a query."""
    if libraries is None:
        libraries = library_digests(agent.team.course_id)
    return select(without_library_files(_archive(agent), libraries))


def _published(tournament: Tournament) -> QuerySet[Agent]:
    found = Agent.objects.filter(published=True, team__course=tournament.course_id)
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
