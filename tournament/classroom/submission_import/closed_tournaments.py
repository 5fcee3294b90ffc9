"""Tournaments past their deadline, which an instructor can still enter a submission into."""

from __future__ import annotations

from django.utils import timezone

from tournament.domain.courses.models import Course
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import UPCOMING_STATES

NO_TOURNAMENT = "none"


def closed_tournaments(course: Course) -> dict[str, Tournament]:
    """Return the unstarted tournaments that accept no more submissions, keyed by form value."""
    now = timezone.now()
    upcoming = course.tournaments.filter(state__in=UPCOMING_STATES).order_by("pk")
    return {str(one.pk): one for one in upcoming if (deadlines.cutoff(one) or now) < now}


def deadline_choices(course: Course, closed: dict[str, Tournament]) -> dict[str, str]:
    """Return a form's choices of which past deadline, if any, submissions count as meeting."""
    choices = {}
    for key, tournament in closed.items():
        deadline = deadlines.format_moment(
            deadlines.cutoff(tournament) or timezone.now(), course.zone
        )
        choices[key] = f"Count as on time for {tournament} ({deadline}) and all later deadlines"
    return choices | {NO_TOURNAMENT: "Do not count as on time"}
