"""Creation of a tournament's missing jobs, in short transactions that do not delay uploads."""

from __future__ import annotations

import hashlib
import logging

from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet

from pacman_engine.layout import Layout
from tournament.core.database.counts import count_of
from tournament.core.failures.causes import cause_of
from tournament.domain.tournaments.models import ANNULMENT_FIELDS, Entry, Job, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState, TournamentState
from tournament.pipeline.blockers import pause
from tournament.pipeline.job_specs import layouts_of, spec_of
from tournament.pipeline.planning import result_reuse
from tournament.pipeline.planning.pairing import Pairer, PairingStep, PlannedPairing

log = logging.getLogger(__name__)

BATCH_SIZE = 200


def tournaments_needing_jobs() -> QuerySet[Tournament]:
    """Return the running tournaments that have played all their jobs but have more to be paired."""
    open_jobs = Job.objects.filter(tournament=OuterRef("pk"), state__in=OPEN_JOB_STATES)
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    return running.filter(~Exists(open_jobs), unpaired__gt=0).order_by("pk")


def add_due_jobs() -> None:
    """Create the next jobs of every tournament that has run out of jobs.

    If pairing fails, the tournament is paused with an error message. An error of the site, such as
    a full disk, is raised instead.
    """
    for tournament in tournaments_needing_jobs():
        try:
            add_jobs(tournament)
        except Exception as error:
            if cause_of(error):
                raise
            log.exception("Could not create pairings for %s", tournament)
            pause(tournament.pk, f"The next pairings could not be created: {error}")


def add_jobs(tournament: Tournament) -> None:
    """Create the jobs that can be paired with the results so far.

    Safe to call at any time, even from several processes at once. If the tournament is changed
    concurrently, the remaining jobs are left for the master process to create.
    """
    events = tournament.events.count()
    pairer, layouts = Pairer(tournament), layouts_of(tournament)
    step, written = pairer.next_step(), len(pairer.jobs)
    teams = len(pairer.teams)
    planned = tournament.schedule.jobs(teams, len(pairer.entries) - teams)
    batches = _batches(step)
    earlier = result_reuse.finished_jobs(tournament) if tournament.incremental else {}
    for batch in batches:
        jobs = [_build_job(tournament, pairing, layouts) for pairing in batch]
        with transaction.atomic():
            row = Tournament.objects.select_for_update().get(pk=tournament.pk)
            if not row.is_live or _count_events_and_jobs(row) != (events, written):
                return
            reused = result_reuse.copy_outcomes(jobs, earlier)
            Job.objects.bulk_create(jobs, batch_size=BATCH_SIZE)
            result_reuse.copy_matches(reused)
            Entry.objects.bulk_update(step.changed, ["byes", "in_final_since"])
            Job.objects.bulk_update(step.changed_jobs, ANNULMENT_FIELDS)
            written += len(jobs)
            remaining = planned - written if step.remaining is None else step.remaining
            row.unpaired = 0 if step.is_last and batch is batches[-1] else max(1, remaining)
            row.save(update_fields=["unpaired"])
            if step.blocker:
                pause(row.pk, step.blocker)


def _count_events_and_jobs(tournament: Tournament) -> tuple[int, int]:
    events, jobs = count_of(tournament.events.all()), count_of(tournament.jobs.all())
    counts: tuple[int, int] = Tournament.objects.values_list(events, jobs).get(pk=tournament.pk)
    return counts


def _batches(step: PairingStep) -> list[list[PlannedPairing]]:
    if step.is_round or not step.pairings:
        return [step.pairings]
    return [step.pairings[at : at + BATCH_SIZE] for at in range(0, len(step.pairings), BATCH_SIZE)]


def _build_job(tournament: Tournament, pairing: PlannedPairing, layouts: list[Layout]) -> Job:
    """Build an unsaved job for a pairing.

    A job against a removed team is created as cancelled, so that it can be played if the team is
    reinstated.
    """
    if tournament.incremental and not tournament.is_knockout:  # whose order marks a tie-break
        pairing = result_reuse.in_fixed_order(pairing)
    first, second = pairing.first, pairing.second
    key = f"{tournament.slug}.{pairing.round}.{first.number}-{second.number}"
    if late := first.secret + second.secret:  # the plain key may have been used before
        key += f".{hashlib.sha256(late.encode()).hexdigest()[:6]}"
    spec = spec_of(tournament, key, first, second, layouts, pairing.round)
    if tournament.incremental:
        spec["job"] = key = result_reuse.key_with_digest(key, spec)
    return Job(
        tournament=tournament,
        key=key,
        spec=spec,
        state=JobState.WAITING if first.is_active and second.is_active else JobState.CANCELLED,
        **pairing._asdict(),
    )
