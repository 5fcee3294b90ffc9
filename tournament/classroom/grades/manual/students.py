"""Finding the student whom a row of imported marks is about."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping

from tournament.classroom.grades.platform_export.matching import NOBODY, find_person
from tournament.classroom.rosters.headings import Meaning, normalised_words
from tournament.classroom.rosters.person_index import PersonIndex
from tournament.domain.agents.enrolled_people import merges
from tournament.domain.courses.models import CourseRole, Enrolment


class Ambiguous(Exception):
    """Raised when a row could be about several students. The message names them."""


class StudentFinder:
    def __init__(self, course_id: int) -> None:
        students = Enrolment.objects.filter(course=course_id, role=CourseRole.STUDENT)
        self._index = PersonIndex(students.select_related("user"), list(merges(course_id)))
        self._names: defaultdict[tuple[str, ...], list[Enrolment]] = defaultdict(list)
        for one in self._index.people:
            self._names[_name_key(str(one))].append(one)

    def by_identifiers(self, cells: Mapping[int, tuple[Meaning, str]]) -> Enrolment | None:
        """Return the student with these email addresses, logins or numbers, given by column."""
        found = set()
        for meaning, text in cells.values():
            either = (Meaning.LOGIN, Meaning.NUMBER) if meaning == Meaning.IDENTIFIER else [meaning]
            person, note = find_person(self._index, dict.fromkeys(either, text))
            if person:
                found.add(person)
            elif note != NOBODY:
                raise Ambiguous(note)
        if len(found) > 1:
            names = " or ".join(sorted(map(str, found)))
            raise Ambiguous(f"This row matches more than one person. It could be {names}.")
        return found.pop() if found else None

    def by_name(self, name: str) -> Enrolment | None:
        """Return the student with this full name, in any order of its words."""
        found = self._named(name)
        if len(found) > 1:
            raise Ambiguous(
                f"{len(found)} students are called {found[0]}. Use an email address, login or"
                " student number."
            )
        return found[0] if found else None

    def is_identifier(self, text: str) -> bool:
        return find_person(self._index, {Meaning.LOGIN: text, Meaning.NUMBER: text})[1] != NOBODY

    def is_name(self, text: str) -> bool:
        return bool(self._named(text))

    def _named(self, name: str) -> list[Enrolment]:
        return self._names.get(key, []) if (key := _name_key(name)) else []


def _name_key(name: str) -> tuple[str, ...]:
    return tuple(sorted(normalised_words(name)))
