"""A preview of the teams' grades under the marks in the editor."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple, TypeVar

from django.db.models import Count, Q

from pacman_engine.match.text import ordinal
from tournament.classroom.grades import grading_services
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.explanations import Explanation
from tournament.classroom.grades.grading_texts import missing_baselines, plans
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import (
    TeamMarks,
    added_up,
    missing_matches_note,
    team_marks,
)
from tournament.classroom.marks.calculation import calculate
from tournament.classroom.marks.examples import USUAL_PLACES, example_teams
from tournament.classroom.marks.problems import plan_problems, ranking_note
from tournament.classroom.marks.scheme import Measure, Scheme
from tournament.classroom.marks.shares import win_rate
from tournament.classroom.marks.text import plain, rounded
from tournament.classroom.series.models import Series
from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

from .late_rate_form import RATE_FIELDS

if TYPE_CHECKING:
    from .marks_form import MarksForm

MAX_ROWS, MAX_EXAMPLE_ROWS = 15, 8
_RECENT = 3
_BY_PLACE = (Measure.RANK, Measure.PARTICIPATION)
T = TypeVar("T")


class PreviewRow(NamedTuple):
    rank: str
    team: str
    value: Decimal
    explanation: Explanation


class MarksPreview:
    """Sample grades from the graded tournament's results, or from earlier or made-up results.

    Marks for a rank need results with the expected number of teams, because they depend on it.
    """

    def __init__(self, form: MarksForm) -> None:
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
            for one in _spread(self._teams, self._limit)
        ]

    @property
    def origin(self) -> str:
        if not (teams := self._teams):
            reason = "because no results fit these marks yet"
            if self._scheme.confidence is not None:
                reason = "which leave out the required confidence"
            if self.form.plan.system == System.KNOCKOUT and self._places:
                return f"The places in a knockout of {len(self._places)} teams."
            return f"Examples for {len(self._places or USUAL_PLACES)} teams, {reason}."
        average = plain(rounded(sum((one.value for one in teams), Decimal()) / len(teams)))
        some = f"{self._limit} of " if len(teams) > self._limit else ""
        where = str(self._tournament) + ("" if self._is_graded else ", as an example")
        return f"{some}{counted(len(teams), 'team')} in {where}. Average: {average}."

    @property
    def warnings(self) -> list[str]:
        found = (
            missing_baselines.failed_checks_note(self._scheme),
            ranking_note(self._scheme, self.form.plan),
            missing_matches_note(self._teams),
            *self.form.doubts,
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
        if self.form.plan.system == System.KNOCKOUT:
            return None
        finished = self.form.grading.course.tournaments.filter(state=TournamentState.FINISHED)
        students = Count(
            "entries", filter=Q(entries__team__is_baseline=False, entries__state=EntryState.ACTIVE)
        )
        finished = finished.exclude(system=System.KNOCKOUT).annotate(size=students)
        size = self._scheme.part(Measure.RANK) and len(self._places)
        fitting = finished.filter(size=size) if size else finished.exclude(size=0)
        recent = fitting.order_by("-finished_at", "-pk")
        own = recent.filter(series=source)[:1] if isinstance(source, Series) else []
        for one in (*own, *recent[:_RECENT]):
            if not plan_problems(self._scheme, plans.plan_of(one), names):
                return one
        return None

    @cached_property
    def _places(self) -> list[int]:
        form = self.form
        if form.find_places:
            return form.find_places()
        return plans.places_in(form.source) if form.source else []

    @property
    def _is_graded(self) -> bool:
        return self._tournament == self.form.source

    @property
    def _limit(self) -> int:
        return MAX_ROWS if self._is_graded else MAX_EXAMPLE_ROWS

    @cached_property
    def _teams(self) -> list[TeamMarks]:
        if self._tournament is None:
            return []
        form, scheme = self.form, self._scheme
        entered = getattr(form, "cleaned_data", {})
        fields = {name: entered[name] for name in entered.keys() & RATE_FIELDS}
        if scheme.parts != form.grading.scheme.parts:
            fields |= Grading.fields_for(scheme.parts)
        fields |= {"maximum": scheme.maximum, "confidence": None}
        regrade = entered.get("regrade") or not self._is_graded
        grading, sources = (
            grading_services.edited(form.grading, fields, regrade=regrade),
            [self._tournament],
        )
        late = days_late(sources) if self._is_graded and grading.has_late_penalty else {}
        if self._is_graded and grading.tournament == self._tournament:
            sources = source_tournaments(grading)
        return [one for one in team_marks(grading, sources, late) if one.rank]

    def _examples(self) -> Iterator[PreviewRow]:
        """Yield rows for made-up teams. If only the rank matters, no win rate is shown."""
        scheme = Scheme(self._scheme.parts)
        by_place = all(one.measure in _BY_PLACE and not one.condition for one in scheme.parts)
        for team in example_teams(self.form.playing, self._places or USUAL_PLACES):
            parts = calculate(scheme, team, self.form.baseline_names)
            wins = f"wins {round(win_rate([team.stages[0].tally]).percent)}%"
            if by_place:
                wins, parts = "place", [one._replace(details="") for one in parts]
            yield PreviewRow(ordinal(team.rank), wins, *added_up(parts))


def _spread(rows: Sequence[T], limit: int) -> Sequence[T]:
    """Return at most `limit` evenly spaced rows, including the first and the last."""
    if len(rows) <= limit:
        return rows
    return [rows[step * (len(rows) - 1) // (limit - 1)] for step in range(limit)]
