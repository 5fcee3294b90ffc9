"""Endpoints for reading grades."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import HttpRequest
from ninja import Field, Query, Router, Schema

from tournament.classroom.grades import calculated, disqualifications, models, selectors
from tournament.classroom.grades.comparison.preview import Change
from tournament.classroom.grades.disqualifications import ByStudent
from tournament.classroom.grades.gradebook import listing, table, totals
from tournament.classroom.grades.gradebook.cells import Columns, latest
from tournament.classroom.grades.gradebook.student import Item, report_for
from tournament.classroom.grades.gradebook.table import Row, load_rows
from tournament.classroom.grades.rules import Mark
from tournament.classroom.grades.sending_guard import sending_obstacles
from tournament.domain.courses.models import Enrolment
from tournament.domain.permissions import Resource
from tournament.web.api.access import BearerToken
from tournament.web.api.pagination import Page, PageQuery, paginate
from tournament.web.api.problems import Problem
from tournament.web.api.schemas import TeamReference
from tournament.web.common.access import SignedInRequest
from tournament.web.common.current_course import course_of
from tournament.web.grades.views import get_grading

router = Router(tags=["Grades"])
_PROVISIONAL = "Whether the grade still follows a series' results, up or down."
_DISQUALIFIED = "The names of the tournaments from which the student's team was disqualified."


class GradedStudent(Schema):
    id: int = Field(description="Identifies the student within the course.")
    full_name: str
    email: str
    login: str = Field(description="The login from the roster, or empty.")
    number: str = Field(description="The student number from the roster, or empty.")
    has_left: bool


class Marks(Schema):
    value: float
    out_of: float


class ExplainedMarks(Marks):
    explanation: str
    is_provisional: bool = Field(description=_PROVISIONAL)
    is_excused: bool = Field(description="If true, `value` is not a grade and does not count.")


class Grade(Schema):
    """One student's grade under a grading."""

    student: GradedStudent
    team: TeamReference | None = Field(description="The team that the student is graded with.")
    published: ExplainedMarks | None = Field(description="The grade that the student sees.")
    current: ExplainedMarks | None = Field(
        description="The grade that publishing would give now, with overrides."
    )
    is_outdated: bool = Field(description="Whether publishing would change the published grade.")
    is_overridden: bool = Field(description="Whether an override applies to `current`.")
    is_kept: bool = Field(
        description="Whether `current` keeps a published result that a recalculation would lower."
    )
    disqualified_from: list[str] = Field(description=_DISQUALIFIED)


class GradebookGrade(Marks):
    """The published grade, or else the calculated grade with overrides."""

    grading: int = Field(description="The grading's ID.")
    current: Marks | None = Field(description="The grade that publishing would give now.")
    is_published: bool
    is_excused: bool = Field(description="If true, `value` is not a grade and does not count.")
    is_overridden: bool
    is_outdated: bool = Field(description="Whether publishing would change the published grade.")
    is_kept: bool = Field(description="Whether the grade is kept above the recalculated one.")
    is_provisional: bool = Field(description=_PROVISIONAL)


class GradebookRow(Schema):
    student: GradedStudent
    team_name: str | None = Field(description="The name of the student's current team.")
    disqualified_from: list[str] = Field(description=_DISQUALIFIED)
    grades: list[GradebookGrade]
    total: Marks | None = Field(
        description="The weighted total of each `value` in the columns graded so far."
        " Null if one of those grades is missing, or if the gradebook has no total."
    )
    current_total: Marks | None = Field(
        description="Like `total`, but of the `current` grades, as the gradebook's page shows it."
    )


class Gradebook(Page[GradebookRow]):
    total_obstacle: str = Field(description="The reason why there are no totals, or empty.")
    calculating: list[int] = Field(
        description="The IDs of the gradings whose unpublished grades are being recalculated."
    )


class GradebookQuery(PageQuery):
    has_left: bool = Field(False, description="List the students who have left the course instead.")
    confirm: bool = Field(False, description="Give totals that leave out columns without a weight.")


class OwnGrade(Schema):
    """A grading in which you have a published grade, or whose rules you may read."""

    name: str
    grade: ExplainedMarks | None
    weight: float | None = Field(description="The share of the term's total, in percent.")
    rules: list[str] = Field(description="Empty unless the staff show the rules to students.")
    changes: list[str] = Field(description="The steps from your earlier grade, with their effects.")


class OwnGrades(Page[OwnGrade]):
    total: Marks | None = Field(description="The weighted total of your published grades.")


