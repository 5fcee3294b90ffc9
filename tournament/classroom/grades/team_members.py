"""The students to whom a team's override belongs, whichever teams they join later."""

from __future__ import annotations

from django.db.models import QuerySet

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.tournaments.models import Participant

from .calculation import source_tournaments
from .models import Grading, Override


def recipients(grading: Grading, team: Team, override: Override | None) -> list[Enrolment]:
    """Return the students who have the team's `override`, or who would get a new one.

    A new override goes to the students who last played for the team in the grading's tournaments,
    or else to its members. A student who already has another team's override in the grading keeps
    that one.
    """
    played = _last_played_for(grading, team)
    students = Enrolment.objects.filter(course=grading.course_id).select_related("user")
    if override and not (grading.tournament_id and played):
        return list(students.filter(team_overrides__override=override).order_by("pk"))
    found = students.filter(role=CourseRole.STUDENT, user__in=played or team.members.all())
    return list(found.exclude(pk__in=_with_other_override(grading, team)).order_by("pk"))


def left_out(team: Team, chosen: list[Enrolment]) -> list[Enrolment]:
    members = Enrolment.objects.filter(
        course=team.course_id, role=CourseRole.STUDENT, user__in=team.members.all()
    )
    return [one for one in members.select_related("user").order_by("pk") if one not in chosen]


def _last_played_for(grading: Grading, team: Team) -> list[int]:
    """Return the IDs of the users whose latest graded run, even a hidden one, was with `team`."""
    runs = [grading.tournament] if grading.tournament else source_tournaments(grading)
    entered = Participant.objects.filter(entry__tournament__in=runs)
    theirs = entered.filter(user__in=entered.filter(entry__team=team).values("user"))
    latest = dict(theirs.order_by("entry__tournament__night").values_list("user", "entry__team"))
    return [user for user, own in latest.items() if own == team.pk]


def _with_other_override(grading: Grading, team: Team) -> QuerySet[Enrolment]:
    others = grading.override_members.exclude(override__team=team)
    return Enrolment.objects.filter(team_overrides__in=others)
