"""Comparison of two accounts of one student, as the preview of a merge. Nothing is saved here."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum
from typing import TypeVar

from tournament.classroom.grades.models import Grade, Override, OverrideMember
from tournament.core.errors import Refusal
from tournament.domain.agents.enrolled_people import merged_into, team_of
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.tournaments.models import Participant, Tournament

ROSTER, TEAM = "roster", "team"
_LISTED_TOURNAMENTS = 3


class Side(StrEnum):
    KEPT = "kept"
    DUPLICATE = "duplicate"


Row = Participant | Grade | Override | OverrideMember
_Graded = TypeVar("_Graded", Grade, Override, OverrideMember)


@dataclass(frozen=True)
class Item:
    """One kind of record that at least one of the two accounts has.

    `kept` and `duplicate` describe each account's record, or are empty. `side` is the account whose
    record remains, or None if the instructor must choose. `rows` has the records of both accounts.
    """

    key: str
    label: str
    kept: str
    duplicate: str
    side: Side | None
    rows: tuple[Row, ...] = ()

    @property
    def result(self) -> str:
        """The description of the record that remains, or "" if the instructor must choose."""
        return {Side.KEPT: self.kept, Side.DUPLICATE: self.duplicate, None: ""}[self.side]


@dataclass(frozen=True)
class Plan:
    kept: Enrolment
    duplicate: Enrolment
    items: list[Item]

    @property
    def questions(self) -> list[Item]:
        return [item for item in self.items if item.side is None]

    @property
    def rows(self) -> list[Row]:
        """The rows of both accounts for each item in which the duplicate account has a record."""
        return [row for item in self.items if item.duplicate for row in item.rows]

    @property
    def tournaments(self) -> set[Tournament]:
        return {row.entry.tournament for row in self.rows if isinstance(row, Participant)}

    @property
    def digest(self) -> str:
        """The SHA-256 hex digest of the plan, used to check that it still matches the preview."""
        items = [(one.key, one.label, one.kept, one.duplicate) for one in self.items]
        summary = repr((self.kept.user_id, self.duplicate.user_id, items))
        return hashlib.sha256(summary.encode()).hexdigest()

    @property
    def moves_only_roster_entry(self) -> bool:
        """True if the duplicate has only a roster entry, and the kept account has none."""
        theirs = [item.key for item in self.items if item.duplicate]
        return theirs == [ROSTER] and not self.kept.on_roster


def account_name(person: Enrolment) -> str:
    """Return a name that tells two enrolments of one student apart."""
    if person.user.is_placeholder:
        return f"{person.email or person.login or person.number} (not registered)"
    return person.user.username


def plan_merge(kept: Enrolment, duplicate: Enrolment) -> Plan:
    """Compare the two enrolments. Raises Refusal if they cannot be merged in this direction."""
    _check(kept, duplicate)
    items = [
        _item(ROSTER, "Roster details", _roster_details(kept), _roster_details(duplicate)),
        _item(TEAM, "Team", str(team_of(kept) or ""), str(team_of(duplicate) or "")),
        *_participations(kept, duplicate),
        *_grades(kept, duplicate),
        *_overrides(kept, duplicate),
        *_team_overrides(kept, duplicate),
    ]
    return Plan(kept, duplicate, [item for item in items if item.kept or item.duplicate])


def _check(kept: Enrolment, duplicate: Enrolment) -> None:
    if kept == duplicate or kept.course_id != duplicate.course_id:
        raise Refusal("Choose two different accounts in this course.")
    for one in (kept, duplicate):
        if one.role != CourseRole.STUDENT:
            raise Refusal(
                f"{account_name(one)} is a staff member, and only student accounts can be merged."
                " Change the role to student first."
            )
        if target := merged_into(one):
            raise Refusal(
                f"{account_name(one)} has already been merged into {account_name(target)}."
            )
    if kept.has_left:
        raise Refusal(
            f"{account_name(kept)} has left the course. Add it back, or keep the other account."
        )
    if not kept.user.is_active and (duplicate.user.is_active or not kept.user.is_placeholder):
        raise Refusal(f"Nobody can sign in as {account_name(kept)}. Keep the other account.")


def _item(key: str, label: str, kept: str, duplicate: str, rows: tuple[Row, ...] = ()) -> Item:
    """Build an item. The instructor must choose a side only if the accounts' records conflict."""
    side = Side.KEPT if duplicate in ("", kept) else None if kept else Side.DUPLICATE
    return Item(key, label, kept, duplicate, side, rows)


