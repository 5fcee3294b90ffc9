"""The preview of a grade transfer: where each released grade goes, and what it replaces."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

from tournament.classroom.grades import released
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.released import Released, Values
from tournament.classroom.grades.rules import Mark
from tournament.classroom.grades.sending_guard import sending_obstacles
from tournament.classroom.marks.text import rounded
from tournament.core.database.folding import fold
from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal
from tournament.core.obstacles import Obstacle
from tournament.domain.courses.models import Course, CourseRole, Enrolment

from . import connections, status
from .comparison import Comparison, Row
from .messages import Column, Member, Role
from .models import Connection, Transfer
from .read_back import ColumnReader
from .sections import MemberLists, Placement, explain, read_lists

if TYPE_CHECKING:
    from .remote.services import Client


TAG_PREFIX = "pacman-"


def choice_of(section: Connection, column: Column) -> str:
    """Return the form value for a platform's column: its URL, or "new-ID" if not yet created."""
    return column.url or f"new-{section.pk}"


@dataclass(frozen=True)
class Selection:
    """The grades to send: one grading's grades, or the total if `grading` is None."""

    course: Course
    grading: Grading | None
    missing_as_zero: bool = False

    @property
    def key(self) -> int | None:
        return self.grading.pk if self.grading else None

    @property
    def tag(self) -> str:
        """The LTI tag that identifies the platform's column for these grades."""
        return f"{self.tag_prefix}{self.key or 'total'}"

    @property
    def tag_prefix(self) -> str:
        return f"{TAG_PREFIX}{self.course.pk}-"

    def load(self) -> Released:
        if self.grading:
            return released.of_grading(self.grading)
        return released.totals(self.course, missing_as_zero=self.missing_as_zero)

    def overlaps(self, other: Grading | None) -> bool:
        """Return True if sending both would count grades twice in the platform's course total.

        None means this site's total. It overlaps every grading, as no column can have zero weight.
        """
        return self.grading == other or None in (self.grading, other)


@dataclass(frozen=True)
class OtherColumn:
    """Another of this course's columns in a section. `grading` is None for the total."""

    column: Column
    grading: Grading | None
    transfer: Transfer | None


@dataclass(frozen=True)
class SectionPlan:
    """The planned transfer to one section. A column in `columns` without a URL is new.

    `unused` maps columns that get no grades from this course to their grades, or to None if unread.
    They belong to an earlier course, the platform's link to this site or a deleted grading, but the
    platform's course total still counts them. A platform reveals only this site's columns.
    """

    columns: list[Column]
    column: Column
    comparison: Comparison
    rows: list[Row]
    last: Transfer | None
    others: list[OtherColumn]
    overlaps: list[OtherColumn]  # see `Selection.overlaps`
    unused: dict[Column, Comparison | None]
    deleted: list[Transfer]  # those whose column has been deleted in the platform
    readings: dict[OtherColumn, Comparison] = field(default_factory=dict)

    @property
    def section(self) -> Connection:
        return self.comparison.section

    @property
    def maximum(self) -> Decimal:
        return self.comparison.maximum


class Counts(NamedTuple):
    """The number of students in each grade state. The sum is the total in `status.Progress`."""

    current: int
    ready: int
    undecided: int
    left_out: int


def count_students(rows: Iterable[Row]) -> int:
    return len({row.person.pk for row in rows})


