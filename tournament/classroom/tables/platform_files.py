"""Recognition of learning platforms' files that lack something, and advice on better exports."""

from __future__ import annotations

from collections.abc import Iterator

from .headings import IDENTIFYING, NAMES, Meaning, meaning_of, normalise
from .moodle import is_worksheet
from .table_reader import Table, Unreadable

_WITHOUT_PLURAL = ("グループ", "小组")  # "group" and "groups"


def is_participants_table(table: Table) -> bool:
    """Return True for the table on Moodle's Participants page, whose last column lists groups."""
    meanings = [*map(meaning_of, table.header)]
    return (
        {*meanings[:2]} == {Meaning.FIRST, Meaning.LAST}
        and (meanings[-1] == Meaning.GROUPS or table.header[-1] in _WITHOUT_PLURAL)
        and not {Meaning.ROLE, Meaning.STATUS, Meaning.SECTION} & {*meanings}
    )


def reject_wrong_export(table: Table) -> None:
    """Raise Unreadable for a platform's file that cannot serve as a roster."""
    if _has_addresses(table):
        return
    keys, meanings = {*map(normalise, table.header)}, {*map(meaning_of, table.header)}
    is_enrolments = bool(
        keys & {"userid", "userintegrationid"} and keys & {"courseid", "sectionid"}
    )
    if is_enrolments and not meanings & {*NAMES, Meaning.LOGIN}:
        raise Unreadable(
            "This is the enrollments file of a Canvas SIS export, which has no names or email"
            " addresses. Upload users.csv from the same export, or the Class Roster report from"
            " Canvas's course analytics."
        )
    if is_worksheet(table.header, table.rows) and not {
        *map(meaning_of, table.header[1:])
    }.intersection(IDENTIFYING):
        raise Unreadable(
            "This Moodle grading worksheet has no email addresses, logins or student numbers."
            " Upload the worksheet of an assignment that is not anonymous, or a gradebook export."
        )


def export_advice(table: Table) -> Iterator[str]:
    """Yield a sentence on what the file lacks, if its platform has a better export."""
    if {"sisloginid", "section"} <= {*map(normalise, table.header)} and not _has_addresses(table):
        yield (
            "Canvas gradebooks have no email addresses. To get them, export the Class Roster report"
            " from Canvas's course analytics."
        )
    if is_participants_table(table):
        yield (
            "Moodle's participants table does not say who is a teacher, a tutor or suspended, so"
            " everyone on it is imported as a student. The grading worksheet of a group assignment"
            " is a better roster: it lists only active students, each with one group."
        )


def _has_addresses(table: Table) -> bool:
    return any("@" in "".join(row) for _, row in table.rows)
