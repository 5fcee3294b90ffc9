"""The data about a course that an import is planned from."""

from __future__ import annotations

import re
from collections import Counter, defaultdict

from tournament.classroom.submission_downloads.contents import FoundTeam
from tournament.classroom.submission_downloads.formats import moodle
from tournament.classroom.tables.headings import normalise
from tournament.classroom.tables.team_cells import team_key
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.enrolled_people import NOT_CLOSED, merges
from tournament.domain.agents.models import Agent, ImportedSubmitter, Membership, Team
from tournament.domain.courses.models import Course, CourseRole, Enrolment


class CourseState:
    """A course's people, teams and submissions, and the outcomes of its earlier imports."""

    def __init__(self, course: Course) -> None:
        self.course = course
        self.people = list(course.enrolments.filter(NOT_CLOSED).select_related("user"))
        self.merges = list(merges(course))
        self.students = {
            one.pk: one
            for one in self.people
            if one.role == CourseRole.STUDENT and not one.has_left
        }
        self.teams = {team.pk: team for team in course.teams.all()}
        members = Membership.objects.filter(course=course).values_list("user", "team")
        self._team_ids: dict[int, int] = dict(members)
        self.sizes = Counter(self._team_ids.values())
        self.versions: dict[int, list[Agent]] = defaultdict(list)  # by team ID, newest first
        agents = Agent.objects.filter(team__course=course)
        for agent in agents.only(
            "team", "version", "sha256", "state", "uploaded_at", "is_imported"
        ):
            self.versions[agent.team_id].append(agent)
        self._earlier = {one.key: one for one in ImportedSubmitter.objects.filter(course=course)}
        self._by_name: dict[tuple[int, str], list[Team]] = defaultdict(list)
        self._by_moodle_name: dict[str, list[Team]] = defaultdict(list)
        for team in self.teams.values():
            self._by_moodle_name[_moodle_key(team.name)].append(team)
            keys = {*enumerate(_name_keys(team.name)), *enumerate(_name_keys(team.former_key))}
            for key in keys:
                self._by_name[key].append(team)

    def team_of(self, person: Enrolment) -> Team | None:
        return self.teams.get(self._team_ids.get(person.user_id, 0))

    def earlier(self, found: FoundTeam) -> ImportedSubmitter | None:
        former = self._earlier.get(ImportedSubmitter.digest(found.former_key))
        is_same = former and former.name == name_digest(found)
        return self._earlier.get(key_digest(found)) or (former if is_same else None)

    def teams_named(self, found: FoundTeam) -> list[Team]:
        """Return the teams whose current or former name is closest to the submission's name."""
        keys = enumerate(_name_keys(found.name))
        candidates = [self._by_name.get(key, []) for key in keys if key[1]]
        if found.key.startswith("moodle:"):
            # "Team 1/2" and "Team 12" are the same in a download, so an exact match proves nothing.
            is_group = found.people and moodle.has_group_key(found.key)
            name = found.people[0].name if is_group else found.name
            candidates.insert(0, self._by_moodle_name.get(_moodle_key(name), []))
        for named in candidates:
            if teams := [one for one in named if one.is_baseline == found.baseline]:
                return teams
        return []


def key_digest(found: FoundTeam) -> str:
    return ImportedSubmitter.digest(found.key)


def _moodle_key(name: str) -> str:
    return same_name_key(moodle.cleaned_name(name))


def name_digest(found: FoundTeam) -> str:
    """Return a digest of the submitters' names, to detect a submitter ID that changed owner."""
    names = sorted(normalise(person.name) for person in found.people)
    return ImportedSubmitter.digest(names)


def _name_keys(name: str) -> tuple[str, ...]:
    """Return keys for comparing team names, from the strictest to the loosest."""
    # The separator between two numbers is kept, so that "1.1" and "11" stay different.
    squashed = ".".join(map(normalise, re.split(r"(?<=\d)[\W_]+(?=\d)", name)))
    return same_name_key(name), team_key(name), squashed
