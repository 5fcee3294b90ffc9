"""Finding a download's submitters among the people in a course, without the database."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from tournament.classroom.submission_downloads.contents import FoundTeam, Person
from tournament.classroom.tables.identifiers import without_leading_zeros
from tournament.classroom.tables.person_index import (
    ACCOUNT_EMAIL,
    TYPED_EMAIL,
    USERNAME,
    PersonIndex,
    people_of,
)
from tournament.domain.accounts.name_search import likeness, name_words
from tournament.domain.accounts.names import clean_email
from tournament.domain.agents.models import MergedAccount
from tournament.domain.courses.models import CourseRole, Enrolment

_FIELDS = {"email": "email", "login": "login", "student ID": "number"}
_MAX_NAME_LENGTH = 80
_SHORT_FORM = 3  # letters that a given name shares with its short form, as in Alex and Alexander


@dataclass(frozen=True)
class PersonMatch:
    """The people in the course who match one submitter of a download.

    `doubt` explains why the instructor must decide. If it is empty, there is at most one candidate,
    and `evidence` names the detail that matched.
    """

    label: str
    candidates: tuple[Enrolment, ...] = ()
    evidence: str = ""
    doubt: str = ""

    @property
    def person(self) -> Enrolment | None:
        return self.candidates[0] if self.candidates and not self.doubt else None


class SubmitterMatcher:
    """Finds submitters by their identifiers, and also by their names."""

    def __init__(self, people: Iterable[Enrolment], merges: Sequence[MergedAccount] = ()) -> None:
        self._index = PersonIndex(people, merges)
        self._names = {one: name_words(one.full_name) for one in self._index.people}
        self._by_word: dict[str, list[Enrolment]] = defaultdict(list)
        for one, words in self._names.items():
            for word in words:
                self._by_word[word].append(one)

    def match(self, found: FoundTeam) -> list[PersonMatch]:
        if not found.people:
            return [self._checked(self._by_label(found.name))]
        # Moodle's number identifies a participant in one assignment, not a user.
        has_user_ids = not found.key.startswith("moodle")
        return [self._checked(self._match(one, has_user_ids)) for one in found.people]

    def _get(self, kind: str, value: str) -> list[Enrolment]:
        """Search for an identifier. `kind` is a key of `_FIELDS`."""
        return people_of(self._index.find(_FIELDS[kind], value, without_leading_zeros))

    def _accounts(self, field: str, value: str) -> list[Enrolment]:
        return people_of(self._index.find(field, value))

    def _by_label(self, label: str) -> PersonMatch:
        """Match the name of a folder or file, which may be an identifier or a person's name."""
        for kind, value in _identifiers(label, label, label).items():
            if hits := self._get(kind, value):
                # A short number is more likely to be a team's number.
                doubt = f"“{label}” may not be a {kind}." if len(value) < 4 else ""
                return PersonMatch(label, tuple(hits), kind, doubt)
        match = self._match(Person(name=label), has_user_ids=False)
        number = without_leading_zeros(label[1:]) if label[0].isalpha() else ""
        similar = self._accounts(USERNAME, label) + self._get("student ID", number)
        if similar and not match.candidates:
            doubt = f"“{label}” only resembles a username or student ID."
            return PersonMatch(label, tuple(_distinct(similar)), doubt=doubt)
        return match

    def _match(self, person: Person, has_user_ids: bool) -> PersonMatch:
        label = person.name or person.email or person.login or person.student_id or "Anonymous"
        words = name_words(person.name)
        named = [one for one in self._index.named(person.name) if one.full_name]
        given = _identifiers(person.email, person.login, person.student_id)
        hits = {kind: self._get(kind, value) for kind, value in given.items()}
        hits["email"] = hits["email"] or self._accounts(ACCOUNT_EMAIL, given["email"])
        if identified := _distinct(one for found in hits.values() for one in found):
            evidence = next(kind for kind, found in hits.items() if found)
            first = identified[0]
            is_other_name = bool(words and self._names[first]) and first not in named
            is_plausible = hits["email"] or likeness(person.name, first.full_name)
            if len(identified) > 1:
                doubt = f"The details of {label} match different people."
            elif is_other_name and (named or not is_plausible):
                doubt = f"{label} has the {evidence} of {first}, but a different name."
            else:
                return PersonMatch(label, (first,), evidence)
            return PersonMatch(label, tuple(_distinct(identified + named)), doubt=doubt)
        number = without_leading_zeros(person.platform_id) if has_user_ids else ""
        numbered = _distinct(self._get("student ID", number) + self._get("login", number))
        if len(numbered) == 1 and numbered[0] in named:
            return PersonMatch(label, tuple(numbered), "platform ID and name")
        if numbered:
            doubt = f"“{label}” has the platform ID of {numbered[0]}, but a different name."
            return PersonMatch(label, tuple(_distinct(named + numbered)), doubt=doubt)
        found = self._index.identify(person.name)
        if closest := [one for one in found.people if one.full_name] or named:
            doubt = _name_doubt(label, closest[0], given)
            if found.has_other_accents:
                doubt = f"“{label}” has other accents than {' or '.join(map(str, closest))}."
            return PersonMatch(label, tuple(closest), "name", doubt)
        if typed := self._accounts(TYPED_EMAIL, given["email"]):
            doubt = f"The account {typed[0].user.username} has not confirmed {given['email']}."
            return PersonMatch(label, tuple(_distinct(self._similar(words) + typed)), doubt=doubt)
        similar = _distinct(self._similar(words) + self._accounts(USERNAME, given["login"]))
        doubt = f"The name “{label}” is only a partial match." if similar else ""
        return PersonMatch(label, tuple(similar), doubt=doubt)

    def _similar(self, words: list[str]) -> list[Enrolment]:
        """Return the people for whom `words` contain one of their names and the start of another.

        Canvas removes the spaces from a name, so the search is for substrings.
        """
        text = "".join(words)[:_MAX_NAME_LENGTH]
        parts = {text[start:end] for end in range(len(text) + 1) for start in range(end - 1)}
        return [
            one
            for one in _distinct(
                one for part in sorted(parts) for one in self._by_word.get(part, ())
            )
            if text in self._names[one] or _shares_two_names(self._names[one], text)
        ]

    @staticmethod
    def _checked(match: PersonMatch) -> PersonMatch:
        """Add a doubt unless the match is a single current student."""
        person = match.person
        if person is None:
            return match
        if len(match.candidates) > 1:
            doubt = f"“{match.label}” matches {len(match.candidates)} people."
        elif person.has_left:
            doubt = f"{person} has left the course."
        elif person.role != CourseRole.STUDENT:
            doubt = f"{person} is a staff member."
        else:
            return match
        return PersonMatch(match.label, match.candidates, doubt=doubt)


def _name_doubt(label: str, person: Enrolment, given: dict[str, str]) -> str:
    """Return why the submitter may not be `person` although their names are equal, or ""."""
    if not (person.first_name or person.last_name):
        return f"“{label}” matches the name of an account that is not on the roster."
    for kind, value in _identifiers(person.email, person.login, person.number).items():
        if value and given[kind]:
            return f"{label} is on the roster with a different {kind}."
    return ""


def _shares_two_names(words: list[str], text: str) -> bool:
    return any(
        other[:_SHORT_FORM] in text.replace(word, " ", 1)
        for word in words
        if len(word) > 1 and word in text
        for other in words
        if len(other) > 1 and other != word
    )


def _identifiers(email: str, login: str, number: str) -> dict[str, str]:
    return {
        "email": clean_email(email),
        "login": without_leading_zeros(clean_email(login)),
        "student ID": without_leading_zeros(clean_email(number)),
    }


def _distinct(people: Iterable[Enrolment]) -> list[Enrolment]:
    return list(dict.fromkeys(people))
