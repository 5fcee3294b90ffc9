"""Loading a tournament's submissions and the code given to all teams, to export or compare them."""

from __future__ import annotations

import re
import zipfile
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from datetime import datetime
from functools import cache
from importlib.resources import files
from typing import BinaryIO

from django.conf import settings
from django.db.models import Q, QuerySet

from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.teams.upload.archive import TeamArchive, read_archive
from tournament.core.files import store
from tournament.domain.agents.file_names import file_name
from tournament.domain.agents.models import Agent
from tournament.domain.agents.public_sources import baselines
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import ENTERED
from tournament.results.exports.rows import Columns, Rows
from tournament.results.exports.tables import as_csv

from .code_selection import Selection, select
from .fingerprints import Files, fingerprints_of
from .library_code import (
    library_digests,
    library_files,
    without_library_files,
)
from .models import StarterCode
from .sample_teams import sample_files, usual_fingerprints

_PYTHON_BLOCK = re.compile(r"```python\n(.*?)```", re.DOTALL)
_FOLDER_COLUMNS: Columns[Entry] = {
    "folder": lambda entry: file_name(entry.team),
    "team": lambda entry: entry.team.name_for_staff,
}


def entries_of(tournament: Tournament) -> QuerySet[Entry]:
    entries = tournament.entries.filter(ENTERED, team__is_baseline=False)
    return entries.select_related("team", "agent")


def write_sources(file: BinaryIO, tournament: Tournament) -> None:
    """Write a zip with each team's code under `submissions/`, and the shared code under `base/`.

    Other tools ignore `base/` in every submission, so it has only the code that was published
    before all of them. `teams.csv` says whose each folder is.
    """
    entries = list(entries_of(tournament))
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("teams.csv", "".join(as_csv(Rows(_FOLDER_COLUMNS, entries))))
        for entry in entries:
            for name, data in _archive(entry.agent).files.items():
                archive.writestr(f"submissions/{file_name(entry.team)}/{name}", data)
        published = published_in(tournament.course_id).filter(team__is_baseline=False)
        others = (one for one in published if all(_may_copy(own.agent, one) for own in entries))
        opponents = baselines_in(tournament.course_id)
        for folder, given in _provided_code([*others, *opponents]):
            for name, data in given.files.items():
                archive.writestr(f"base/{folder}/{name}", data)
        for sha256 in library_digests(tournament.course_id):
            for name, data in library_files(sha256).items():
                archive.writestr(f"base/library-{sha256[:12]}/{name}", data)


def starter_code_of(course: int) -> QuerySet[StarterCode]:
    return StarterCode.objects.filter(course=course).defer("fingerprints")


def given_fingerprints(course: int) -> Iterator[int]:
    """Yield the fingerprints of code that any team may use, except the library and baselines."""
    yield from usual_fingerprints()
    for marked in starter_code_of(course).values_list("fingerprints", flat=True):
        yield from marked
    for _, archive in _provided_code(()):
        yield from _all_fingerprints(archive)


def published_fingerprints(course: int) -> Callable[[Agent, int], bool]:
    """Return a test of whether another team had published a fingerprint before an upload.

    Code that a team had already uploaded before its publication does not count as published.
    """
    owners: defaultdict[int, list[Agent]] = defaultdict(list)
    for one in published_in(course):
        for fingerprint in _all_fingerprints(_archive(one)):
            owners[fingerprint].append(one)

    @cache
    def had_before(team: int, moment: datetime) -> frozenset[int]:
        last = Agent.objects.filter(team=team, uploaded_at__lte=moment).order_by("version").last()
        is_stored = last and store.has(last.sha256)
        return frozenset(_all_fingerprints(_archive(last)) if last and is_stored else ())

    return lambda agent, code: any(
        _may_copy(agent, one) and code not in had_before(agent.team_id, one.published_at)
        for one in owners.get(code, ())
    )


def _may_copy(agent: Agent, published: Agent) -> bool:
    since = published.published_at
    return agent.team_id != published.team_id and since is not None and since < agent.uploaded_at


def baseline_fingerprints(baselines: Iterable[Agent]) -> dict[str, set[int]]:
    """Return the fingerprints of all versions of each baseline, by its name."""
    found: defaultdict[str, set[int]] = defaultdict(set)
    for agent in baselines:
        found[agent.team.name].update(_all_fingerprints(_archive(agent)))
    return found


def code_of(agent: Agent) -> Selection:
    return code_and_samples(agent, library_digests(agent.team.course_id))[0]


def code_and_samples(agent: Agent, libraries: tuple[str, ...]) -> tuple[Selection, Files]:
    """Return a submission's own code and its sample-team files, ignoring library files."""
    archive = without_library_files(_archive(agent), libraries)
    return select(archive), sample_files(archive)


def published_in(course: int) -> QuerySet[Agent]:
    return _submissions(course, Q(published=True))


def baselines_in(course: int) -> list[Agent]:
    """Return every version of the course's baselines, since students may start from any of them.

    Staff cannot remove an old version, so one whose file is lost is skipped.
    """
    return [one for one in _submissions(course, Q(team__is_baseline=True)) if store.has(one.sha256)]


def _submissions(course: int, condition: Q) -> QuerySet[Agent]:
    found = Agent.objects.filter(condition, team__course=course)
    return found.select_related("team").order_by("pk")


def _all_fingerprints(archive: TeamArchive) -> Iterable[int]:
    return fingerprints_of(select(archive, unused_too=True).files)


def _provided_code(agents: Iterable[Agent]) -> Iterator[tuple[str, TeamArchive]]:
    starters = {f"{style}.py": starter(style).encode() for style in STYLES}
    for style in STYLES:  # Up to release 0.13, the starters had no annotations.
        plain = starter(style).replace(": GameState", "").replace(", GameState", "")
        starters[f"{style}_unannotated.py"] = plain.encode()
    yield "starters", TeamArchive(starters, min(starters))
    stock = files("pacman_engine") / "agent_api" / "reflex_agents.py"
    yield "stock", TeamArchive({stock.name: stock.read_bytes()}, stock.name)
    yield "guide", _guide_examples()
    yield from baselines().items()
    for agent in agents:
        yield f"{file_name(agent.team)}-v{agent.version}", _archive(agent)


def _guide_examples() -> TeamArchive:
    """Return the guide's Python examples as an archive, since students are told to copy them."""
    examples = {
        f"{page.stem}.py": "\n".join(blocks).encode()
        for page in sorted((settings.PAGES / "docs").glob("*.md"))
        if (blocks := _PYTHON_BLOCK.findall(page.read_text("utf-8")))
    }
    return TeamArchive(examples, min(examples))


def _archive(agent: Agent) -> TeamArchive:
    return read_archive(store.path(agent.sha256))
