"""Each team's rank and marks in the runs of a series, for the season table.

The results include hidden ones, so pass only the runs that the visitor may see. A run's results are
cached until its next audit event. Every change of its entries, results or lateness logs one.
"""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal
from functools import partial
from typing import NamedTuple

from django.db.models import Count

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.classroom.grades.explanations import Explanation
from tournament.classroom.grades.models import Grading
from tournament.core.cache import TimedCache
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import AuditEvent, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.agent_status import MAX_FORFEIT_SHARE
from tournament.results.standings.selectors import standings

from .team_marks import team_marks

_KEEP_SECONDS = 24 * 3600


class TeamResult(NamedTuple):
    """A team's result in one run. While the run is being played, only `state` is set."""

    state: str
    rank: int | None = None
    teams: int = 0
    marks: Decimal | None = None
    explanation: Explanation = Explanation()
    days_late: int = 0
    forfeits: int = 0
    matches: int = 0

    @property
    def has_crashed(self) -> bool:
        return self.forfeits > MAX_FORFEIT_SHARE * self.matches


Results = dict[int, TeamResult]
_known: TimedCache[tuple[object, ...], Results] = TimedCache(size=128, max_age=_KEEP_SECONDS)


def results_of(runs: Sequence[Tournament], grading: Grading | None = None) -> dict[int, Results]:
    """Return the results of started runs, by the run's ID and then by the team's."""
    events = AuditEvent.objects.filter(tournament__in=runs).exclude(action=Action.PRUNED)
    counts = dict(events.order_by().values_list("tournament").annotate(Count("pk")))
    found = {}
    for run in runs:
        marks = grading if grading and has_marks(grading, run) else None
        rules = repr((marks.digest_values, run.course.time_zone)) if marks else ""
        key = (run.pk, run.state, run.finished_at, counts.get(run.pk), rules)
        found[run.pk] = _known.get(key, partial(_results, run, marks), refresh_after=_KEEP_SECONDS)
    return found


def has_marks(grading: Grading, run: Tournament) -> bool:
    """Return True if `grading` grades `run` and needs no ratings. Pages never calculate those."""
    return grading.is_for(run) and not grading.terms_of(run.pk).needs_ratings


def _results(run: Tournament, grading: Grading | None) -> Results:
    if run.state != TournamentState.FINISHED:
        return {team: TeamResult(state) for team, state in run.entries.values_list("team", "state")}
    lines, late = standings(run.in_full()), days_late([run])
    graded = team_marks(grading, [run], late, lines) if grading else []
    marks = {one.entry.pk: one for one in graded if not one.entry.team.is_baseline}
    teams, found = sum(bool(line.rank) for line in lines), {}
    for line in lines:
        entry, own = line.entry, marks.get(line.entry.pk)
        found[entry.team_id] = TeamResult(
            entry.state,
            line.rank,
            teams,
            own.value if own and not own.is_absent else None,
            own.explanation if own else Explanation(),
            late.get(entry.pk, 0),
            line.faults,
            line.tally.jobs * MATCHES_PER_JOB,
        )
    return found
