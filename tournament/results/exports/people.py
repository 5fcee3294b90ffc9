"""Export rows that list people and their teams, for grading and for contacting students."""

from __future__ import annotations

from typing import NamedTuple

from django.utils import timezone

from tournament.core.exact_numbers import to_plain
from tournament.domain.agents.enrolled_people import NOT_CLOSED
from tournament.domain.agents.models import Membership
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.courses.models import TEACHING, AnyCourse, CourseRole, Enrolment
from tournament.domain.tournaments.models import Participant, Tournament
from tournament.results.exports.rows import Columns, Rows, columns_of_part
from tournament.results.standings.selectors import StandingsLine, standings


class Member(NamedTuple):
    """A person with their place in a team. `version` is the number of that team's submission.

    `part` is their current `Membership`, their `Participant` in a tournament, or None.
    """

    person: Enrolment
    part: Membership | Participant | None = None
    version: int | None = None


class RankedMember(NamedTuple):
    line: StandingsLine
    member: Member


_MEMBER_COLUMNS: Columns[Member] = {
    "user": lambda one: "" if one.person.user.is_placeholder else one.person.user.username,
    "full_name": lambda one: one.person.full_name,
    "email": lambda one: one.person.address,
    "role": lambda one: (
        CourseRole.INSTRUCTOR.value if one.person.role in TEACHING else str(one.person.role)
    ),
    "team": lambda one: one.part.team.name if one.part else "",
    "lead": lambda one: one.part.is_lead if one.part else None,
    "joined": lambda one: timezone.localdate(one.part.joined_at).isoformat() if one.part else "",
    "version": lambda one: one.version,
    "login": lambda one: one.person.login,
    "number": lambda one: one.person.number,
}
_RANKED_COLUMNS: Columns[RankedMember] = {
    "rank": lambda one: one.line.rank,
    "points": lambda one: to_plain(one.line.points),
    **columns_of_part(_MEMBER_COLUMNS, lambda one: one.member),
}


def course_rows(course: AnyCourse) -> Rows[Member]:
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
        Member(rest.pop(one.user_id), one, versions.get(one.team_id))
        for one in members.order_by("team__name_key", "joined_at", "pk")
        if one.user_id in rest
    ]
    return Rows(_MEMBER_COLUMNS, [*in_teams, *map(Member, rest.values())])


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


def tournament_rows(tournament: Tournament) -> Rows[RankedMember]:
    """Return a row for each participant with the team's rank and points, best team first."""
    people, known = participants(tournament), enrolled(tournament)
    members = [
        RankedMember(line, Member(person, one, line.entry.agent.version))
        for line in standings(tournament)
        for one in people.get(line.entry.pk, [])
        for person in [known.get(one.user_id) or Enrolment(user=one.user)]
    ]
    return Rows(_RANKED_COLUMNS, members)
