"""The background work that keeps the stored summaries current and counts old matches.

Nothing reports a change to this module. The master process compares each summary with its
tournament instead, which also finds the tournaments of an earlier release.
"""

from __future__ import annotations

from datetime import timedelta

from django.db import transaction
from django.db.models import Exists, OuterRef, Q
from django.utils import timezone

from tournament.core.background import work, work_queue
from tournament.core.database.transactions import snapshot
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.states import LIVE_STATES, JobState
from tournament.domain.tournaments.visibility import withholding
from tournament.results.replays.gif_rendering import get_or_queue_gif, render_now
from tournament.results.replays.models import Gif
from tournament.results.statistics.counted_matches import load_counted
from tournament.results.statistics.match_figures import count_all, count_next_batch
from tournament.results.statistics.models import Recount, StoredSummary
from tournament.results.statistics.stored_summaries import (
    finished_job_counts,
    uncorrected_rows,
    valid_rows,
)
from tournament.results.statistics.summary import VERSION, Summary, highlights_of, summarise

KIND = "statistics"
MAX_UNFINISHED = 2
"""The tasks that may wait or run at once, so that an upgrade does not occupy every worker."""
LIVE_INTERVAL = timedelta(minutes=1)
"""The time for which a live tournament's summary may lack the newest results."""


def due() -> list[Tournament]:
    """Return the tournaments to recount next: corrections first, then the newest tournaments."""
    tasks = dict(
        Recount.objects.exclude(state=work.WorkState.DONE).values_list("tournament", "state")
    )
    free = MAX_UNFINISHED - sum(state != work.WorkState.FAILED for state in tasks.values())
    if free <= 0:
        return []
    complete = Q(tournament=OuterRef("pk"), cutoff=None, version=VERSION, resume_after=None)
    finished = Job.objects.filter(tournament=OuterRef("pk"), state=JobState.DONE)
    played = Tournament.objects.filter(Exists(finished), course__deleted_at=None)
    candidates: list[Tournament] = list(
        played.exclude(pk__in=tasks)
        .alias(was_counted=Exists(StoredSummary.objects.filter(complete)))
        .filter(
            ~Exists(uncorrected_rows().filter(complete)) | Q(state__in=LIVE_STATES) | withholding()
        )
        .order_by("-was_counted", "-started_at")
    )
    if not candidates:
        return []
    outdated = _outdated([one.in_full() for one in candidates])
    outdated |= _outdated([one for one in candidates if one.visibility.status == "frozen"])
    return [one for one in candidates if one.pk in outdated][:free]


def _outdated(tournaments: list[Tournament]) -> set[int]:
    rows = valid_rows(tournaments, with_documents=False)
    jobs = finished_job_counts([one for one in tournaments if not one.has_ended])
    recent = timezone.now() - LIVE_INTERVAL
    current = {
        pk
        for pk, row in rows.items()
        if row.resume_after is None
        and (jobs.get(pk, row.jobs) == row.jobs or row.created_at > recent)
    }
    return {one.pk for one in tournaments} - current


def enqueue(tournament: Tournament) -> None:
    row = Recount.objects.create(tournament=tournament)
    transaction.on_commit(lambda: work_queue.wake(KIND, row.pk))


def run(task: Recount) -> None:
    """Count a batch of old matches and store the summaries, as the handler for `statistics` work.

    Between the first batch and the last, valid summaries only record the progress.
    """
    stored = StoredSummary.objects.filter(tournament=task.tournament_id)
    tried = stored.filter(cutoff=None).values_list("resume_after", flat=True).first()
    matches = Match.objects.filter(job__tournament=task.tournament_id)
    resume_after = count_next_batch(matches, tried or 0)
    is_midway = resume_after and valid_rows([task.tournament.in_full()], with_documents=False)
    rows = [] if is_midway else _summaries(task.tournament_id, resume_after)
    with transaction.atomic():
        tournament = Tournament.objects.select_for_update().filter(pk=task.tournament_id).first()
        work.finish(task)
        if tournament is None:
            return
        tournament.recounts.filter(state=work.WorkState.DONE).exclude(pk=task.pk).delete()
        if is_midway:
            stored.update(resume_after=resume_after)
        else:
            _replace_summaries(tournament, rows)
        if resume_after is None and rows and tournament.has_ended and tournament.night is None:
            for gif in _queue_highlight_gifs(rows[0].document):
                render_now(gif=gif)
    for following in due():
        enqueue(following)


def _summaries(pk: int, resume_after: int | None) -> list[StoredSummary]:
    """Return unsaved summaries: that of all results, and the public one while they are frozen."""
    with snapshot():
        found = list(Tournament.objects.filter(pk=pk))
        views = [one.in_full() for one in found]
        views += [one for one in found if one.visibility.status == "frozen"]
        return [
            StoredSummary(
                tournament=view,
                cutoff=view.cutoff,
                version=VERSION,
                events=view.events.count(),
                jobs=finished_job_counts([view])[pk],
                resume_after=resume_after,
                document=summarise(*load_counted([view])),
            )
            for view in views
        ]


def prepare_report(tournament: Tournament) -> list[Gif]:
    """Count old matches at once, for a command without workers. Return the highlights' GIFs."""
    count_all(Match.objects.filter(job__tournament=tournament))
    rows = _summaries(tournament.pk, None)
    with transaction.atomic():
        _replace_summaries(Tournament.objects.select_for_update().get(pk=tournament.pk), rows)
        return _queue_highlight_gifs(rows[0].document)


def _replace_summaries(locked: Tournament, rows: list[StoredSummary]) -> None:
    locked.summaries.all().delete()
    StoredSummary.objects.bulk_create(rows)


def _queue_highlight_gifs(summary: Summary) -> list[Gif]:
    matches = Match.objects.filter(pk__in=[one.match for one in highlights_of(summary)])
    return [get_or_queue_gif(match=match) for match in matches.exclude(replay_sha256="")]
