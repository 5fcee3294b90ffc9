"""Who is in which team, as a table: for grades, and to know whom to write to."""

from __future__ import annotations

from typing import Any

from django.utils import timezone

from tournament.domain.agents.models import Membership
from tournament.domain.agents.people import COUNTED
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.courses.models import FIRST, TEACHING, AnyCourse, CourseRole, Enrolment
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.results.standings.selectors import standings

Row = dict[str, Any]


def everybody(course: AnyCourse = FIRST) -> list[Row]:
    """All people by team, with the version that plays; at the end those without a team."""
    versions = dict(ready_agents(course).values_list("team", "version"))
    people = Enrolment.objects.filter(COUNTED, course=course, has_left=False).select_related("user")
    rest = {one.user_id: one for one in people.order_by("user__username")}
    members = Membership.objects.filter(course=course).select_related("team")
    in_teams = [
        _person(rest.pop(one.user_id), one, versions.get(one.team_id))
        for one in members.order_by("team__name_key", "joined_at", "pk")
        if one.user_id in rest
    ]
    return in_teams + [_person(one, None, None) for one in rest.values()]


def participants(tournament: Tournament) -> dict[int, list[Participant]]:
    """By entry, who was in the team when the tournament began. One query."""
    found: dict[int, list[Participant]] = {}
    entered = Participant.objects.filter(entry__tournament=tournament)
    for one in entered.select_related("user", "entry__team"):
        found.setdefault(one.entry_id, []).append(one)
    return found


def enrolled(tournament: Tournament) -> dict[int, Enrolment]:
    """By user, what its course knows of people; nothing of the deleted. One query."""
    found = Enrolment.objects.filter(course=tournament.course_id).select_related("user")
    return {one.user_id: one for one in found}


def of_tournament(tournament: Tournament) -> list[Row]:
    """Its participants with what their team came to, the best first."""
    people, known = participants(tournament), enrolled(tournament)
    return [
        {
            "rank": line.rank,
            "points": line.tally.points,
            **_person(
                known.get(one.user_id) or Enrolment(user=one.user), one, line.entry.agent.version
            ),
        }
        for line in standings(tournament)
        for one in people.get(line.entry.pk, [])
    ]


def _person(person: Enrolment, part: Membership | Participant | None, version: int | None) -> Row:
    """Somebody, and their `part` in a team: today's, or the one in a tournament."""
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
