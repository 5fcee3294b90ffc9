"""Looking up a course's students and teams by the names and identifiers in a table of marks."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property

from tournament.classroom.grades.platform_export.matching import (
    NOBODY,
    UNCONFIRMED,
    find_claimants,
    find_person,
)
from tournament.classroom.tables.headings import IDENTIFYING, Meaning
from tournament.classroom.tables.identifiers import extract_email
from tournament.classroom.tables.import_questions import Questions, examples, field_name
from tournament.classroom.tables.multi_person_rows import Person, names_in
from tournament.classroom.tables.person_index import PersonIndex
from tournament.classroom.tables.team_cells import team_key, with_suffix
from tournament.core.errors import Refusal
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.enrolled_people import merges
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import CourseRole, Enrolment

_NAME_PARTS = (Meaning.NAME, Meaning.FIRST, Meaning.LAST)
_NOBODY = "none"
_TYPED_QUESTION = "typed-details"
_TYPED_CHOICES = {
    "skip": "Leave these rows out",
    "use": "I know that these accounts belong to these students: give them the marks",
}


class StudentFinder:
    """Looks up a course's students and teams. A search raises Refusal if it is ambiguous.

    If a name matches except for its accents, a question is added to `questions`.
    """

    def __init__(self, course_id: int, questions: Questions | None = None) -> None:
        self._course_id, self._questions = course_id, questions or Questions()
        self._answers: dict[str, str] = {}
        self._typed: dict[str, Enrolment] = {}
        students = Enrolment.objects.filter(course=course_id, role=CourseRole.STUDENT)
        self._index = PersonIndex(students.select_related("user"), list(merges(course_id)))

    def current_students(self) -> list[Enrolment]:
        return [one for one in self._index.people if not one.has_left]

    def find(self, person: Person) -> list[tuple[str, Enrolment | None, bool]]:
        """Look up the students in `person`, a group of table cells. A name cell may list a team.

        Returns a (text in the table, student or None, matched by name alone) tuple for each.
        """
        keys = {meaning: person[meaning] for meaning in IDENTIFYING if meaning in person}
        name = " ".join(person[part] for part in _NAME_PARTS if part in person)
        is_list = person.get(Meaning.NAME) == name and not self.is_name(name)
        names = (names_in(name) if is_list else []) or [name]
        if not keys:
            return [(one, self._by_name(one), True) for one in names]
        # An unknown identifier beside a known name may well be another person's.
        label = ", ".join(filter(None, [name, *keys.values()]))
        student = self._by_identifiers(keys, label)
        found = [(label, student, False)]
        others = [one for one in names if student not in self._index.named(one)]
        if student and len(others) < len(names):
            return found + [(one, self._by_name(one), True) for one in others]
        if student and (named := self._index.named(name)):
            raise _several([student, *named])
        return found

    def team(self, name: str, section: str = "") -> Team | None:
        """Find a team by name, trying "name (section)" first, as a roster import would name it."""
        for text in [with_suffix(name, section), name] if section else [name]:
            for key in enumerate([same_name_key(text), same_name_key(text), team_key(text)]):
                if len(found := self._teams.get(key, [])) > 1:
                    raise Refusal(f"“{name}” could be {' or '.join(map(str, found))}.")
                if found:
                    return found[0]
        return None

    def members(self, team: Team) -> list[Enrolment]:
        return self._members.get(team.pk, [])

    def is_identifier(self, text: str) -> bool:
        return find_person(self._index, {Meaning.LOGIN: text, Meaning.NUMBER: text})[1] != NOBODY

    def ask_about_typed_details(self) -> None:
        """Add one question about all the matches so far that rest on what students typed."""
        if pairs := [f"“{text}” ({one.user.username})" for text, one in self._typed.items()]:
            text = (
                "Some rows match only a name, username or unconfirmed address that a student chose"
                f" for their own account: {examples(pairs)}. Anyone can enter someone else's."
            )
            self._questions.ask(_TYPED_QUESTION, "the unconfirmed matches", text, _TYPED_CHOICES)

    def _if_vouched(self, text: str, student: Enrolment) -> Enrolment | None:
        """Return the student unless staff have declined. The preview shows it while they decide."""
        self._typed[text] = student
        answer = self._questions.answer(_TYPED_QUESTION, _TYPED_CHOICES)
        return None if answer == "skip" else student

    def is_only_typed(self, text: str) -> bool:
        """Return True if a text that `find` has returned matches only what a student typed."""
        return text in self._typed

    def is_name(self, text: str) -> bool:
        return bool(self._index.identify(text).people)

    def is_team(self, text: str) -> bool:
        return (1, same_name_key(text)) in self._teams or (2, team_key(text)) in self._teams

    @cached_property
    def _teams(self) -> dict[tuple[int, str], list[Team]]:
        """The teams by (kind, key). Kind 0 is the name, 1 the former name, 2 the `team_key`."""
        found: defaultdict[tuple[int, str], list[Team]] = defaultdict(list)
        for team in Team.objects.filter(course=self._course_id, is_baseline=False):
            for key in enumerate([team.name_key, team.former_key, team_key(team.known_as)]):
                found[key] += [team] if key[1] else []
        return dict(found)

    @cached_property
    def _members(self) -> dict[int, list[Enrolment]]:
        teams = dict(Membership.objects.filter(course=self._course_id).values_list("user", "team"))
        found = defaultdict(list)
        for one in self.current_students():
            if one.user_id in teams:
                found[teams[one.user_id]].append(one)
        return dict(found)

    def _by_identifiers(self, keys: Person, label: str) -> Enrolment | None:
        found, texts = set(), []
        for meaning, text in keys.items():
            either = (Meaning.LOGIN, Meaning.NUMBER) if meaning == Meaning.IDENTIFIER else [meaning]
            key = extract_email(text) if "<" in text or ":" in text else text
            person, note = find_person(self._index, dict.fromkeys(either, key))
            texts.append(key)
            if person:
                found.add(person)
            elif note not in (NOBODY, UNCONFIRMED):
                raise Refusal(note)
        candidates = list(found) or find_claimants(self._index, texts)
        if len(candidates) > 1:
            raise _several(candidates)
        if found or not candidates:
            return next(iter(found), None)
        return self._if_vouched(label, candidates[0])

    def _by_name(self, name: str) -> Enrolment | None:
        """Return the student with this full name, in any order of its words."""
        found = self._index.identify(name)
        names = sorted({*map(str, found.people)})
        if found.has_other_accents and len(names) == len(found.people):
            return self._ask(name, found.people)
        if len(found.people) > 1:
            problem = f"“{name}” could be {' or '.join(names)}."
            if len(names) == 1:
                problem = f"{len(found.people)} students are called {name}."
            raise Refusal(f"{problem} Use an email address, login or student number.")
        if not found.people:
            return None
        (student,) = found.people
        is_listed = student.first_name or student.last_name or student.user.is_placeholder
        return student if is_listed else self._if_vouched(name, student)

    def _ask(self, name: str, students: list[Enrolment]) -> Enrolment | None:
        by_key = {str(one.pk): one for one in students}
        if name not in self._answers:
            self._answers[name] = self._questions.ask(
                field_name("name", name),
                f"the name “{name}”",
                f"No student has the accents of “{name}”. Who gets this mark?",
                {key: str(one) for key, one in by_key.items()} | {_NOBODY: "Nobody in this course"},
            )
        return by_key.get(self._answers[name])


def _several(people: list[Enrolment]) -> Refusal:
    names = " or ".join(sorted(map(str, people)))
    return Refusal(f"This row matches more than one person. It could be {names}.")
