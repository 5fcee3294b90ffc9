"""A preview of the teams' grades under the marks in the editor."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from copy import copy
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple, TypeVar

from pacman_engine.match.text import ordinal
from tournament.classroom.grades.explanations import Explanation
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import (
    TeamMarks,
    added_up,
    missing_matches_note,
    team_marks,
)
from tournament.classroom.grades.scheme_texts import missing_baselines, plans
from tournament.classroom.marks.calculation import calculate
from tournament.classroom.marks.examples import TEAMS, example_teams
from tournament.classroom.marks.problems import plan_problems, ranking_note
from tournament.classroom.marks.scheme import Scheme
from tournament.classroom.marks.shares import win_rate
from tournament.classroom.marks.text import plain, rounded
from tournament.classroom.series.models import Series
from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState

from .parts_form import PartsForm

MAX_ROWS = 15
_RECENT = 3
T = TypeVar("T")


class PreviewRow(NamedTuple):
    rank: str
    team: str
    value: Decimal
    explanation: Explanation


class MarksPreview:
    """Uses the graded tournament's results, or else the course's latest that suit the marks."""

    def __init__(self, form: PartsForm) -> None:
        self.form = form

    @property
    def problems(self) -> list[str]:
        return [] if self.form.scheme else self.form.problems

    @property
    def most(self) -> str:
        return plain(self._scheme.most)

    @cached_property
    def rows(self) -> list[PreviewRow]:
        if not self._teams:
            return list(self._examples())
        return [
            PreviewRow(ordinal(one.rank or 0), one.entry.team.name, one.value, one.explanation)
            for one in _spread(self._teams)
        ]

    @property
    def origin(self) -> str:
        if not (teams := self._teams):
            reason = "because no results fit these marks yet"
            if self._scheme.confidence is not None:
                reason = "which leave out the required confidence"
            return f"Examples from a course of {TEAMS} teams, {reason}."
        average = plain(rounded(sum((one.value for one in teams), Decimal()) / len(teams)))
        some = f"{MAX_ROWS} of " if len(teams) > MAX_ROWS else ""
        return f"{some}{counted(len(teams), 'team')} in {self._tournament}. Average: {average}."

    @property
    def warnings(self) -> list[str]:
        found = (
            missing_baselines.failed_checks_note(self._scheme),
            ranking_note(self._scheme, self.form.plan),
            missing_matches_note(self._teams),
        )
        return list(filter(None, found))

    @property
    def _scheme(self) -> Scheme:
        return self.form.scheme or Scheme()

    @cached_property
    def _tournament(self) -> Tournament | None:
        source, names = self.form.source, self.form.baseline_names
        if self._scheme.confidence is not None:  # It needs ratings, which no page may fit.
            return None
        if isinstance(source, Tournament) and source.started_at:
            return source
        finished = self.form.grading.course.tournaments.filter(state=TournamentState.FINISHED)
        if self.form.plan.system != System.KNOCKOUT:
            finished = finished.exclude(system=System.KNOCKOUT)
        recent = finished.order_by("-finished_at", "-pk")
        own = recent.filter(series=source)[:1] if isinstance(source, Series) else []
        for one in (*own, *recent[:_RECENT]):
            if not plan_problems(self._scheme, plans.plan_of(one), names):
                return one
        return None

    @cached_property
    def _teams(self) -> list[TeamMarks]:
        if self._tournament is None:
            return []
        grading = copy(self.form.grading)
        vars(grading).update(Grading.fields_for(self._scheme.parts))
        grading.confidence = None
        return [one for one in team_marks(grading, [self._tournament], {}) if one.rank]

    def _examples(self) -> Iterator[PreviewRow]:
        scheme = Scheme(self._scheme.parts)
        for team in example_teams(self.form.playing):
            parts = calculate(scheme, team, self.form.baseline_names)
            wins = f"wins {round(win_rate([team.stages[0].tally]).percent)}%"
            yield PreviewRow(ordinal(team.rank), wins, *added_up(parts))


def _spread(rows: Sequence[T]) -> Sequence[T]:
    """Return at most `MAX_ROWS` evenly spaced rows, including the first and the last."""
    if len(rows) <= MAX_ROWS:
        return rows
    return [rows[step * (len(rows) - 1) // (MAX_ROWS - 1)] for step in range(MAX_ROWS)]
