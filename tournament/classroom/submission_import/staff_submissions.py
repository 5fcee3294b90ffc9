"""Storing submissions that an instructor provides on behalf of teams, and queuing their checks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Max
from django.template.defaultfilters import pluralize
from django.utils import timezone

from tournament.core.database.locks import lock_rows
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import audit, deadlines
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.late_window import open_windows
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.submissions import window_use
from tournament.pipeline.submissions.checks import queue
from tournament.pipeline.submissions.uploads import display_filename

_BATCH = 200


@dataclass(frozen=True)
class StaffSubmission:
    """Code in the file store that becomes a team's next submission.

    With `on_time_for`, the submission is dated at that tournament's deadline. Otherwise it is dated
    at `submitted_at`, but never in the future.
    """

    team: Team
    sha256: str
    report: dict[str, object]
    on_time_for: Tournament | None = None
    submitted_at: datetime | None = None

    def date(self, now: datetime) -> datetime:
        deadline = self.on_time_for and deadlines.cutoff(self.on_time_for)
        return deadline or min(self.submitted_at or now, now)


def lock_teams(course: Course, teams: Sequence[Team]) -> None:
    """Lock the teams, and the tournaments so that none starts halfway through an import."""
    lock_rows(course.tournaments.all())
    lock_rows(Team.objects.filter(pk__in=[team.pk for team in teams]))


def add_submissions(
    submissions: Sequence[StaffSubmission], *, by: User, filename: str, is_imported: bool
) -> list[Agent]:
    """Add one submission to each team, regardless of the teams' upload quotas.

    In a late window or extra time, the code enters the same tournaments as a member's upload would.
    The caller must hold the lock on the course and must have called `lock_teams`.
    """
    now, keys = timezone.now(), [one.team.pk for one in submissions]
    existing = Agent.objects.filter(team__in=keys).order_by().values_list("team")
    last: dict[int, int] = dict(existing.annotate(Max("version")))
    agents = (
        Agent(
            team=one.team,
            version=last.get(one.team.pk, 0) + 1,
            sha256=one.sha256,
            filename=display_filename(filename),
            size=store.path(one.sha256).stat().st_size,
            uploaded_at=one.date(now),
            consent_at=now,
            added_by=by,
            is_imported=is_imported,
        )
        for one in submissions
    )
    Agent.objects.bulk_create(agents, _BATCH)
    # MySQL does not return the primary keys of rows that were inserted together.
    added = Agent.objects.filter(team__in=keys, added_by=by, consent_at=now, check_row=None)
    made = {agent.team_id: agent for agent in added}
    checks = (Check(agent=made[one.team.pk], report=one.report) for one in submissions)
    Check.objects.bulk_create(checks, _BATCH)
    for check in Check.objects.filter(agent__in=made.values()).only("pk"):
        queue(check)
    empty = Team.objects.filter(pk__in=keys, is_baseline=False, memberships=None)
    Team.objects.filter(pk__in=list(empty.values_list("pk", flat=True))).update(
        plays_without_members=True
    )
    _record_backdating(submissions, by)
    if submissions:
        for run in open_windows().filter(course=submissions[0].team.course_id).order_by("pk"):
            window_use.update_teams(run, keys)
    return [made[key] for key in keys]


def _record_backdating(submissions: Sequence[StaffSubmission], by: User) -> None:
    for tournament in filter(None, {one.on_time_for for one in submissions}):
        number = sum(one.on_time_for == tournament for one in submissions)
        sentence = (
            f"{counted(number, 'submission')} added by the staff after the deadline"
            f" count{pluralize(number, 's,')} as on time."
        )
        audit.record(tournament=tournament, action=Action.BACKDATE, sentence=sentence, actor=by)
