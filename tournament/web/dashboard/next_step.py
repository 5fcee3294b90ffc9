"""The dashboard's yellow button while nothing needs the instructor's attention."""

from __future__ import annotations

from django.http import HttpRequest
from django.urls import reverse

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import TodoItem
from tournament.web.common.agenda import Agenda
from tournament.web.common.current_course import course_of
from tournament.web.common.learning_platform import platform_of

from .filters import ALL, ALONE
from .progress import CourseProgress


def idle_step(
    request: HttpRequest, agenda: Agenda, progress: CourseProgress, alone: int
) -> TodoItem | None:
    """Return the agenda's suggestion, unless the course first needs students, teams or code.

    A copied term has tournaments before any of these. `alone` counts the students without a team.
    """
    course = course_of(request)
    if not (progress.teams or progress.last or course.archived_at):
        if not alone and (platform := platform_of(request)):
            return TodoItem("", reverse("rosters:sync"), link=f"Sync with {platform}")
        if not alone:
            return TodoItem("", reverse("rosters:import"), link="Import a roster")
        if not course.students_choose_teams:
            url = reverse("agents:instructor", query={"show": ALONE})
            return TodoItem("", url, link="Assign teams")
    step = agenda.idle_step
    draft = step and next(
        (one for one in agenda.unsettled if one.get_absolute_url() == step.url), None
    )
    return None if draft and not _is_ready(draft, progress) else step


def _is_ready(draft: Tournament, progress: CourseProgress) -> bool:
    """Without a deadline to say so, a start is due only once most teams have code."""
    teams = progress.teams_in(ALL)
    with_code = sum(team.agent is not None for team in teams)
    if draft.submissions_close_at:
        return with_code > 0
    return with_code > 0 and 2 * with_code >= len(teams) and progress.upcoming is None
