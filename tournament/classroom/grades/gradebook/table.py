"""The gradebook's rows, and which gradings count towards the total."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property

from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.classroom.grades import disqualifications, selectors
from tournament.classroom.grades.models import CalculatedGrade, Grade, Grading, Override
from tournament.domain.agents.enrolled_people import people
from tournament.domain.courses.models import Course, CourseRole, Enrolment

from .cells import Cell, Cells, Columns, latest, load_cells
from .totals import Total, Weighting, total_of, weight_sum
from .weights import unanswered


@dataclass(frozen=True)
class Gradebook:
    """A course's gradings and grades, and which gradings count towards the total so far."""

    gradings: Sequence[Grading]
    cells: Cells
    graded: frozenset[int]  # IDs of the gradings in which every student is expected to have a grade

    @classmethod
    def of(cls, columns: Columns, enrolled: Sequence[int]) -> Gradebook:
        """Load all grades. `enrolled` has the current students' enrolment IDs.

        A grading counts as graded if it has grades from results, or if more than half of the
        students have a grade in it. An early override thus leaves the other students' totals alone,
        but a grading that staff fill in by hand counts.
        """
        cells, graded = load_cells(columns), _gradings_with_results(columns.course)
        for one in columns.gradings:
            if one.pk not in graded:
                with_grade = sum(one.pk in cells.get(person, {}) for person in enrolled)
                if 2 * with_grade > len(enrolled):
                    graded.add(one.pk)
        return cls(columns.gradings, cells, frozenset(one.pk for one in columns.gradings) & graded)

    @classmethod
    def of_student(cls, person: Enrolment) -> Gradebook:
        """Load one student's grades. Of the other students, it reads only who has a grade."""
        columns = Columns.of(person.course, person.pk)
        graded = _gradings_with_results(columns.course)
        graded |= _filled_by_hand(
            columns, [one.pk for one in columns.gradings if one.pk not in graded]
        )
        cells = {person.pk: load_cells(columns).get(person.pk, {})}
        return cls(columns.gradings, cells, frozenset(one.pk for one in columns.gradings) & graded)

    @classmethod
    def of_grades(
        cls, grading: Grading, grades: Iterable[Grade], unreleased: Collection[int] = ()
    ) -> Gradebook:
        """Return a gradebook with only one grading's `grades`. `unreleased` has enrolment IDs."""
        cells = {
            one.person_id: {grading.pk: Cell.of(one, is_published=one.person_id not in unreleased)}
            for one in grades
        }
        return cls(list(grading.course.gradings.all()), cells, frozenset([grading.pk]))

    def current(self) -> Gradebook:
        """Return the gradebook with every cell's latest grade, which a release would give."""
        cells = {person: latest(own) for person, own in self.cells.items()}
        return Gradebook(self.gradings, cells, self.graded)

    def released(self, course: int) -> Gradebook:
        """Return the gradebook with only the grades that students see."""
        hidden = selectors.hidden(course)
        cells = {
            who: {pk: c for pk, c in own.items() if c.is_published and (pk, who) not in hidden}
            for who, own in self.cells.items()
        }
        with_grades = {pk for own in cells.values() for pk in own}
        return Gradebook(self.gradings, cells, self.graded & with_grades)

    @cached_property
    def disqualified(self) -> disqualifications.ByStudent:
        return disqualifications.of_course(self.gradings[0].course_id) if self.gradings else {}

    @cached_property
    def counted(self) -> list[Grading]:
        return [one for one in self.gradings if one.weight and one.pk in self.graded]

    @cached_property
    def pending(self) -> list[Grading]:
        return [one for one in self.gradings if one.weight and one.pk not in self.graded]

    @property
    def unweighted(self) -> list[Grading]:
        """The gradings that would count by now, if staff had given them a weight."""
        return [one for one in unanswered(self.gradings) if one.pk in self.graded]

    @property
    def weight_sum(self) -> Decimal:
        return weight_sum(self.gradings)

    @cached_property
    def weighting(self) -> Weighting:
        """Each grading's share of the total, for a student who is excused from none."""
        return Weighting(self.counted, self.weight_sum)

    @property
    def counted_share(self) -> Decimal:
        return self.weighting.most

    @cached_property
    def total_obstacle(self) -> str:
        """The reason why there is no total, or "" if there is one."""
        if not self.weight_sum:
            return "There is no total, because no weights have been set."
        if not self.counted:
            return "There is no total yet, because no weighted column has been graded."
        return ""

    def total(self, own: Mapping[int, Cell]) -> Total | None:
        if self.total_obstacle:
            return None
        return total_of(own, self.gradings, self.counted, self.pending)


@dataclass(frozen=True)
class Row:
    person: Enrolment
    team: str  # the student's current team
    cells: Mapping[int, Cell]
    total: Total | None


def students(course: Course, *, has_left: bool = False) -> QuerySet[Enrolment]:
    found = people(course, "left" if has_left else "").filter(role=CourseRole.STUDENT)
    return found.select_related(None).select_related("user")


def rows_of(book: Gradebook, enrolments: Iterable[Enrolment]) -> list[Row]:
    """Return a gradebook row for each enrolment. Each needs the `team_name` annotation."""
    rows = []
    for person in enrolments:
        own = book.cells.get(person.pk, {})
        rows.append(Row(person, vars(person)["team_name"] or "", own, book.total(own)))
    return rows


def row_of(person: Enrolment) -> tuple[Gradebook, Row]:
    """Return a gradebook of just this student, and their row, whose team name is left empty."""
    book = Gradebook.of_student(person)
    own = book.cells[person.pk]
    return book, Row(person, "", own, book.total(own))


def load_rows(
    columns: Columns, book: Gradebook, keys: Sequence[int], *, has_left: bool
) -> list[Row]:
    """Return the rows of the enrolments in `keys`, in that order."""
    found = students(columns.course, has_left=has_left).order_by().in_bulk(keys)
    return rows_of(book, (found[pk] for pk in keys if pk in found))


def _gradings_with_results(course: Course) -> set[int]:
    """Return the IDs of the gradings with a grade that does not come from overrides alone."""
    calculated = CalculatedGrade.objects.filter(grading=OuterRef("pk"))
    published = Grade.objects.filter(
        Q(base_reason=None) | Q(base_value__isnull=False), grading=OuterRef("pk")
    )
    found = course.gradings.filter(Exists(calculated) | Exists(published))
    return set(found.values_list("pk", flat=True))


def _filled_by_hand(columns: Columns, gradings: list[int]) -> set[int]:
    """Return those of the `gradings` in which more than half of the students have a grade."""
    if not gradings:
        return set()
    enrolled = columns.course.enrolments.filter(role=CourseRole.STUDENT, has_left=False)
    theirs = Q(grading__in=gradings, person__in=enrolled)
    grades, changes = (
        rows.filter(theirs).values_list("grading", "person")
        for rows in (Grade.objects, Override.objects)
    )
    pairs = set(grades.union(changes).order_by())
    for pk in columns.overrides.keys() & set(gradings):
        pairs.update((pk, person) for person in columns.overrides[pk].members)
    students = enrolled.count()
    return {pk for pk, count in Counter(pk for pk, _ in pairs).items() if 2 * count > students}
