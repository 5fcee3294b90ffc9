"""Writing the table of marks that the `run` command's TOML file defines."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import fields
from decimal import Decimal
from operator import attrgetter
from pathlib import Path
from typing import NamedTuple

from pymw_bridge.atomic_file import write_atomically
from tournament.classroom.course_files.reading import FileMarks
from tournament.classroom.grades.calculation import reason_for_zero
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import (
    TeamMarks,
    missing_matches_note,
    team_marks,
)
from tournament.classroom.marks.text import plain
from tournament.classroom.submission_downloads.contents import Download, FoundTeam, Person, Skipped
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Tournament
from tournament.results.exports.rows import Columns, Rows
from tournament.results.exports.tables import as_csv

_NOT_QUALIFIED = "The team did not qualify for this tournament."


class _Result(NamedTuple):
    """One submitter's marks."""

    team: FoundTeam | Skipped
    person: Person
    rank: int | None
    marks: Decimal | None
    explanation: str


def write_marks(
    marks: FileMarks,
    tournament: Tournament,
    download: Download,
    rejected: Sequence[Skipped],
    path: Path,
) -> list[str]:
    """Write a CSV file with a row per submitter, best team first. Return notes for staff."""
    baselines = tournament.entries.filter(team__is_baseline=True).values_list("team__name", "team")
    scheme = marks.for_baselines(dict(baselines))
    grading = Grading(
        tournament=tournament,
        maximum=scheme.maximum,
        absent_get_zero=marks.rules.get("absent_get_zero", False),
        **Grading.fields_for(scheme.parts),
    )
    played = [one for one in team_marks(grading, [tournament], {}) if one.rank]
    unusable = {one.path: one.reason for one in rejected}
    rows = _rows(grading, played, download, unusable)
    write_atomically(path, "".join(as_csv(rows)).encode())
    return list(filter(None, [missing_matches_note(played)]))


def _rows(
    grading: Grading, played: Sequence[TeamMarks], download: Download, unusable: Mapping[str, str]
) -> Rows[_Result]:
    teams = {team.name: team for team in download.teams if not team.baseline}
    zero = Decimal("0.00") if reason_for_zero(grading) else None
    found = [(teams.pop(one.entry.team.known_as), one) for one in played]
    others = [(team, unusable.get(team.path, _NOT_QUALIFIED)) for team in teams.values()]
    entries: list[tuple[FoundTeam | Skipped, int | None, Decimal | None, str]] = [
        *((team, one.rank, one.value, one.explanation.text) for team, one in found),
        *((team, None, zero, reason) for team, reason in others),
        *((one, None, zero, one.reason) for one in download.skipped if one.people is not None),
    ]
    public = {team.known_as: team.name for team in Team.objects.all()}
    columns: Columns[_Result] = {
        "team": lambda one: one.team.name,
        **{field.name: attrgetter(f"person.{field.name}") for field in fields(Person)},
        "marks": lambda one: one.marks,
        "out_of": lambda _: plain(grading.most),
        "rank": lambda one: one.rank,
        "late": lambda one: one.team.late if isinstance(one.team, FoundTeam) else None,
        "explanation": lambda one: one.explanation,
        "public_name": lambda one: public.get(one.team.name, ""),
    }
    results = [
        _Result(team, person, rank, value, explanation)
        for team, rank, value, explanation in entries
        for person in team.people or [Person()]
    ]
    return Rows(columns, results)
