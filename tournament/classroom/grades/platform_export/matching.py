"""Matching a gradebook's rows to the people of a course, and its columns to a grading scheme."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Container, Iterable, Sequence

from tournament.classroom.rosters.headings import Meaning, normalise
from tournament.domain.agents.models import MergedAccount
from tournament.domain.courses.models import Enrolment

from . import moodle
from .platforms import MOODLE, WORKSHEET
from .sheet import NEW, Sheet

_SPREADSHEET_NUMBER = re.compile(r"'?(\d+|\d{1,3}(?:[.,' ]\d{3})+)(?:[.,]00?)?")


def _digits(text: str) -> str:
    """Return the digits of a number without separators or leading zeros, or "" for other text.

    Spreadsheet programs may change this formatting, so it is ignored when matching.
    """
    found = _SPREADSHEET_NUMBER.fullmatch(text)
    return re.sub(r"\D", "", found[1]).lstrip("0") if found else ""


class PersonIndex:
    """An index of a course's people by email address, login and student number.

    Values from the roster take precedence over those that users entered for their own accounts.
    The details of a merged account lead to the person who was kept.
    """

    def __init__(self, people: Iterable[Enrolment], merged: Sequence[MergedAccount] = ()) -> None:
        self._roster: defaultdict[tuple[bool, str], set[Enrolment]] = defaultdict(set)
        self._numbers: defaultdict[tuple[bool, str], dict[Enrolment, str]] = defaultdict(dict)
        self._accounts: defaultdict[str, set[Enrolment]] = defaultdict(set)
        kept = {one.user_id: one.person for one in merged}
        for one in people:
            self._add_roster_details(one, one)
            for text in (one.address, one.login or one.user.username):
                self._accounts[text.casefold()].add(kept.get(one.user_id, one))
        listed = set(self._roster)
        for merge in merged:
            self._add_roster_details(merge, merge.person, listed)

    def _add_roster_details(
        self,
        details: Enrolment | MergedAccount,
        person: Enrolment,
        taken: Container[tuple[bool, str]] = (),
    ) -> None:
        keys = ((False, details.email), (False, details.login), (True, details.number))
        for is_number, text in keys:
            if (is_number, text.casefold()) not in taken:
                self._roster[is_number, text.casefold()].add(person)
                if digits := _digits(text):
                    self._numbers[is_number, digits][person] = text

    def find(self, cells: dict[Meaning, str]) -> tuple[Enrolment | None, str]:
        """Return the person that a gradebook row identifies (or None), and a note for the preview.

        People are never matched by name.
        """
        texts = {one: text.removeprefix("#").casefold() for one, text in cells.items()}
        keys = [(one == Meaning.NUMBER, text) for one, text in texts.items() if text]
        listed = {person for one in keys for person in self._roster[one]}
        reformatted = {
            person: (text, original)
            for is_number, text in keys
            for person, original in self._numbers[is_number, _digits(text)].items()
        }
        accounts = {person for _, text in keys for person in self._accounts[text]}
        found = listed or {*reformatted} or accounts
        if not found:
            return None, "Nobody in this course has this email address, login or student number."
        if len(found) > 1:
            names = " or ".join(sorted(map(str, found)))
            return None, f"This row matches more than one person. It could be {names}."
        (person,) = found
        if listed:
            return person, ""
        if reformatted:
            text, original = reformatted[person]
            return person, (
                f"The number {text} in this file was matched to {original} on the roster. If a"
                " spreadsheet program changed the number, your learning platform may not"
                " recognise it."
            )
        return person, (
            "This row matches no roster entry, so it was matched to the account"
            f" {person.user.username}."
        )


def has_title(sheet: Sheet, column: int, title: str) -> bool:
    """Return True if the column is named `title`, ignoring case and Moodle's `Assignment:`."""
    own = sheet.title(column)
    names = (
        [own, *re.split("[:\uff1a]", own, maxsplit=1)[1:]] if sheet.platform is MOODLE else [own]
    )
    return normalise(title) in {*map(normalise, names)} - {""}


def may_be_total(sheet: Sheet, column: int) -> bool:
    return sheet.platform is MOODLE and bool(moodle.TOTAL.search(sheet.title(column)))


def suggest_column(sheet: Sheet, title: str) -> int | None:
    """Return the index of the grade column to preselect, or None if the user must choose.

    `title` is the assignment name to look for in the headings. A column that already has grades is
    preselected only if its title is an exact match. The exception is a Moodle grading worksheet,
    whose only grade column is always returned.
    """
    if sheet.platform is WORKSHEET or not sheet.items:
        return next(iter(sheet.items), NEW)
    found = [at for at in sheet.items if has_title(sheet, at, title)]
    if not found:
        items = [at for at in sheet.items if not may_be_total(sheet, at)]
        found = [
            at for at in items if _padded_words(title) in _padded_words(sheet.title(at))
        ] or items
        if len(found) == 1 and sheet.existing(found[0]):
            return None
    return found[0] if len(found) == 1 else None


def _padded_words(text: str) -> str:
    """Return the normalised words with a space at each end, for whole-word substring tests.

    The spaces prevent `Week 1` from matching `Week 10`.
    """
    words = " ".join(map(normalise, re.findall(r"\w+", text)))
    return f" {words} "