@dataclass
class Plan:
    """A planned grade transfer. The sections in `failures` could not be read and get no grades."""

    selection: Selection
    grades: Released
    sections: list[SectionPlan] = field(default_factory=list)
    failures: dict[Connection, str] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)
    unplaced: list[Row] = field(default_factory=list)  # students of none of the `sections`
    ungraded: list[Enrolment] = field(default_factory=list)
    unknown: list[Member] = field(default_factory=list)  # students who are not in the course here

    @cached_property
    def rows(self) -> list[Row]:
        rows = [*(row for one in self.sections for row in one.rows), *self.unplaced]
        return sorted(rows, key=lambda row: (fold(str(row.person)), row.person.pk))

    @cached_property
    def digest(self) -> str:
        columns = [
            (one.section.pk, one.column, one.maximum, [other.column for other in one.overlaps])
            for one in self.sections
        ]
        rows = [(r.key, r.value, r.fingerprint, r.obstacle, r.risk) for r in self.rows]
        return repr_digest((columns, rows))

    @property
    def left_out(self) -> list[Row]:
        return [row for row in self.rows if row.obstacle]

    @property
    def risky(self) -> list[Row]:
        return [row for row in self.rows if row.risk and not row.was_declined]

    @property
    def declined(self) -> list[Row]:
        return [row for row in self.rows if row.was_declined]

    @property
    def current(self) -> list[Row]:
        return [row for row in self.rows if row.is_current]

    @property
    def ready(self) -> list[Row]:
        return [row for row in self.rows if row.is_ready]

    @property
    def updates(self) -> list[Row]:
        """The rows that replace a grade that this site sent earlier."""
        return [row for row in self.ready if row.old not in (None, row.value)]

    @cached_property
    def counts(self) -> Counts:
        """Count the students by the state of their grade.

        A student who is in several sections counts once, under the most problematic state.
        """
        ranks: dict[int, int] = {}
        for row in self.rows:
            rank = 3 if row.obstacle else 2 if row.risk else int(row.is_ready)
            ranks[row.person.pk] = max(rank, ranks.get(row.person.pk, 0))
        return Counts(*map([*ranks.values()].count, range(4)))

    @property
    def overlaps(self) -> list[str]:
        found = (other.column.label for one in self.sections for other in one.overlaps)
        return list(dict.fromkeys(found))

    @cached_property
    def obstacles(self) -> list[Obstacle]:
        own = self.selection.key
        maxima = [
            {
                one.grading.pk: one.column.maximum or one.grading.most
                for one in part.others
                if one.grading
            }
            | ({own: part.maximum} if own else {})
            for part in self.sections
        ]
        overlaps = [f"“{label}”" for label in self.overlaps]
        foreign = {
            f"“{column.label}”"
            for part in self.sections
            for column, found in part.unused.items()
            if found and any(found.points_of(row.person) is not None for row in part.rows)
        }
        book, grading = self.grades.book, self.selection.grading
        return sending_obstacles(
            book, grading, maxima=maxima, overlaps=overlaps, foreign=sorted(foreign)
        )

    @property
    def was_overlap_allowed(self) -> bool:
        return all(
            one.last and one.last.allows_overlap and one.last.column_url == one.column.url
            for one in self.sections
            if one.overlaps
        )


def preview(selection: Selection, choices: Collection[str] = (), *, reads_others: bool) -> Plan:
    """Read the grades in every section, and plan a transfer. Raises Refusal if none can be read.

    `choices` has the chosen columns, as `choice_of` values. `reads_others` reads the course's
    other columns too, which is needed only to predict the platform's course total.
    """
    course, plan = selection.course, Plan(selection, selection.load())
    reader = ColumnReader(course)
    with connections.clients(connections.of_course(course)) as clients:
        lists = read_lists(clients)  # Moodle would accept the grade of a suspended student
        placement, plan.failures = Placement(course), dict(lists.failures)
        parts = {}
        for client in (one for one in clients if one.connection not in lists.failures):
            try:
                parts[client] = _plan_section(client, reader, plan, placement, choices)
            except Refusal as error:
                plan.failures[client.connection] = explain(error)
        plan.sections = list(parts.values())
        for client, part in parts.items() if reads_others else ():
            for other in part.others:
                if found := reader.try_read(client, other.column, other.transfer):
                    part.readings[other] = found
        # These come last, because reading them corrects no record of this course.
        for client, part in parts.items():
            part.unused.update({one: reader.try_read(client, one, None) for one in part.unused})
    if not plan.sections:
        raise Refusal(" ".join(dict.fromkeys(plan.failures.values())))
    _add_everyone_else(plan, list(reader.people.values()), placement, lists)
    return plan


