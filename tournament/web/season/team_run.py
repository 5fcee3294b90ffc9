"""The contents of the page of one team in one run."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property
from itertools import groupby
from typing import Any, cast
from urllib.parse import urlencode

from django.core.paginator import Page, Paginator
from django.db.models import Case, Q, QuerySet, When
from django.http import QueryDict

from pacman_engine.match.text import ordinal
from tournament.classroom.grades.explanations import Explanation
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.replaced_marks import earned_by
from tournament.classroom.grades.results.run_results import TeamResult, has_marks, results_of
from tournament.classroom.marks.text import score
from tournament.classroom.series.season import Run
from tournament.core.database import folding
from tournament.core.plurals import counted
from tournament.domain.agents.active_version import active_versions
from tournament.domain.agents.models import Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.graded_runs import Season
from tournament.domain.tournaments.late_rate import in_columns
from tournament.domain.tournaments.models import (
    Entry,
    Extension,
    Job,
    PlannedExtension,
    ReplacedSubmission,
    Tournament,
)
from tournament.domain.tournaments.selectors import jobs_of
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.aggregates import COUNTS_FOR
from tournament.web.agents.team_results import PairingResult, pairing_results
from tournament.web.extensions.rows import ExtraTimeRow, granted_row, standing_rows
from tournament.web.tournaments.team_rows import TeamRow, team_rows

from .table import Visitor

PER_PAGE = 20
OTHERS = "others"


@dataclass(frozen=True)
class TeamRun:
    """One team's results in one run. Only staff may see a run that is unstarted or not public."""

    run: Run
    team: Team
    visitor: Visitor
    query: QueryDict

    @property
    def lead(self) -> str:
        run, result = self.run, self._result
        if run.is_cancelled:
            return "This run was cancelled."
        if run.started is None:
            zone = run.series.course.zone
            return f"Deadline: {format_moment(run.deadline, zone)}" if run.deadline else ""
        if result is None:
            return "The team did not play in this run."
        if result.state != EntryState.ACTIVE:
            return f"The team was {result.state}."
        knows_lateness = self.visitor.is_staff or self.visitor.team == self.team.pk
        replacement = self._replacement() if knows_lateness else ""
        parts = {
            "Being played": run.started.is_live,
            f"{ordinal(result.rank or 0)} of {counted(result.teams, 'team')}": result.rank,
            f"forfeited {result.forfeits} of {result.matches} matches": result.forfeits,
            replacement: replacement,
            f"{counted(result.days_late, 'day')} late": result.days_late and knows_lateness,
            "not graded": not (self.marks or Season.load(run.series.pk).counts(run.key)),
            "results are hidden from students": run.started.withholds,
        }
        return " · ".join(text for text, applies in parts.items() if applies)

    def _replacement(self) -> str:
        entry = self._entry
        earlier = entry.replaced.select_related("agent").last() if entry.one_sided else None
        return f"v{entry.agent.version} replaced v{earlier.agent.version}" if earlier else ""

    @cached_property
    def marks(self) -> list[tuple[Grading, str, Explanation]]:
        """The team's marks for this run in each grading that grades it, for staff."""
        started, found = self.run.started, []
        if started and self.visitor.is_staff:
            for one in self.run.series.gradings.all():
                own = results_of([started], one)[started.pk].get(self.team.pk)
                if has_marks(one, started) and own and own.marks is not None:
                    found.append((one, score(own.marks, one.most), own.explanation))
        return found

    @cached_property
    def search(self) -> str:
        return self.query.get("q", "").strip()[:100]

    @property
    def shows_others(self) -> bool:
        """True if the visitor asked for the team's pairings that do not count in its results."""
        return self.query.get("show") == OTHERS

    @cached_property
    def filters(self) -> list[dict[str, Any]]:
        others = self._jobs(others=True).count()
        return [
            {
                "url": "?#pairings",
                "word": "Counted",
                "count": None,
                "current": not self.shows_others,
            },
            {
                "url": f"?show={OTHERS}#pairings",
                "word": "Not counted",
                "count": others,
                "current": self.shows_others,
            },
        ] * bool(others)

    @cached_property
    def page(self) -> Page[Job] | None:
        """One page of the team's pairings, sorted by opponent, or None if it has not entered."""
        if self.run.started is None or self._result is None:
            return None
        jobs, rounds = self._jobs(others=self.shows_others), self.run.started.rounds
        if self.search:
            others = self.team.course.teams.exclude(pk=self.team.pk)
            named = folding.search(others, ["name"], self.search)
            jobs = jobs.filter(Q(first__team__in=named) | Q(second__team__in=named))
        opponent = Case(
            When(first__team=self.team, then="second__team__name_key"),
            default="first__team__name_key",
        )
        ordered = jobs.prefetch_related("first_replaced__agent", "second_replaced__agent")
        ordered = ordered.order_by(opponent, "round", "pk")
        return Paginator(ordered, PER_PAGE // rounds * rounds).get_page(self.query.get("page"))

    @property
    def page_query(self) -> str:
        return urlencode({"q": self.search, "show": OTHERS * self.shows_others})

    @property
    def opponents(self) -> list[tuple[Team, list[tuple[PairingResult, str]]]]:
        """Each opponent's pairings, with their notes."""
        groups = groupby(pairing_results(self.team, self.page or ()), lambda one: one.opponent)
        return [(team, [(one, self._note(one)) for one in own]) for team, own in groups]

    def _jobs(self, *, others: bool) -> QuerySet[Job]:
        run = cast(Tournament, self.run.started)
        first, second = Q(first=self._entry), Q(second=self._entry)
        own = (first & COUNTS_FOR["first"]) | (second & COUNTS_FOR["second"])
        return jobs_of(run.in_full()).filter(first | second, ~own if others else own)

    @cached_property
    def _entry(self) -> Entry:
        return Entry.objects.get(tournament=self.run.started, team=self.team)

    def _note(self, pairing: PairingResult) -> str:
        """Return the note shown beside a pairing, such as why it does not count.

        If it counts only for the opponent, only staff and the team are told the reason.
        """
        job, own = pairing.job, self._entry
        if pairing.note or pairing.counts:
            return pairing.note
        if removed := next((one for one in (job.first, job.second) if not one.is_active), None):
            return f"{removed.team} was {removed.state}."
        replaced = job.first_replaced if job.first_id == own.pk else job.second_replaced
        if not (self.visitor.is_staff or self.visitor.team == self.team.pk):
            return f"It is not part of the results of {self.team}."
        if replaced:
            return f"Played by v{replaced.agent.version}, which v{own.agent.version} has replaced."
        return f"It was added for {pairing.opponent}, and counts only for that team."

    @cached_property
    def line(self) -> TeamRow | None:
        """The team's entry and students in this run. None unless the visitor is an instructor."""
        if not (self.visitor.manages and self.run.started and self._result):
            return None
        (row,) = team_rows(self.run.started, [self.team])
        known = row.replaced if self._result.rank else ()
        return replace(row, earned={one.agent.version: self._earned(one) for one in known})

    def _earned(self, earlier: ReplacedSubmission) -> str:
        gradings = [grading for grading, _, _ in self.marks]
        rank, marks = earned_by(earlier, cast(Tournament, self.run.started), gradings)
        scores = {grading.name: score(value, grading.most) for grading, value in marks.items()}
        earned = f" and {in_columns(scores)}" if scores else ""
        return f"v{earlier.agent.version} earned {ordinal(rank or 0)} place{earned}."

    @property
    def granted(self) -> Extension | PlannedExtension | None:
        if self.run.tournament:
            return self.run.tournament.extensions.filter(team=self.team).first()
        return self.run.series.planned_extensions.filter(day=self.run.day, team=self.team).first()

    @property
    def extra_time(self) -> list[ExtraTimeRow]:
        """The extra time for this run, then the team's and members' extra time for all runs."""
        rows = standing_rows(self.team)
        if granted := self.granted:
            rows.insert(0, replace(granted_row(granted), is_for_this_tournament=True))
        return rows

    @cached_property
    def add_label(self) -> str:
        """The label of the button that enters the active submission, such as "Add team", or ""."""
        ready = self.team.agents.filter(state=AgentState.READY)
        own = active_versions(Team.objects.filter(pk=self.team.pk), ready)
        active = own.first() if self.run.started else None
        entry = self.line.entry if self.line else None
        if active is None or entry is None:
            return "Add team" if active else ""
        differs = entry.is_active and entry.agent.sha256 != active.sha256
        return f"Play with v{active.version} instead" if differs else ""

    @cached_property
    def _result(self) -> TeamResult | None:
        started = self.run.started
        return results_of([started])[started.pk].get(self.team.pk) if started else None
