"""Planning of the changes that a roster import would make to a course. Nothing is saved here."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.identifiers import IDENTIFIERS, without_leading_zeros
from tournament.classroom.tables.import_questions import Question, Questions, examples
from tournament.classroom.tables.person_index import PersonIndex, people_of
from tournament.classroom.teams.personal_names import People, is_named_after
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.enrolled_people import merges
from tournament.domain.agents.models import Agent, Membership, Team
from tournament.domain.courses.models import Course, CourseRole, Enrolment

from .matching import CourseState, TeamMatcher, match_people, match_typed, skip_ambiguous
from .merged_accounts import match_merged, without_old_details
from .row_parser import Line, LineAction
from .team_grouping import team_names

FIELD_LABELS = {"first_name": "given name", "last_name": "family name", **IDENTIFIERS}
FIELD_LABELS["lti_id"] = "user ID in the learning platform"


@dataclass(frozen=True)
class Sync:
    """Extra input for an import from a learning platform. Users are given by their LTI IDs."""

    is_complete: bool  # if not, anyone who is not listed may be in the missing part
    in_sections: Collection[str]  # includes the sections that are not listed
    accounts: Mapping[str, int]  # the ID of the account that each user's launch opens
    hides_staff: bool  # the list calls some staff students


@dataclass(frozen=True)
class Step:
    """The planned change for one person in an imported roster.

    `person` is the matching enrolment, or None for a new person. `changes` maps enrolment fields to
    their new values. If it includes `roster_team`, the person is moved to that team.
    """

    line: Line
    person: Enrolment | None
    team: str
    changes: dict[str, str]
    can_be_promoted: bool = False  # a student whom a tick would make a teaching assistant
    is_promoted: bool = False

    @property
    def makes_assistant(self) -> bool:
        return self.person is None and self.line.is_staff

    @property
    def overwrites(self) -> list[tuple[str, str, str]]:
        """A (label, old value, new value) tuple for each stored value that the import replaces."""
        return [
            (FIELD_LABELS.get(name, "team"), old, new)
            for name, new in self.changes.items()
            if (old := getattr(self.person, name, "")) and old != new
        ]

    @property
    def description(self) -> str:
        """A description of the change for the preview, or "" if nothing changes."""
        if self.person is None:
            return "new teaching assistant" if self.line.is_staff else "new"
        if self.person.has_left:
            return "rejoins the course"
        if not self.person.on_roster:
            return f"linked to the account {self.person.user.username}"
        was = {name: getattr(self.person, name) for name in self.changes}
        return "; ".join(
            "matched"
            if name == "lti_id" and not old
            else f"{FIELD_LABELS.get(name, 'team')} was {old or 'blank'}"
            for name, old in was.items()
        )


@dataclass(frozen=True)
class Plan:
    """All the changes that importing a roster would make to a course.

    - `steps` has the planned change for each person to be imported.
    - `missing` has the students from earlier imports who are not in this roster.
    - `teams` has the existing teams by normalised name.
    - `staff` has the new people whom the roster lists as staff. Such a person is also in `steps`
      only if the instructor has confirmed the role.
    - `unmatched` has the students whom a sync cannot match to any user of the platform.
    """

    lines: Sequence[Line]
    steps: list[Step]
    missing: list[Enrolment]
    teams: dict[str, Team]
    staff: list[Step]
    questions: list[Question]
    abandoned: list[Team]  # teams with submissions that would lose all their members
    unmatched: Sequence[Enrolment] = ()
    personal: Sequence[str] = ()  # the new teams that are named after people
    shows_personal: bool = False  # staff have chosen not to give those neutral names

    @property
    def new(self) -> list[Step]:
        return [step for step in self.steps if step.person is None]

    @property
    def changed(self) -> list[Step]:
        return [step for step in self.steps if step.person and step.description]

    @property
    def new_teams(self) -> list[str]:
        names = {same_name_key(s.team): s.team for s in self.steps if "roster_team" in s.changes}
        return [name for key, name in names.items() if key not in self.teams]

    @property
    def digest(self) -> str:
        """The SHA-256 hex digest of the plan, used to check that it still matches the preview."""
        # Ticking a box for an assistant is a confirmation, so it needs no second preview.
        previewed = [*(step for step in self.steps if not step.makes_assistant), *self.staff]
        steps = [(step.line.id, step.description, step.changes) for step in previewed]
        summary = repr(
            (steps, [one.pk for one in self.missing], self.new_teams, self.shows_personal)
        )
        return hashlib.sha256(summary.encode()).hexdigest()

    @property
    def notes(self) -> dict[str, list[int]]:
        """A mapping from each warning to the line numbers that it applies to."""
        found: dict[str, list[int]] = {}
        for step in self.steps:
            for note in step.line.notes:
                lines = found.setdefault(note, [])
                lines += [step.line.line] if step.line.line not in lines[-1:] else []
        return found


def plan_import(
    course: Course,
    lines: Sequence[Line],
    meanings: Sequence[Meaning],
    questions: Questions,
    assistants: Collection[str] = (),
    sync: Sync | None = None,
) -> Plan:
    """Plan the import of roster lines into a course.

    `assistants` has the IDs of the lines that the instructor has confirmed as staff.
    """
    index = PersonIndex(course.enrolments.select_related("user"), list(merges(course)))
    state = _state_of(course, index.people)
    known = match_people(
        [line for line in lines if line.action == LineAction.IMPORT], index, questions
    )
    duplicates = match_merged(lines, known, index)
    known |= {line: merge.person for line, merge in duplicates.items()}
    ambiguous = skip_ambiguous((line for line in lines if line not in known), index)
    known |= match_typed(lines, known, index, questions)
    taken = [line for line in lines if line.action == LineAction.IMPORT]
    matcher = TeamMatcher(state, known, questions)
    names = team_names(taken, meanings, questions, matcher.previous, course.max_team_size)
    teams = matcher.match(taken, names)
    steps = [_step(line, known.get(line), teams.get(line, "")) for line in taken]
    steps = [
        replace(step, changes=without_old_details(step.changes, duplicates[step.line]))
        if step.line in duplicates
        else step
        for step in steps
    ]
    steps = [_with_role(step, assistants, sync) for step in steps]
    for step in steps:
        if "roster_team" in step.changes and (team := state.teams.get(same_name_key(step.team))):
            step.line.notes.append(f"{team} already exists and keeps its members and submissions")
    ids = {line.lti_id for line in lines} - {""}
    listed = {*known.values(), *ambiguous, *(one for one in state.people if one.lti_id in ids)}
    students = (one for one in state.people if one.role == CourseRole.STUDENT)
    absent = [one for one in students if not one.has_left and one not in listed]
    _note_duplicates(known, index, listed)
    personal = _named_after_people(state, steps)
    return Plan(
        personal=personal,
        shows_personal=bool(personal) and _shows_names(personal, questions),
        lines=lines,
        steps=[step for step in steps if not step.makes_assistant or step.line.id in assistants],
        missing=[one for one in absent if _has_dropped_out(one, sync)],
        teams=state.teams,
        staff=[step for step in steps if step.makes_assistant],
        questions=questions.asked,
        abandoned=_abandoned(state, steps),
        unmatched=[one for one in absent if sync and not one.lti_id],
    )


def _named_after_people(state: CourseState, steps: Sequence[Step]) -> list[str]:
    members: dict[str, list[Enrolment]] = defaultdict(list)
    names = {}
    for step in steps:
        key = same_name_key(step.team)
        if "roster_team" in step.changes and key not in state.teams:
            names[key] = step.team
            members[key] += filter(None, [Enrolment(**step.changes), step.person])
    people = People([*state.people, *chain(*members.values())] if names else [])
    return [
        name
        for key, name in names.items()
        if people.are_in(name) or is_named_after(name, members[key])
    ]


def _shows_names(found: Sequence[str], questions: Questions) -> bool:
    answer = questions.ask(
        "team-names",
        "the teams that are named after people",
        f"Some teams are named after people: {examples(found)}.",
        {
            "neutral": "Give them neutral names, such as Team K7P2. Staff see both names",
            "keep": "Show these names to everyone who sees the results",
        },
        "neutral",
    )
    return answer == "keep"


def _has_dropped_out(absent: Enrolment, sync: Sync | None) -> bool:
    """Return True if a student who is missing from the roster has left the course.

    In a sync with a platform, a student whom no section has ever listed may be in a section that is
    not connected yet.
    """
    if sync is None:
        return absent.on_roster
    return sync.is_complete and bool(absent.lti_id) and absent.lti_id not in sync.in_sections


def _with_role(step: Step, assistants: Collection[str], sync: Sync | None) -> Step:
    """Return `step`, offering to make the student an assistant if the platform suggests it.

    A student whom only an email address matched gets no offer.
    """
    line, person = step.line, step.person
    if step.makes_assistant or (person and person.role != CourseRole.STUDENT):
        return step
    if sync and (line.is_staff or sync.hides_staff):
        account = person.user if person else None
        if not account or account.is_placeholder or sync.accounts.get(line.lti_id) == account.pk:
            return replace(step, can_be_promoted=True, is_promoted=line.id in assistants)
    if line.is_staff:
        line.notes.append(
            "an import does not change existing roles; you can change the role on the person's page"
        )
    return step


def _note_duplicates(
    known: Mapping[Line, Enrolment], index: PersonIndex, listed: Collection[Enrolment]
) -> None:
    """Warn if a platform's user also matches a second enrolment, which may be a duplicate."""
    for line in (one for one in known if one.lti_id):
        for other in people_of(hit for key in line.keys for hit in index.find(*key)):
            if other not in listed and not other.has_left:
                line.notes.append(f"may be the same person as {other}; if so, merge the two")


