"""The possible destinations of an imported submission, and their codes in forms."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment

from .course_state import CourseState

_CODE = re.compile(r"(?:team-([0-9]{1,18})|new)((?:-[0-9]{1,18})*)")


@dataclass(frozen=True)
class Destination:
    """The team that receives a submission, or a new team if `team` is None.

    `joining` are students without a team who become members. An import never moves anybody from one
    team to another.
    """

    team: Team | None = None
    joining: tuple[Enrolment, ...] = ()
    is_new_baseline: bool = False
    is_skipped: bool = False

    @property
    def code(self) -> str:
        if self.is_skipped or self.is_new_baseline:
            return "skip" if self.is_skipped else "baseline"
        start = f"team-{self.team.pk}" if self.team else "new"
        return "-".join([start, *(str(one.pk) for one in self.joining)])

    @property
    def label(self) -> str:
        if self.is_skipped or self.is_new_baseline:
            return "Skip this submission" if self.is_skipped else "Create a baseline"
        people = ", ".join(map(describe, self.joining))
        if self.team is None:
            return f"Create a team for {people}" if people else "Create a team without members"
        access = f", and add {people}, who will see the team's code" if people else ""
        return f"Submit for the team {self.team}{access}"

    def is_possible(self, state: CourseState) -> bool:
        size = len(self.joining) + (state.sizes[self.team.pk] if self.team else 0)
        are_free = all(one.pk in state.students and not state.team_of(one) for one in self.joining)
        has_space = size <= state.course.max_team_size and not (self.team and self.team.is_baseline)
        return not self.joining or (are_free and has_space)


SKIP = Destination(is_skipped=True)
NO_MEMBERS = Destination()
NEW_BASELINE = Destination(is_new_baseline=True)


def from_code(code: str, state: CourseState) -> Destination | None:
    """Return the destination with this code, or None if it is not possible in the course."""
    parts = _CODE.fullmatch(code)
    if parts is None:
        return {one.code: one for one in (SKIP, NEW_BASELINE)}.get(code)
    team = state.teams.get(int(parts[1])) if parts[1] else None
    people = [state.students.get(int(key)) for key in parts[2].split("-")[1:]]
    if (parts[1] and team is None) or None in people:
        return None
    destination = Destination(team, tuple(dict.fromkeys(filter(None, people))))
    return destination if destination.is_possible(state) else None


def for_people(people: Iterable[Enrolment], state: CourseState) -> list[Destination]:
    """Return the teams, existing or new, that could receive a submission by these people.

    There is exactly one if they are all in the same team, or if none of them is in a team.
    """
    teams = {one: state.team_of(one) for one in people}
    free = tuple(one for one, team in teams.items() if team is None)
    options = [
        Destination(team, joining)
        for team in filter(None, teams.values())
        for joining in (free, ())
    ]
    return list(dict.fromkeys([*options, *([Destination(None, free)] if free else [])]))


def describe(person: Enrolment) -> str:
    """Return a person's name with a detail that tells two people with the same name apart."""
    detail = person.address or person.login or person.number
    return f"{person} ({detail})" if detail and detail != str(person) else str(person)
