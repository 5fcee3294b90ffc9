"""Writing the jobs that a tournament lacks, in transactions so short that no upload waits."""

from __future__ import annotations

import hashlib
import logging

from django.db import OperationalError, transaction
from django.db.models import Exists, OuterRef, QuerySet

from pacman_engine.layout import Layout
from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState, TournamentState
from tournament.pipeline.blockers import pause
from tournament.pipeline.job_specs import layouts_of, spec_of
from tournament.pipeline.planning.pairing import Meeting, Pairer, Step

log = logging.getLogger(__name__)

AT_ONCE = 200


def out_of_jobs() -> QuerySet[Tournament]:
    """The running tournaments that have played all that was paired, and are not over."""
    open_jobs = Job.objects.filter(tournament=OuterRef("pk"), state__in=OPEN_JOB_STATES)
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    return running.filter(~Exists(open_jobs), unpaired__gt=0).order_by("pk")


def add_due_jobs() -> None:
    """Pairs them. One that cannot be paired is paused, and says why."""
    for tournament in out_of_jobs():
        try:
            add_jobs(tournament)
        except OperationalError:
            log.warning("Could not create pairings for %s; retrying", tournament, exc_info=True)
        except Exception as error:
            log.exception("Could not create pairings for %s", tournament)
            pause(tournament.pk, f"The next pairings could not be created: {error}")


def add_jobs(tournament: Tournament) -> None:
    """Writes what can be paired now. Safe at any time, and in several processes at once.

    If somebody changes the tournament meanwhile, the rest is left to the master.
    """
    events = tournament.events.count()
    pairer, layouts = Pairer(tournament), layouts_of(tournament)
    step, written = pairer.next_step(), len(pairer.jobs)
    teams = len(pairer.teams)
    planned = tournament.schedule.jobs(teams, len(pairer.entries) - teams)
    parts = _parts(step)
    for part in parts:
        jobs = [_job(tournament, meeting, layouts) for meeting in part]
        with transaction.atomic():
            row = Tournament.objects.select_for_update().get(pk=tournament.pk)
            if not row.is_live or (row.events.count(), row.jobs.count()) != (events, written):
                return
            Job.objects.bulk_create(jobs, batch_size=AT_ONCE)
            Entry.objects.bulk_update(step.changed, ["byes", "in_final_since"])
            written += len(jobs)
            row.unpaired = 0 if step.is_last and part is parts[-1] else max(1, planned - written)
            row.save(update_fields=["unpaired"])


def _parts(step: Step) -> list[list[Meeting]]:
    if step.is_round or not step.meetings:
        return [step.meetings]
    return [step.meetings[at : at + AT_ONCE] for at in range(0, len(step.meetings), AT_ONCE)]


def _job(tournament: Tournament, meeting: Meeting, layouts: list[Layout]) -> Job:
    """Against a team that is out it is dropped at once, to be played if that comes back."""
    first, second = meeting.first, meeting.second
    key = f"{tournament.slug}.{meeting.round}.{first.number}-{second.number}"
    if late := first.secret + second.secret:  # an earlier version may have had this name
        key += f".{hashlib.sha256(late.encode()).hexdigest()[:6]}"
    return Job(
        tournament=tournament,
        key=key,
        spec=spec_of(tournament, key, first, second, layouts),
        state=JobState.WAITING if first.is_active and second.is_active else JobState.CANCELLED,
        **meeting._asdict(),
    )