@router.get("/gradings/{int:id}/grades", auth=BearerToken(Resource.STAFF), response=Page[Grade])
def list_grades(request: HttpRequest, id: int, query: Query[PageQuery]) -> dict[str, Any]:
    """List the students who have or would get a grade under a grading, best team first.

    While the grades are being recalculated, the response is 409 with the code `grades-pending`.
    """
    grading = get_grading(id)
    preview = selectors.preview_of(grading)
    if preview.is_pending:
        detail = "The grades are being calculated. Try again in a moment."
        raise Problem(409, "grades-pending", detail, {"Retry-After": "5"})
    disqualified = disqualifications.of_course(grading.course_id)
    describe = partial(_grade, disqualified)
    return paginate(request, query, preview.rows, lambda rows: map(describe, rows))


@router.get(
    "/courses/{slug:course}/gradebook", auth=BearerToken(Resource.STAFF), response=Gradebook
)
def get_gradebook(
    request: HttpRequest, course: str, query: Query[GradebookQuery]
) -> dict[str, Any]:
    """List a course's students by name, each with their grades and weighted total."""
    columns = Columns.of(course_of(request))
    people = listing.find_students(columns.course)
    book = listing.summary_of(columns, people).book
    if query.has_left:
        people = listing.find_students(columns.course, has_left=True)
    rows = partial(load_rows, columns, book, has_left=query.has_left)
    obstacles = [] if query.confirm else sending_obstacles(book, is_for_staff=True)
    describe = partial(_gradebook_row, book, has_total=not obstacles)
    return {
        **paginate(request, query, people, lambda keys: map(describe, rows(keys))),
        "total_obstacle": " ".join(map(str, obstacles)) or book.total_obstacle,
        "calculating": sorted(calculated.pending_gradings(columns.course.pk)),
    }


@router.get(
    "/courses/{slug:course}/my-grades", auth=BearerToken(Resource.ACCOUNT), response=OwnGrades
)
def list_my_grades(
    request: SignedInRequest, course: str, query: Query[PageQuery]
) -> dict[str, Any]:
    """List your published grades, newest grading first, and then the announced gradings."""
    report = report_for(request.user.pk, course_of(request))
    total = report.total
    describe = partial(_own_grade, shows_weight=total is not None)
    return {
        **paginate(request, query, report.items, lambda items: map(describe, items)),
        "total": _marks(total) if total and total.parts else None,
    }


def _student(person: Enrolment) -> GradedStudent:
    return GradedStudent(
        id=person.pk,
        full_name=str(person),
        email=person.address,
        login=person.login,
        number=person.number,
        has_left=person.has_left,
    )


def _marks(marks: totals.Marks) -> Marks:
    return Marks(value=float(marks.value), out_of=float(marks.most))


def _explained(grade: models.Grade | Mark | None) -> ExplainedMarks | None:
    if grade is None:
        return None
    marks = _marks(grade).model_dump()
    return ExplainedMarks(
        **marks,
        explanation=grade.explanation.text,
        is_excused=grade.is_excused,
        is_provisional=grade.is_provisional,
    )


def _grade(disqualified: ByStudent, row: Change) -> Grade:
    new = row.new
    return Grade(
        student=_student(row.person),
        team=TeamReference.from_orm(row.team) if row.team else None,
        published=_explained(row.old),
        current=_explained(new),
        is_outdated=bool(row.old) and row.is_changed,
        is_overridden=bool(new and new.overrides),
        is_kept=row.is_kept,
        disqualified_from=[one.name for one in disqualified.get(row.person.pk, ())],
    )


def _gradebook_row(book: table.Gradebook, row: Row, *, has_total: bool) -> GradebookRow:
    current = latest(row.cells)
    total, current_total = (
        _marks(one) if has_total and one and one.is_complete else None
        for one in (row.total, book.total(current))
    )
    return GradebookRow(
        student=_student(row.person),
        team_name=row.team or None,
        disqualified_from=[one.name for one in book.disqualified.get(row.person.pk, ())],
        grades=[
            GradebookGrade(
                grading=pk,
                out_of=float(cell.most),
                current=_marks(current[pk]) if pk in current else None,
                **cell._asdict(),
            )
            for pk, cell in sorted(row.cells.items())
        ],
        total=total,
        current_total=current_total,
    )


def _own_grade(item: Item, *, shows_weight: bool) -> OwnGrade:
    steps = item.grade.changes["steps"] if item.grade and item.grade.changes else []
    return OwnGrade(
        name=item.grading.name,
        grade=_explained(item.grade),
        weight=float(item.share) if shows_weight and item.share else None,
        rules=item.rules,
        changes=[": ".join(filter(None, (one["text"], one["shown"]))) for one in steps],
    )