def _add_everyone_else(
    plan: Plan, people: Sequence[Enrolment], placement: Placement, lists: MemberLists
) -> None:
    values = Values({one.person_id: Mark(one.value, one.most) for one in plan.grades.grades})
    is_delivered = status.delivered(plan.selection.course, plan.selection.key, values, placement)
    for person in people:
        sections = placement.sections_of(person.lti_id)
        if person.pk not in values.grades and person.pk not in plan.grades.left_out:
            if person.role == CourseRole.STUDENT and not person.has_left:
                plan.ungraded.append(person)
        elif sections:
            plan.unplaced.extend(
                Row(person, one, obstacle=f"“{one.name}” could not be read.")
                for one in sections
                if one in plan.failures
            )
        elif is_delivered(person.pk):
            plan.unplaced.append(Row(person, is_current=True))
        elif not person.has_left:
            plan.unplaced.append(Row(person, obstacle=placement.obstacle(person.lti_id)))
    plan.ungraded.sort(key=lambda one: fold(str(one)))
    known, plan.notes = {one.lti_id for one in people}, lists.notes
    students = (one for one in lists.everyone if one.role == Role.STUDENT)
    plan.unknown = [one for one in students if one.user_id not in known]


def _plan_section(
    client: Client, reader: ColumnReader, plan: Plan, placement: Placement, choices: Collection[str]
) -> SectionPlan:
    section, selection, grades = client.connection, plan.selection, plan.grades
    transfers = list(section.transfers.select_related("grading").order_by("-is_superseded", "pk"))
    own = {one.column_url: one for one in transfers if one.grading_id == selection.key}
    last = next((one for one in own.values() if not one.is_superseded), None)
    columns = _choices(client, selection, grades)
    # A name does not identify a column. It may have other marks, or those of an earlier term.
    used = Transfer.objects.filter(connection__context_id=section.context_id)
    taken = set(used.values_list("column_url", flat=True)) - own.keys()

    def preference(one: Column) -> tuple[bool, ...]:
        """Rank a column: requested, last used, tagged by this site, same name, and then new."""
        is_last = last is not None and one.url == last.column_url
        is_namesake = fold(one.label) == fold(grades.title) and one.url not in taken
        reasons = (is_last, one.tag == selection.tag, is_namesake)
        return (choice_of(section, one) in choices, *(bool(one.url) and why for why in reasons))

    column = max(columns, key=preference)
    comparison = reader.read(
        client, column, own.get(column.url) if column.url else None, grades.most
    )
    existing = {one.url: one for one in columns if one.url}
    deleted = [one for one in transfers if one.column_url and one.column_url not in existing]
    reader.record_deleted(deleted)
    others, unused = _other_columns(selection, existing, transfers, column)
    people = [one for one in reader.people.values() if section in placement.sections_of(one.lti_id)]
    return SectionPlan(
        columns,
        column,
        comparison,
        comparison.rows(grades, people),
        last,
        others,
        overlaps=[one for one in others if selection.overlaps(one.grading)],
        unused=dict.fromkeys(unused),
        deleted=deleted,
    )


def _choices(client: Client, selection: Selection, grades: Released) -> list[Column]:
    columns = client.columns() if client.can_send_grades else []
    columns = [one for one in columns if one.maximum is None or rounded(one.maximum) > 0]
    is_created = any(one.tag == selection.tag for one in columns)
    if client.can_send_grades and client.can_create_columns and not is_created:
        columns.insert(0, Column("", grades.title, grades.most, selection.tag))
    if not columns:
        raise Refusal(
            f"{client.connection.platform} does not accept grades from this site. Ask its"
            " administrator to allow grade sync and column management for this tool. Then open the"
            " link there again."
        )
    return columns


def _other_columns(
    selection: Selection, existing: dict[str, Column], transfers: list[Transfer], chosen: Column
) -> tuple[list[OtherColumn], list[Column]]:
    """Return two lists of the section's columns, both without the `chosen` column.

    The first has this course's columns, including queued ones. The second has all the others.
    """
    course = selection.course
    by_tag = {Selection(course, one).tag: one for one in (None, *course.gradings.all())}
    by_url = {one.column_url: one for one in transfers}
    others, unused = [], []
    for column in (one for one in existing.values() if one != chosen):
        if transfer := by_url.get(column.url):
            others.append(OtherColumn(column, transfer.grading, transfer))
        elif column.tag in by_tag:
            others.append(OtherColumn(column, by_tag[column.tag], None))
        else:
            unused.append(column)
    for one in transfers:
        if not (one.column_url or one.is_over or one.grading_id == selection.key):
            others.append(OtherColumn(Column("", one.column_label, one.maximum), one.grading, one))
    return others, unused
