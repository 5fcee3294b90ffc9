"""Detection of tournaments that fail to start or progress although the master is running."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.conf import settings
from django.db.models import Max, Q
from django.urls import reverse

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.classroom.queues import QUEUEING_ACTIONS, queue_progress
from tournament.core.lab_workers import LAB_INTERFACE
from tournament.core.plurals import counted
from tournament.core.times import age, latest
from tournament.domain.agents.models import Check
from tournament.domain.tournaments.entrants import awaited_agents
from tournament.domain.tournaments.labels import effective_computed_by, uses_volunteers
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import OPEN_JOB_STATES, JobState
from tournament.domain.tournaments.time_estimates import longest_match
from tournament.web.volunteers.queries.availability import count_working_hosts

from .stall import ASK_TO_RESTART_MASTER, RESTART_MASTER, Stall, elapsed

PROGRESS_TIMEOUT = timedelta(minutes=10)
"""The longest time that the master process may go without any progress on work that is due."""
START_TIMEOUT = timedelta(minutes=5)
SLOW_FACTOR = 3
"""Work may take this many times its expected duration before it counts as stalled."""


def last_result_time(tournament: Tournament) -> datetime:
    """Return the time at which a running tournament last finished a job or was given new jobs."""
    queued = tournament.events.filter(action__in=QUEUEING_ACTIONS).values_list("at", flat=True)
    return latest(
        tournament.started_at or tournament.created_at,
        queued.first(),
        tournament.jobs.aggregate(last=Max("finished_at"))["last"],
    )


def progress_stall(tournament: Tournament, since: datetime) -> Stall | None:
    """Return a `Stall` if a running tournament has made no progress for too long, otherwise None.

    `since` is the time of the tournament's last result. Progress of the jobs that are ahead in the
    queue counts as progress of this tournament.
    """
    if age(since) <= PROGRESS_TIMEOUT:
        return None
    own = tournament.jobs.aggregate(
        longest=Max("seconds"), claimed=Max("started_at", filter=Q(state=JobState.RUNNING))
    )
    finished, moved = queue_progress(own["claimed"], since)
    timeout = _timeout(tournament, own["longest"] or 0.0)
    if age(moved) > timeout:
        return _describe_stall(tournament, moved)
    # Jobs that are restarted over and over report progress, but never finish.
    longest_job = MATCHES_PER_JOB * longest_match(tournament.length, tournament.limits)
    if age(finished) > timeout + SLOW_FACTOR * longest_job:
        return _describe_stall(tournament, finished)
    return None


def _timeout(tournament: Tournament, longest_job: float) -> timedelta:
    """Return the time that a tournament may go without progress before it counts as stalled.

    Some workers report no progress until a job ends. The timeout therefore grows with
    `longest_job`, the duration in seconds of the tournament's longest job so far. It also includes
    the time for which this server waits for remote hosts before playing a job itself.
    """
    timeout = max(PROGRESS_TIMEOUT, timedelta(seconds=SLOW_FACTOR * longest_job))
    is_remote = (
        settings.PYMW_INTERFACE == LAB_INTERFACE
        or effective_computed_by(tournament) != ComputedBy.SERVER
    )
    if is_remote and settings.PYMW_INTERFACE != "boinc":
        timeout += timedelta(seconds=settings.VOLUNTEER_PATIENCE)
    return timeout


def _describe_stall(tournament: Tournament, since: datetime) -> Stall:
    summary = f"No progress for {elapsed(since)}."
    if uses_volunteers() and effective_computed_by(tournament) != ComputedBy.SERVER:
        holding = count_working_hosts(tournament)
        cause = (
            f"Waiting for results from {counted(holding, 'host')}."
            if holding
            else "No host is working on this tournament."
        )
        return Stall(
            f"{summary} {cause}",
            f"{reverse('tournaments:settings', args=[tournament.slug])}#hosts",
            advice="Reissue the jobs under Volunteers > Queue, or play the remaining pairings"
            " on this server.",
            link="Change where matches may run",
            hint="An instructor can reissue the jobs under Volunteers > Queue, or move them to"
            " this server in the tournament's settings. Also look for errors in the output"
            " of manage.py master.",
        )
    failed = tournament.jobs.filter(state__in=OPEN_JOB_STATES).exclude(reason="")
    reason = failed.values_list("reason", flat=True).first()
    return Stall(
        f"{summary} Last error: {reason}" if reason else summary,
        reverse("tournaments:jobs", args=[tournament.slug]),
        advice=ASK_TO_RESTART_MASTER,
        link="View pairings",
        hint=RESTART_MASTER,
    )


def ready_since(tournament: Tournament) -> datetime | None:
    """Return the time since which the tournament could have started.

    Return None if nobody has requested the start, or if the tournament still waits for checks.
    """
    asked_at = tournament.start_asked_at
    if asked_at is None or awaited_agents(tournament):
        return None
    checks = Check.objects.filter(
        agent__team__course=tournament.course_id, created_at__lte=asked_at
    )
    return latest(asked_at, checks.aggregate(last=Max("finished_at"))["last"])


def start_stall(tournament: Tournament, since: datetime) -> Stall | None:
    """Return a `Stall` if a tournament that was due to start at `since` is overdue."""
    if age(since) <= START_TIMEOUT or tournament.waits_for:
        return None
    return Stall(
        f"The tournament should have started {elapsed(since)} ago.",
        tournament.get_absolute_url(),
        advice="Open the tournament and start it manually. If that fails, ask the site's operator"
        " to check the master process, which runs tournaments.",
        link="Open tournament",
        hint=RESTART_MASTER,
    )
