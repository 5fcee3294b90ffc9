"""One page of the season table, with only what the visitor may see.

Students get the ranks of public runs, their own team's lateness and extra time, and the marks of
their own released grades. Nothing else in their table may depend on a result.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from functools import cached_property
from itertools import pairwise
from math import inf
from typing import NamedTuple
from urllib.parse import urlencode

from django.core.paginator import Page, Paginator
from django.db.models import Case, Q, QuerySet, Value, When
from django.http import QueryDict

from tournament.classroom.grades.basis import Basis
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.results.run_results import results_of
from tournament.classroom.grades.terms import Terms
from tournament.classroom.series.models import Series
from tournament.classroom.series.season import Run
from tournament.core.database import folding
from tournament.domain.agents.models import COMPETES, Team
from tournament.domain.agents.selectors import in_natural_order, teams_matching
from tournament.domain.tournaments.deadlines import active_extensions
from tournament.domain.tournaments.graded_runs import Season
from tournament.domain.tournaments.models import PERSONAL, Entry, Tournament

from .cells import NONE, Cell, Column, marks_text
from .totals import COUNTED_RULE, GradeTotals, Line, RankTotals

TEAMS_PER_PAGE, RUNS_PER_PAGE = 30, 14  # these keep the page under 150 kB
FEW_TEAMS = 12  # these need no search
RUNS_AHEAD = 4
"""The number of future runs that a long season shows at first."""


class Visitor(NamedTuple):
    is_staff: bool
    manages: bool
    team: int | None


class Row(NamedTuple):
    """A table row for a team, or for one student, who is listed below their team.

    Each item of `cells` is (cell, URL or "", CSS class).
    """

    team: Team
    cells: list[tuple[Cell, str, str]]
    line: Line
    is_own: bool

    @property
    def cell_values(self) -> list[tuple[object, ...]]:
        """The cells as flat tuples, because a template is slow to look up attributes."""
        return [(cell.text, cell.label, cell.notes, url, css) for cell, url, css in self.cells]


class OwnMarks(NamedTuple):
    label: str
    marks: list[tuple[str, str]]
    grade: str
    is_provisional: bool


@dataclass(frozen=True)
class SeasonTable:
    """A table with a row per team and a column per run. Cells show ranks, or marks of `grading`.

    `own_grades` has the visitor's grades if the visitor is a student.
    """

    series: Series
    runs: list[Run]
    season: Season
    visitor: Visitor
    query: QueryDict
    totals: GradeTotals | RankTotals
    grading: Grading | None
    own_grades: list[Grade]

    @cached_property
    def search(self) -> str:
        return self.query.get("q", "").strip()[:100]

    @property
    def is_by_name(self) -> bool:
        """True if teams are sorted by name, the default for staff, rather than best first."""
        return self.query.get("sort", "name" if self.visitor.is_staff else "best") == "name"

    @cached_property
    def page(self) -> Page[Team]:
        teams = in_natural_order(self._teams())
        if not self.is_by_name:
            teams.sort(key=lambda team: self.totals.order.get(team.pk, inf))
        return Paginator(teams, TEAMS_PER_PAGE).get_page(self.query.get("page"))

    @cached_property
    def columns(self) -> list[Column]:
        shown = self.runs[self._first : self._first + RUNS_PER_PAGE]
        results, extended = results_of(self._visible(shown), self.grading), self._extended()
        upcoming = next((run for run in self.runs if run.is_upcoming), None)
        marks = (one.marks for own in results.values() for one in own.values() if one.marks)
        has_decimals = self.totals.has_decimals or any(one % 1 for one in marks)
        notes = self._grading_notes(shown)
        return [
            Column(
                run,
                results.get(run.started.pk) if run.started else None,
                extended[run.day],
                is_next=run is upcoming,
                has_menu=self.visitor.manages and bool(run.is_movable or run.tournament),
                grading_note=notes.get(run.day, ""),
                has_decimals=has_decimals,
            )
            for run in shown
        ]

    @cached_property
    def rows(self) -> list[Row]:
        """This page's rows, preceded by the visitor's own team if that is on another page."""
        own, teams = self.visitor.team, list(self.page)
        if own and not self.search and all(team.pk != own for team in teams):
            teams[:0] = [team for team in self.page.paginator.object_list if team.pk == own]
        prefixes = [f"{one.run.day}/" if self._has_pages(one) else "" for one in self.columns]
        lines = self.totals.lines({team.pk for team in teams})
        return [
            self._row(team, line, prefixes)
            for team in teams
            for line in lines.get(team.pk, [Line()])
        ]

    @property
    def rule(self) -> str:
        return " ".join(filter(None, [self.totals.rule, COUNTED_RULE * bool(self.own_grades)]))

    @property
    def own_marks(self) -> list[OwnMarks]:
        return [
            OwnMarks(
                grade.grading.name if len(self.own_grades) > 1 else "Your marks",
                _own_marks(grade, self._run_keys),
                "Excused" if grade.is_excused else _own_text(grade, grade.value),
                grade.is_provisional,
            )
            for grade in self.own_grades
            if self.has_own_row or not self.search
        ]

    @property
    def has_search(self) -> bool:
        return bool(self.search) or self.page.paginator.count > FEW_TEAMS

    @property
    def has_own_row(self) -> bool:
        return any(row.is_own for row in self.rows)

    @property
    def earlier_url(self) -> str:
        return self._window_url(self._first - RUNS_PER_PAGE) if self._first else ""

    @property
    def later_url(self) -> str:
        later = self._first + RUNS_PER_PAGE
        return self._window_url(later) if later < len(self.runs) else ""

    @property
    def window_text(self) -> str:
        """A phrase such as "Runs 15-28 of 62", or "" if all runs are shown."""
        first, total = self._first, len(self.runs)
        last = first + len(self.columns)
        return f"Runs {first + 1}{NONE}{last} of {total}" if total > RUNS_PER_PAGE else ""

    @property
    def sort_urls(self) -> dict[str, str]:
        return {order: self.url_with(sort=order, page="") for order in ("name", "best")}

    @property
    def kept(self) -> list[tuple[str, str]]:
        """The query parameters that the search form preserves, as (name, value) pairs."""
        names = ("column", "sort", "from")
        return [(name, value) for name in names if (value := self.query.get(name))]

    @property
    def page_query(self) -> str:
        return self.url_with(page="").removeprefix("?")

    def url_with(self, **changes: str) -> str:
        current = {**dict(self.kept), "q": self.search, "page": self.query.get("page", "")}
        return "?" + urlencode({key: one for key, one in (current | changes).items() if one})

    @cached_property
    def _first(self) -> int:
        if since := self.query.get("from"):
            first = sum(run.day.isoformat() < since for run in self.runs)
        else:
            first = sum(not run.is_upcoming for run in self.runs) + RUNS_AHEAD - RUNS_PER_PAGE
        return max(0, min(first, len(self.runs) - RUNS_PER_PAGE))

    def _visible(self, runs: list[Run]) -> list[Tournament]:
        started = (run.started for run in runs if run.started)
        return [one for one in started if self.visitor.is_staff or not one.withholds]

    def _grading_notes(self, shown: list[Run]) -> dict[date, str]:
        notes = {run.day: "Not graded" for run in shown if not self.season.counts(run.key)}
        if not (grading := self.grading):
            return notes
        notes = {run.day: "Other column" for run in shown if not grading.covers(run.day)} | notes
        if grading.earlier_terms:
            graded = [run for run in self.runs if grading.covers(run.day) and not run.is_cancelled]
            terms = [(run.day, _meaning(grading.terms_of(run.key.tournament))) for run in graded]
            notes |= {day: "New marks" for (_, old), (day, new) in pairwise(terms) if old != new}
        return notes

    def _window_url(self, first: int) -> str:
        return self.url_with(**{"from": self.runs[max(first, 0)].day.isoformat()})

    def _teams(self) -> QuerySet[Team]:
        """Return the teams to list.

        Only staff can search by a member's name, or see which other teams were selected to play.
        """
        series = self.series
        entries = Entry.objects.filter(tournament__in=self._visible(self.runs))
        selected = [pk for pk in series.teams if self.visitor.is_staff or pk == self.visitor.team]
        planned = Q(pk__in=selected) if series.teams else COMPETES
        teams = series.course.teams.filter(planned | Q(pk__in=entries.values("team")))
        teams = teams.filter(is_baseline=False).distinct()
        if not self.search:
            return teams
        if self.visitor.is_staff:
            return teams.filter(
                pk__in=[one.pk for one in teams_matching(self.search, series.course)]
            )
        return teams.filter(pk__in=folding.search(teams, ["name"], self.search))

    def _extended(self) -> defaultdict[object, dict[int, str]]:
        """Map run dates and team IDs to a note, such as "extra time", on a pending late entry."""
        own = Q() if self.visitor.is_staff else Q(team=self.visitor.team or 0)
        given = active_extensions().filter(own, tournament__series=self.series)
        planned = self.series.planned_extensions.filter(own).values_list("day", "team")
        waiting = Case(When(PERSONAL, then=Value("extra time")), default=Value("late, waiting"))
        given = given.filter(PERSONAL | Q(window_until__isnull=False))
        notes = [*given.values_list("tournament__night", "team", waiting)]
        cancelled = {run.day for run in self.runs if run.is_cancelled}
        found: defaultdict[object, dict[int, str]] = defaultdict(dict)
        for day, team, note in (*notes, *((*one, "extra time") for one in planned)):
            if day not in cancelled:
                found[day][team] = note
        return found

    @cached_property
    def _run_keys(self) -> list[int]:
        return [one.run.started.pk if one.run.started else 0 for one in self.columns]

    def _has_pages(self, column: Column) -> bool:
        return column.results is not None or (self.visitor.manages and column.run.is_upcoming)

    def _row(self, team: Team, line: Line, prefixes: list[str]) -> Row:
        is_own, path, cells = team.pk == self.visitor.team, f"{team.pk}/", []
        for column, prefix, run in zip(self.columns, prefixes, self._run_keys, strict=True):
            if line.person is None:
                cell = column.cell(team.pk, shows_lateness=is_own or self.visitor.is_staff)
            elif run in line.marks:
                cell = Cell(column.marks_text(line.marks[run]))
            else:
                cell = Cell(NONE if run in line.counted else "")
            url = "" if line.person else prefix and prefix + path
            cells.append((cell, url, _css_class(run, line.counted, line.marks)))
        if self.columns and (grade := line.total.grade) is not None:
            line = line._replace(total=line.total._replace(text=self.columns[0].marks_text(grade)))
        return Row(team, cells, line, is_own and line.person is None)


def _meaning(terms: Terms) -> tuple[object, ...]:
    """Return a key for comparing terms. It omits `Scheme.is_exact`, which only upgrades set."""
    return terms.scheme.parts, terms.scheme.most, terms.scheme.confidence, terms.late


def _css_class(run: int, counted: Collection[int], played: Collection[int]) -> str:
    return "counts-in" if run in counted else "is-dropped" if run in played else ""


def _own_text(grade: Grade, marks: Decimal) -> str:
    values = (grade.value, *map(Decimal, (grade.run_marks or {}).values()))
    return marks_text(marks, has_decimals=any(one % 1 for one in values))


def _own_marks(grade: Grade, runs: list[int]) -> list[tuple[str, str]]:
    """Return (marks, CSS class) per run. Marks are "" if an older version did not store them."""
    basis = Basis.loads(grade.basis) if grade.basis else Basis({}, 1)
    played = basis.played(grade.most)
    counted, known = basis.counted(played), {}
    if (marks := grade.run_marks) is not None:
        for run in set(runs).intersection(grade.runs or ()):
            known[run] = _own_text(grade, Decimal(marks[str(run)])) if str(run) in marks else NONE
    return [(known.get(run, ""), _css_class(run, counted, played)) for run in runs]
