"""The terms of a job's BOINC workunit: which hosts may compute it, and its resource limits."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any

from django.conf import settings
from django.db.models import Avg, Exists, OuterRef
from django.utils import timezone

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.runtime.pinned import image_for
from pacman_engine.runtime.versions import METERED_BACKEND
from pymw_bridge.boinc.states import Reach
from pymw_bridge.boinc.tasks.submission import Terms
from pymw_bridge.task import Task
from tournament.domain.agents.models import Membership, MergedAccount
from tournament.domain.tournaments.deadline_rule import end_of
from tournament.domain.tournaments.labels import still_private, uses_external_project
from tournament.domain.tournaments.models import ComputedBy, Job, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.time_estimates import DEFAULT_SECONDS_PER_MOVE
from tournament.volunteers.project import APPS

MEMORY_BOUND = 1.0e9  # bytes for two sandboxed guests, the image's code and the volunteer app
DISK_BOUND = 1.0e9
MAX_OUTPUT_BYTES = 16_000_000
MIN_ESTIMATE_SECONDS, MAX_ESTIMATE_SECONDS = 5.0, 3600.0
DEADLINE_FACTOR = 20.0  # hosts may pause or work for other projects


def terms_of(tasks: Sequence[Task]) -> list[Terms | None]:
    """Return each task's BOINC workunit `Terms`, or None if only this server may compute it."""
    jobs = _jobs([task.call.args[0]["job"] for task in tasks])
    members, duplicates = _members(jobs.values()), _duplicates(jobs.values())
    excluded = {key: _conflicted_users(job, members, duplicates) for key, job in jobs.items()}
    seconds = _mean_job_seconds({job.tournament for job in jobs.values()})
    now = timezone.now()
    return [
        _terms(task.call.args[0], jobs.get(task.call.args[0]["job"]), excluded, seconds, now)
        for task in tasks
    ]


def reach_of(tournament: Tournament, now: datetime) -> Reach | None:
    """Return which hosts may compute the tournament's jobs at `now`, or None if only the server."""
    if tournament.backend != METERED_BACKEND or tournament.computed_by == ComputedBy.SERVER:
        return None
    if (tournament.computed_by == ComputedBy.PROJECT) is not uses_external_project():
        # choosing the site's volunteers is not consent to an external project, or vice versa
        return None
    if tournament.computed_by == ComputedBy.DEADLINE:
        closes = tournament.submissions_close_at
        return Reach.VOLUNTEERS if closes is not None and end_of(closes) < now else Reach.TRUSTED
    return Reach.TRUSTED if tournament.computed_by == ComputedBy.TRUSTED else Reach.VOLUNTEERS


def _terms(
    spec: dict[str, Any],
    job: Job | None,
    excluded: dict[str, set[int]],
    seconds: dict[int, float],
    now: datetime,
) -> Terms | None:
    reach = reach_of(job.tournament, now) if job is not None else None
    if job is None or reach is None:
        return None
    if job.tournament.computed_by == ComputedBy.DEADLINE and vars(job)["too_early"]:
        reach = Reach.TRUSTED
    estimate = seconds.get(job.tournament_id) or _default_estimate(spec)
    estimate = min(MAX_ESTIMATE_SECONDS, max(MIN_ESTIMATE_SECONDS, estimate))
    return Terms(
        reach=reach,
        excluded=tuple(sorted(excluded[job.key])),
        delay_bound=max(settings.VOLUNTEER_DEADLINE, DEADLINE_FACTOR * estimate),
        seconds_estimate=estimate,
        memory_bound=MEMORY_BOUND,
        disk_bound=DISK_BOUND,
        max_output=MAX_OUTPUT_BYTES,
        label=job.key,
        batch=job.tournament.slug,
        private=True,
        image=image_for(spec["backend"], spec["engine_version"], spec["runtime"]),
        wasmtime=spec["runtime"]["wasmtime"],
        app_name=APPS[spec["engine_version"]],
    )


def _conflicted_users(
    job: Job, members: dict[int, set[int]], duplicates: dict[tuple[int, int], set[int]]
) -> set[int]:
    """Return the IDs of the users whose hosts must not compute the job.

    These are the members of both teams, the uploaders of both submissions, and the accounts that
    were merged into theirs.
    """
    entries = (job.first, job.second)
    uploaders = (agent.uploaded_by_id for agent in (job.first_agent, job.second_agent))
    authors = {uploader for uploader in uploaders if uploader is not None}
    users = authors.union(*(members.get(entry.team_id, set()) for entry in entries))
    return users.union(*(duplicates.get((job.tournament.course_id, user), ()) for user in users))


def _jobs(keys: Sequence[str]) -> dict[str, Job]:
    early = Tournament.objects.filter(still_private(), pk=OuterRef("tournament"))
    jobs = Job.objects.filter(key__in=keys).defer("spec").annotate(too_early=Exists(early))
    return {
        job.key: job
        for job in jobs.select_related(
            "tournament",
            "first__agent",
            "second__agent",
            "first_replaced__agent",
            "second_replaced__agent",
        )
    }


def _members(jobs: Collection[Job]) -> dict[int, set[int]]:
    teams = {team for job in jobs for team in (job.first.team_id, job.second.team_id)}
    members: dict[int, set[int]] = {}
    rows = Membership.objects.filter(team__in=teams).values_list("team", "user")
    for team, user in rows:
        members.setdefault(team, set()).add(user)
    return members


def _duplicates(jobs: Collection[Job]) -> dict[tuple[int, int], set[int]]:
    """Map (course ID, user ID) to the IDs of the accounts that were merged into that user's."""
    courses = {job.tournament.course_id for job in jobs}
    merges = MergedAccount.objects.filter(person__course__in=courses).exclude(user=None)
    duplicates: dict[tuple[int, int], set[int]] = {}
    for course, kept, user in merges.values_list("person__course", "person__user", "user"):
        duplicates.setdefault((course, kept), set()).add(user)
    return duplicates


def _mean_job_seconds(tournaments: Collection[Tournament]) -> dict[int, float]:
    """Return the mean duration of the jobs so far, in core-seconds, by tournament ID."""
    done = Job.objects.filter(tournament__in=tournaments, state=JobState.DONE)
    means = done.order_by().values("tournament").annotate(mean=Avg("seconds"))
    return {row["tournament"]: row["mean"] for row in means if row["mean"]}


def _default_estimate(spec: dict[str, Any]) -> float:
    return float(MATCHES_PER_JOB * spec["length"] * DEFAULT_SECONDS_PER_MOVE)
