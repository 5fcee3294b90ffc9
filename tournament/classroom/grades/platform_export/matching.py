"""Matching a gradebook's rows to the people of a course, and its columns to a grading."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from tournament.classroom.tables.headings import Meaning, normalise
from tournament.classroom.tables.identifiers import without_number_format
from tournament.classroom.tables.person_index import (
    ACCOUNT_EMAIL,
    TYPED_EMAIL,
    USERNAME,
    Hit,
    PersonIndex,
    people_of,
)
from tournament.domain.courses.models import Enrolment

from .sheet import Sheet

NOBODY = "Nobody in this course has this email address, login or student number."
UNCONFIRMED = (
    "Only an unconfirmed address or a username matches this row. Import the class as a roster, and"
    " link the account to its entry."
)


def find_person(index: PersonIndex, cells: dict[Meaning, str]) -> tuple[Enrolment | None, str]:
    """Return the person that a gradebook row identifies (or None), and a note for the preview.

    Values from the roster take precedence over an account's proved address. People are never
    matched by what anyone can type: a name, a username or an unproved address.
    """
    texts = {meaning: text.removeprefix("#") for meaning, text in cells.items()}
    # Some platforms use email addresses as logins.
    keys = [
        (field, text)
        for meaning, text in texts.items()
        for field in (["number"] if meaning == Meaning.NUMBER else ["email", "login"])
    ]
    listed = people_of(hit for field, text in keys for hit in index.find(field, text))
    reformatted = {
        hit.person: (text, hit.value)
        for field, text in keys
        for hit in index.find(field, text, without_number_format)
    }
    accounts = people_of(hit for text in texts.values() for hit in _accounts(index, text))
    found = listed or [*reformatted] or accounts
    if not found:
        return None, UNCONFIRMED if find_claimants(index, texts.values()) else NOBODY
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


def find_claimants(index: PersonIndex, texts: Iterable[str]) -> list[Enrolment]:
    """Return the people who typed one of these identifiers as their own address or username."""
    return people_of(
        hit
        for text in texts
        for field, own in (("email", TYPED_EMAIL), ("login", USERNAME))
        for hit in _own(index, field, own, text.removeprefix("#"))
    )


def _accounts(index: PersonIndex, text: str) -> Iterator[Hit]:
    """Find people by roster email or login, or by their account's proved address."""
    for field in ("email", "login"):
        yield from (hit for hit in index.find(field, text) if not hit.merge)
    yield from _own(index, "email", ACCOUNT_EMAIL, text)


def _own(index: PersonIndex, field: str, own: str, text: str) -> list[Hit]:
    """Search the accounts' value `own`, which counts only where the roster has no `field`."""
    return [hit for hit in index.find(own, text) if hit.merge or not getattr(hit.person, field)]


def has_title(sheet: Sheet, column: int, title: str) -> bool:
    return normalise(title) in {*map(normalise, sheet.titles(column))} - {""}


def suggest_column(sheet: Sheet, title: str) -> int | None:
    """Return the index of the grade column to preselect, or None if the user must choose.

    `title` is the assignment name to look for in the headings. A column that already has grades is
    preselected only if its title is an exact match.
    """
    if (only := sheet.only_choice()) is not None:
        return only
    found = [at for at in sheet.items if has_title(sheet, at, title)]
    if not found:
        items = [at for at in sheet.items if not sheet.may_be_total(at)]
        found = [
            at for at in items if _padded_words(title) in _padded_words(sheet.title(at))
        ] or items
        if len(found) == 1 and sheet.existing(found[0]):
            return None
    return found[0] if len(found) == 1 else None


def _padded_words(text: str) -> str:
    """Return the normalised words between spaces, so that `Week 1` does not match `Week 10`."""
    words = " ".join(map(normalise, re.findall(r"\w+", text)))
    return f" {words} "
