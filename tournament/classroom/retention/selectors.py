"""Queries for the runs, jobs, practice requests and trials whose replays have expired.

`cutoff` is the start of the retention period: the current time minus `RETENTION_DAYS`.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery

from tournament.classroom.disputes.models import Contest
from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.practice.models import Practice, PracticeState
from tournament.core.background.work import WorkState
from tournament.domain.agents.active_version import by_priority
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.late_code import late_code_can_enter
from tournament.domain.tournaments.models import AuditEvent, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import SETTLED
from tournament.pipeline.submissions.trials import newer_submissions


def prunable_jobs() -> QuerySet[Job]:
    """Return the played jobs that still have their files, and that nobody has questioned.

    A job keeps its files if it was disputed, ruled on, annulled or re-run. The three matches of a
    job share their log files, so they are kept together.
    """
    disputes = Contest.objects.filter(job=OuterRef("pk"))
    rulings = Match.objects.filter(job=OuterRef("pk")).exclude(ruling="", reason="")
    unpruned = Job.objects.filter(pruned_after_days=None, annulled="", former__isnull=True)
    # Exactly the done jobs have an outcome. A condition on `state` would make SQLite choose an
    # index that also contains the pruned jobs.
    return unpruned.exclude(outcome="").filter(~Exists(disputes), ~Exists(rulings))


def expired_runs(cutoff: datetime, among: QuerySet[Tournament]) -> list[int]:
    """Return the primary keys of the runs in `among` that have jobs to prune, oldest first."""
    run = OuterRef("pk")
    newer = Tournament.objects.filter(
        SETTLED, series=OuterRef("series"), night__gt=OuterRef("night")
    )
    published = AuditEvent.objects.filter(
        tournament=run, action=Action.VISIBILITY_CHANGED, at__gte=cutoff
    )
    found = among.filter(
        SETTLED,
        Exists(prunable_jobs().filter(tournament=run)),
        Exists(newer),  # Team pages and the front page show the latest public run.
        ~Exists(published),
        ~Exists(Job.objects.filter(tournament=run, state=JobState.UNDECIDED)),
        ~late_code_can_enter(),
        series__isnull=False,
        finished_at__lt=cutoff,
        # Only incremental tournaments are sources for `result_reuse`. Because they never expire, a
        # new tournament cannot copy a result whose files are being pruned.
        incremental=False,
    )
    courses = dict(found.order_by("pk").values_list("pk", "course"))
    graded = _needed_for_grades(cutoff, set(courses.values()))
    return [pk for pk in courses if pk not in graded]


def _needed_for_grades(cutoff: datetime, courses: Collection[int]) -> set[int]:
    """Return the primary keys of the runs that students may still need to check their grades."""
    gradings = Grading.objects.filter(course__in=courses).select_related("tournament", "course")
    return {
        run.pk
        for grading in gradings
        for run in source_tournaments(grading)
        if run.pk == grading.tournament_id or not _was_graded_before(cutoff, grading, run)
    }


def _was_graded_before(cutoff: datetime, grading: Grading, run: Tournament) -> bool:
    archived_at, published_at = grading.course.archived_at, grading.published_at
    if archived_at and archived_at < cutoff:
        return True
    if published_at is None or run.finished_at is None or grading.has_unpublished_changes:
        return False
    return run.finished_at <= published_at < cutoff


def expired_practices(cutoff: datetime) -> QuerySet[Practice]:
    """Return the ended practice requests whose last match was played before `cutoff`."""
    return Practice.objects.filter(
        Q(progressed_at__lt=cutoff) | Q(progressed_at=None, created_at__lt=cutoff),
        pruned_after_days=None,
        matches__number=1,
    ).exclude(state=PracticeState.WAITING)


def expired_trials(cutoff: datetime) -> QuerySet[Trial]:
    """Return the ended trials of submissions that a newer one replaced before `cutoff`.

    A submission that its team has made active again keeps its files.
    """
    newer = newer_submissions(OuterRef("agent__team"), OuterRef("agent__version"))
    ready = Agent.objects.filter(team=OuterRef("agent__team"), state=AgentState.READY)
    return Trial.objects.filter(
        Exists(newer.filter(uploaded_at__lt=cutoff)),
        state=WorkState.DONE,
        finished_at__lt=cutoff,
        pruned_after_days=None,
    ).exclude(agent=Subquery(by_priority(ready).values("pk")[:1]))
