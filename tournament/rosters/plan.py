"""What importing a list would change in a course. It writes nothing."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from tournament.accounts.names import same_name_key
from tournament.agents.models import Team
from tournament.courses.models import Course, CourseRole, Enrolment

from .grouping import teams_of
from .headings import Meaning
from .lines import IDENTIFIERS, Do, Line

FIELDS = {"first_name": "given name", "last_name": "family name", **IDENTIFIERS}


@dataclass(frozen=True)
class Step:
    """A line, and whom it means (None: somebody new).

    `changes` are fields of the enrolment; with `roster_team` among them the person is moved.
    """

    line: Line
    person: Enrolment | None
    team: str
    changes: dict[str, str]

    @property
    def words(self) -> str:
        """Empty if nothing changes."""
        if self.person is None:
            return "new assistant" if self.line.is_staff else "new"
        if self.person.has_left:
            return "comes back"
        if not self.person.on_roster:
            return f"has the account {self.person.user.username}"
        was = ((FIELDS.get(name, "team"), getattr(self.person, name)) for name in self.changes)
        return "; ".join(f"{word} was {old or 'not known'}" for word, old in was)


@dataclass(frozen=True)
class Plan:
    """`missing` are the students of earlier lists that this one lacks; `teams` are by key."""

    lines: Sequence[Line]
    steps: list[Step]
    missing: list[Enrolment]
    teams: dict[str, Team]

    @property
    def new(self) -> list[Step]:
        return [step for step in self.steps if step.person is None]

    @property
    def changed(self) -> list[Step]:
        return [step for step in self.steps if step.person and step.words]

    @property
    def new_teams(self) -> list[str]:
        names = {same_name_key(s.team): s.team for s in self.steps if "roster_team" in s.changes}
        return [name for key, name in names.items() if key not in self.teams]

    @property
    def digest(self) -> str:
        """Tells whether this is the plan that somebody has looked at."""
        steps = [(step.line.line, step.words, step.changes) for step in self.steps]
        told = repr((steps, [one.pk for one in self.missing], self.new_teams))
        return hashlib.sha256(told.encode()).hexdigest()

    @property
    def notes(self) -> dict[str, list[int]]:
        """What is odd, and in which lines."""
        found: dict[str, list[int]] = {}
        for step in self.steps:
            for note in step.line.notes:
                found.setdefault(note, []).append(step.line.line)
        return found


def plan_of(course: Course, lines: Sequence[Line], meanings: Sequence[Meaning]) -> Plan:
    """Two queries."""
    taken = [line for line in lines if line.do == Do.TAKE]
    people = list(course.enrolments.select_related("user").order_by("on_roster", "-has_left", "pk"))
    known, groups = _known(taken, people), teams_of(taken, meanings)
    steps = [_step(line, known.get(line.line), groups.get(line.line, "")) for line in taken]
    met = set(known.values())
    students = [one for one in people if one.on_roster and one.role == CourseRole.STUDENT]
    rows = list(course.teams.filter(is_baseline=False))
    teams = {team.former_key: team for team in rows} | {team.name_key: team for team in rows}
    for step in steps:
        if "roster_team" in step.changes and (team := teams.get(same_name_key(step.team))):
            step.line.notes.append(f"{team} is there already, and keeps its members and versions")
    return Plan(
        lines, steps, [one for one in students if not one.has_left and one not in met], teams
    )


def _known(lines: Iterable[Line], people: Sequence[Enrolment]) -> dict[int, Enrolment]:
    """By line, whom it means; nobody twice. Of two with the same identifier, the later one."""
    found: dict[int, Enrolment] = {}
    met: set[Enrolment] = set()
    indexes = [(name, {getattr(one, name): one for one in people}) for name in IDENTIFIERS]
    indexes.append(("email", {one.user.address: one for one in people}))
    for name, index in indexes:
        for line in lines:
            person = index.get(getattr(line, name) or None)
            if person and person not in met and line.line not in found:
                found[line.line] = person
                met.add(person)
    return found


def _step(line: Line, person: Enrolment | None, team: str) -> Step:
    """What a list does not say stays as it is."""
    was = person or Enrolment()
    said = dict(line.keys)
    if line.name and (line.first_name or line.name != f"{was.first_name} {was.last_name}"):
        said |= {"first_name": line.first_name, "last_name": line.last_name}
    changes = {name: value for name, value in said.items() if value != getattr(was, name)}
    if team and (was.has_left or same_name_key(team) != same_name_key(was.roster_team)):
        changes["roster_team"] = team
    if person and line.is_staff and person.role == CourseRole.STUDENT:
        line.notes.append("a list changes nobody's role: do that on the person's page")
    if not (line.email or (person and person.address)):
        line.notes.append("without an address no invitation can be sent")
    return Step(line, person, team, changes)