def _roster_details(person: Enrolment) -> str:
    name = f"{person.first_name} {person.last_name}".strip()
    return ", ".join(filter(None, (name, person.email, person.login, person.number)))


def _participations(kept: Enrolment, duplicate: Enrolment) -> Iterator[Item]:
    """Yield the accounts' tournaments as items, grouped by the teams that they played for."""
    found = Participant.objects.filter(
        entry__tournament__course=kept.course_id, user__in=[kept.user_id, duplicate.user_id]
    )
    by_tournament: dict[int, dict[int, Participant]] = defaultdict(dict)
    oldest_first = found.order_by("entry__tournament__started_at", "entry_id")
    for one in oldest_first.select_related("entry__team", "entry__tournament"):
        by_tournament[one.entry.tournament_id][one.user_id] = one
    groups: dict[tuple[str, str], list[Participant]] = defaultdict(list)
    for pair in by_tournament.values():
        ours, theirs = (
            f"Took part for {pair[user].team}" if user in pair else ""
            for user in (kept.user_id, duplicate.user_id)
        )
        groups[ours, theirs] += pair.values()
    for (ours, theirs), rows in groups.items():
        names = [str(one) for one in dict.fromkeys(row.entry.tournament for row in rows)]
        label = ", ".join(names)
        if len(names) > _LISTED_TOURNAMENTS:
            label = f"{len(names)} tournaments, from {names[0]} to {names[-1]}"
        yield _item(f"tournaments-{rows[0].entry.tournament_id}", label, ours, theirs, tuple(rows))


def _by_grading(rows: list[_Graded]) -> list[dict[int | None, _Graded]]:
    """Return one mapping from enrolment ID to row for each grading."""
    found: dict[int, dict[int | None, _Graded]] = defaultdict(dict)
    for row in rows:
        found[row.grading_id][row.person_id] = row
    return [found[key] for key in sorted(found)]


def _grades(kept: Enrolment, duplicate: Enrolment) -> Iterator[Item]:
    """Yield an item for each released grade. A zero for absence gives way to any other grade."""
    found = Grade.objects.filter(person__in=[kept, duplicate]).select_related("grading")
    for pair in _by_grading(list(found)):
        rows = tuple(pair.values())
        key, label = f"grade-{rows[0].grading_id}", f"Released grade: {rows[0].grading}"
        ours, theirs = (str(pair.get(one.pk, "")) for one in (kept, duplicate))
        earned = [row for row in rows if row.entry_id or row.value or row.base_reason is not None]
        if len(earned) == 1:
            side = Side.KEPT if earned[0].person_id == kept.pk else Side.DUPLICATE
            yield Item(key, label, ours, theirs, side, rows)
        else:
            yield _item(key, label, ours, theirs, rows)


def _overrides(kept: Enrolment, duplicate: Enrolment) -> Iterator[Item]:
    found = Override.objects.filter(person__in=[kept, duplicate]).select_related("grading")
    for pair in _by_grading(list(found)):
        rows = tuple(pair.values())
        ours, theirs = (_describe(pair.get(one.pk)) for one in (kept, duplicate))
        label = f"Override: {rows[0].grading}"
        yield _item(f"override-{rows[0].grading_id}", label, ours, theirs, rows)


def _team_overrides(kept: Enrolment, duplicate: Enrolment) -> Iterator[Item]:
    found = OverrideMember.objects.filter(person__in=[kept, duplicate])
    for pair in _by_grading(list(found.select_related("grading", "override__team"))):
        rows = tuple(pair.values())
        ours, theirs = (
            f"Graded with {pair[one.pk].override.team}" if one.pk in pair else ""
            for one in (kept, duplicate)
        )
        label = f"Team's grade: {rows[0].grading}"
        yield _item(f"team-override-{rows[0].grading_id}", label, ours, theirs, rows)


def _describe(override: Override | None) -> str:
    if override is None:
        return ""
    comment = f" ({override.comment})" if override.comment else ""
    if override.kind == Override.Kind.EXCUSE:
        return f"Excused{comment}"
    if override.kind == Override.Kind.SET:
        return f"Set to {override.value}{comment}"
    return f"Adjusted by {override.value:+}{comment}"
