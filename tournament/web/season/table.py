"""One page of the season table, with only what the visitor may see.

Students get the ranks of public runs, their own team's lateness and extra time, and the marks of
their own released grades. Nothing else in their table may depend on a result.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple
from urllib.parse import urlencode

from django.core.paginator import Page, Paginator
from django.db.models import Q, QuerySet
from django.http import QueryDict
from django.urls import reverse

from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.results.run_results import results_of
from tournament.classroom.series.models import Series
from tournament.classroom.series.season import Run
from tournament.core.database import folding
from tournament.domain.agents.models import COMPETES, Team
from tournament.domain.agents.selectors import in_natural_order, teams_matching
from tournament.domain.tournaments.deadlines import active_extensions
from tournament.domain.tournaments.models import PERSONAL, Entry, Tournament

from .cells import NONE, Cell, Column
from .totals import Total, Totals

TEAMS_PER_PAGE, RUNS_PER_PAGE = 40, 14  # these keep the page under 150 kB
FEW_TEAMS = 12  # these need no search
RUNS_AHEAD = 4
"""The number of future runs that a long season shows at first."""


class Visitor(NamedTuple):
    is_staff: bool
    manages: bool
    team: int | None


class Row(NamedTuple):
    """Each cell comes with its URL, which is "" if it leads nowhere."""

    team: Team
    cells: list[tuple[Cell, str]]
    total: Total
    total_url: str
    is_own: bool


class OwnMarks(NamedTuple):
    label: str
    marks: list[str]
    grade: str
    is_provisional: bool


@dataclass(frozen=True)
class SeasonTable:
    """`grading` gives the marks that replace the ranks. `own_grades` are a student's."""

    series: Series
    runs: list[Run]
    visitor: Visitor
    query: QueryDict
    totals: Totals
    grading: Grading | None
    own_grades: list[Grade]

    @cached_property
    def search(self) -> str:
        return self.query.get("q", "").strip()[:100]

    @property
    def is_by_name(self) -> bool:
        """Staff look for a team, and students for the leaders."""
        return self.query.get("sort", "name" if self.visitor.is_staff else "best") == "name"

    @cached_property
    def page(self) -> Page[Team]:
        teams = in_natural_order(self._teams())
        if not self.is_by_name:
            teams.sort(key=lambda team: self.totals.by_team.get(team.pk, Total()).order)
        return Paginator(teams, TEAMS_PER_PAGE).get_page(self.query.get("page"))

    @cached_property
    def columns(self) -> list[Column]:
        shown = self.runs[self._first : self._first + RUNS_PER_PAGE]
        results, extended = results_of(self._visible(shown), self.grading), self._extended()
        upcoming = next((run for run in self.runs if run.is_upcoming), None)
        return [
            Column(
                run,
                results.get(run.started.pk) if run.started else None,
                extended[run.day],
                is_next=run is upcoming,
                url=self._column_url(run),
            )
            for run in shown
        ]

    @cached_property
    def rows(self) -> list[Row]:
        """The visitor's own team is on every page, and comes first if it belongs to another."""
        own, teams = self.visitor.team, list(self.page)
        if own and not self.search and all(team.pk != own for team in teams):
            teams[:0] = [team for team in self.page.paginator.object_list if team.pk == own]
        prefixes = [f"{one.run.day}/" if self._has_pages(one) else "" for one in self.columns]
        return [self._row(team, prefixes) for team in teams]

    @property
    def own_marks(self) -> list[OwnMarks]:
        runs = [column.run.started for column in self.columns]
        return [
            OwnMarks(
                grade.grading.name if len(self.own_grades) > 1 else "Your marks",
                [_own_mark(grade, run.pk) if run else "" for run in runs],
                "Excused" if grade.is_excused else str(grade.value),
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
        """The parameters that a search keeps."""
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
        """The index of the first run that is shown."""
        if since := self.query.get("from"):
            first = sum(run.day.isoformat() < since for run in self.runs)
        else:
            first = sum(not run.is_upcoming for run in self.runs) + RUNS_AHEAD - RUNS_PER_PAGE
        return max(0, min(first, len(self.runs) - RUNS_PER_PAGE))

    def _visible(self, runs: list[Run]) -> list[Tournament]:
        started = (run.started for run in runs if run.started)
        return [one for one in started if self.visitor.is_staff or not one.withholds]

    def _window_url(self, first: int) -> str:
        return self.url_with(**{"from": self.runs[max(first, 0)].day.isoformat()})

    def _teams(self) -> QuerySet[Team]:
        """Only staff can search by a member's name, or learn which teams were selected to play."""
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

    def _extended(self) -> defaultdict[object, set[int]]:
        """Return the teams with extra time that has not ended, by the run's date."""
        own = Q() if self.visitor.is_staff else Q(team=self.visitor.team or 0)
        given = active_extensions().filter(own, PERSONAL, tournament__series=self.series)
        planned = self.series.planned_extensions.filter(own).values_list("day", "team")
        cancelled = {run.day for run in self.runs if run.is_cancelled}
        found: defaultdict[object, set[int]] = defaultdict(set)
        for day, team in (*given.values_list("tournament__night", "team"), *planned):
            if day not in cancelled:
                found[day].add(team)
        return found

    def _column_url(self, run: Run) -> str:
        one = run.tournament
        if run.is_movable and self.visitor.manages:
            return reverse("series:run", args=[self.series.pk, run.day.isoformat()])
        return one.get_absolute_url() if one and (one.started_at or self.visitor.manages) else ""

    def _has_pages(self, column: Column) -> bool:
        return column.results is not None or (self.visitor.manages and column.run.is_upcoming)

    def _row(self, team: Team, prefixes: list[str]) -> Row:
        is_own, path = team.pk == self.visitor.team, f"{team.pk}/"
        shows_lateness = is_own or self.visitor.is_staff
        cells = [
            (column.cell(team.pk, shows_lateness=shows_lateness), prefix and prefix + path)
            for column, prefix in zip(self.columns, prefixes, strict=True)
        ]
        total_url = self.totals.url + path if self.totals.url else ""
        return Row(team, cells, self.totals.by_team.get(team.pk, Total()), total_url, is_own)


def _own_mark(grade: Grade, run: int) -> str:
    """Grades that were released before version 0.15 have no marks by run."""
    if grade.run_marks is None or run not in (grade.runs or ()):
        return ""
    mark: str = grade.run_marks.get(str(run), NONE)
    return mark
