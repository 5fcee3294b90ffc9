"""Reading tournaments' summaries for a page, at a bounded cost and never with outdated results."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from django.db.models import Count, OuterRef, QuerySet, Subquery
from django.db.models.functions import Coalesce

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.core.database.transactions import snapshot
from tournament.domain.tournaments.models import AuditEvent, Job, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.statistics.counted_matches import load_counted
from tournament.results.statistics.highlights import Highlight, choose_highlights
from tournament.results.statistics.models import StoredSummary
from tournament.results.statistics.summary import VERSION, Summary, highlights_of, summarise

MAX_JOBS_ON_DEMAND = 400
"""The jobs that one page may add up itself, if the background worker has not done so yet."""


@dataclass
class Summaries:
    """The available summaries, by tournament ID.

    `pending` is the number of matches that they do not cover yet. The tournaments in `counting` may
    still get figures for their old matches.
    """

    by_tournament: dict[int, Summary] = field(default_factory=dict)
    pending: int = 0
    counting: set[int] = field(default_factory=set)


def uncorrected_rows() -> QuerySet[StoredSummary]:
    """Return the summaries in today's format whose tournaments have logged no event since."""
    events = AuditEvent.objects.filter(tournament=OuterRef("tournament")).order_by()
    logged = Subquery(events.values("tournament").annotate(n=Count("pk")).values("n"))
    return StoredSummary.objects.filter(version=VERSION, events=Coalesce(logged, 0))


def finished_job_counts(tournaments: Sequence[Tournament]) -> dict[int, int]:
    jobs = Job.objects.filter(visible_jobs_of(*tournaments), state=JobState.DONE).order_by()
    counts = dict(jobs.values_list("tournament").annotate(Count("pk")))
    return {one.pk: counts.get(one.pk, 0) for one in tournaments}


def valid_rows(
    tournaments: Sequence[Tournament], *, with_documents: bool = True
) -> dict[int, StoredSummary]:
    """Return the stored summaries that have the tournaments' visible results and corrections."""
    cutoffs = {one.pk: one.cutoff for one in tournaments}
    rows = uncorrected_rows().filter(tournament__in=cutoffs)
    return {
        row.tournament_id: row
        for row in (rows if with_documents else rows.defer("document"))
        if row.cutoff == cutoffs[row.tournament_id]
    }


def load_summaries(tournaments: Sequence[Tournament]) -> Summaries:
    """Return the summaries of the visible results, with a fixed number of queries.

    Of the tournaments without a current one, the earliest in the list are added up at once.
    """
    shown = [one for one in tournaments if not one.visibility.shows_nothing]
    with snapshot():
        rows = valid_rows(shown)
        found = Summaries({pk: row.document for pk, row in rows.items()})
        found.counting = {
            one.pk for one in shown if one.pk not in rows or rows[one.pk].resume_after is not None
        }
        unsure = [one for one in shown if one.pk not in rows or not one.has_ended]
        jobs, budget, chosen = finished_job_counts(unsure), MAX_JOBS_ON_DEMAND, []
        for one in unsure:
            missing = jobs[one.pk] - (rows[one.pk].jobs if one.pk in rows else 0)
            if missing and jobs[one.pk] <= budget:
                budget -= jobs[one.pk]
                chosen.append(one)
            else:
                found.pending += missing * MATCHES_PER_JOB
        for counted in load_counted(chosen) if chosen else ():
            found.by_tournament[counted.tournament.pk] = summarise(counted)
    return found


def load_highlights(tournament: Tournament) -> list[Highlight]:
    """Return an ended tournament's highlights. A large one has none while it is being recounted."""
    with snapshot():
        if row := valid_rows([tournament]).get(tournament.pk):
            return highlights_of(row.document)
        if finished_job_counts([tournament])[tournament.pk] > MAX_JOBS_ON_DEMAND:
            return []
        (counted,) = load_counted([tournament])
        return choose_highlights(counted.pairings, counted.favoured)
