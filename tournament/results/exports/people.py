"""Export rows that list people and their teams, for grading and for contacting students."""

from __future__ import annotations

from typing import Any

from django.utils import timezone

from tournament.core.exact_numbers import to_plain
from tournament.domain.agents.enrolled_people import NOT_CLOSED
from tournament.domain.agents.models import Membership
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.courses.models import TEACHING, AnyCourse, CourseRole, Enrolment
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.results.standings.selectors import standings

Row = dict[str, Any]


def course_rows(course: AnyCourse) -> list[Row]:
    """Return a row for each person in a course, ordered by team, with the team's active submission.

    People without a team come last.
    """
    versions = dict(ready_agents(course).values_list("team", "version"))
    people = Enrolment.objects.filter(NOT_CLOSED, course=course, has_left=False).select_related(
        "user"
    )
    rest = {one.user_id: one for one in people.order_by("user__username")}
    members = Membership.objects.filter(course=course).select_related("team")
    in_teams = [
        _person_row(rest.pop(one.user_id), one, versions.get(one.team_id))
        for one in members.order_by("team__name_key", "joined_at", "pk")
        if one.user_id in rest
    ]
    return in_teams + [_person_row(one, None, None) for one in rest.values()]


def participants(tournament: Tournament) -> dict[int, list[Participant]]:
    """Return each team's members at the tournament's start, keyed by tournament entry ID."""
    found: dict[int, list[Participant]] = {}
    entered = Participant.objects.filter(entry__tournament=tournament)
    for one in entered.select_related("user", "entry__team"):
        found.setdefault(one.entry_id, []).append(one)
    return found


def enrolled(tournament: Tournament) -> dict[int, Enrolment]:
    """Return the enrolments in the tournament's course, keyed by user ID.

    Deleted users have no enrolment.
    """
    found = Enrolment.objects.filter(course=tournament.course_id).select_related("user")
    return {one.user_id: one for one in found}


def tournament_rows(tournament: Tournament) -> list[Row]:
    """Return a row for each participant with the team's rank and points, best team first."""
    people, known = participants(tournament), enrolled(tournament)
    return [
        {
            "rank": line.rank,
            "points": to_plain(line.points),
            **_person_row(
                known.get(one.user_id) or Enrolment(user=one.user), one, line.entry.agent.version
            ),
        }
        for line in standings(tournament)
        for one in people.get(line.entry.pk, [])
    ]


def _person_row(
    person: Enrolment, part: Membership | Participant | None, version: int | None
) -> Row:
    """Return one person's export row. `version` is the number of their team's submission.

    `part` is their current `Membership`, their `Participant` in a tournament, or None.
    """
    return {
        "user": "" if person.user.is_placeholder else person.user.username,
        "full_name": person.full_name,
        "email": person.address,
        "role": CourseRole.INSTRUCTOR.value if person.role in TEACHING else str(person.role),
        "team": part.team.name if part else "",
        "lead": part.is_lead if part else None,
        "joined": timezone.localdate(part.joined_at).isoformat() if part else "",
        "version": version,
        "login": person.login,
        "number": person.number,
    }