def _state_of(course: Course, people: Sequence[Enrolment]) -> CourseState:
    teams = list(course.teams.filter(is_baseline=False))
    by_key = {team.former_key: team for team in teams if team.former_key}
    members = defaultdict(set)
    for team_id, user_id in Membership.objects.filter(course=course).values_list("team", "user"):
        members[team_id].add(user_id)
    submitted = Agent.objects.filter(team__course=course).order_by().values_list("team", flat=True)
    return CourseState(
        people,
        by_key | {team.name_key: team for team in teams},
        members,
        set(submitted.distinct()),
        course.max_team_size,
    )


def _abandoned(state: CourseState, steps: Sequence[Step]) -> list[Team]:
    targets = {
        step.person.user_id: state.teams.get(same_name_key(step.team))
        for step in steps
        if step.person and "roster_team" in step.changes
    }
    return [
        team
        for team in dict.fromkeys(state.teams.values())
        if team.pk in state.with_submissions and state.members.get(team.pk)
        if all(targets.get(user, team) != team for user in state.members[team.pk])
    ]


def _step(line: Line, person: Enrolment | None, team: str) -> Step:
    """Plan the changes for one roster line. Values that the line leaves blank are not changed."""
    current = person or Enrolment()
    # A number that only lost its leading zeros in a spreadsheet is unchanged.
    given = {
        name: value
        for name, value in line.keys
        if not (
            getattr(current, name).endswith(value)
            and _is_same_number(getattr(current, name), value)
        )
    }
    if line.lti_id:
        given["lti_id"] = line.lti_id
    if line.has_login_as_email and current.email:
        given.pop("email", None)
    if line.name and (line.first_name or line.name != f"{current.first_name} {current.last_name}"):
        given |= {"first_name": line.first_name, "last_name": line.last_name}
    changes = {name: value for name, value in given.items() if value != getattr(current, name)}
    if team and (current.has_left or same_name_key(team) != same_name_key(current.roster_team)):
        changes["roster_team"] = team
    if not (line.email or line.lti_id or (person and person.address)):
        line.notes.append("no email address, so no invitation can be sent")
    return Step(line, person, team, changes)


def _is_same_number(one: str, other: str) -> bool:
    return without_leading_zeros(one) == without_leading_zeros(other)
