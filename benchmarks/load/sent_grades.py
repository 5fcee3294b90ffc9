"""Test data: a course in three sections of a learning platform that has all of its grades."""

from __future__ import annotations

from decimal import Decimal

from django.db import transaction
from django.db.models.functions import Cast

from tournament.classroom.grades import released
from tournament.classroom.lti.models import Connection, Platform, SectionMember, SentGrade
from tournament.classroom.marks.text import rounded
from tournament.core.database.fields import ExactField
from tournament.domain.courses.models import Course, GradesSent

MAXIMUM = Decimal(100)


@transaction.atomic
def create(course: Course, *, sends_total: bool) -> None:
    """Replace the course's sections. They get either each released column, or the total."""
    Connection.objects.all().delete()
    Course.objects.update(grades_sent=GradesSent.TOTAL if sends_total else GradesSent.COLUMNS)
    platform, _ = Platform.objects.get_or_create(name="Moodle")
    course.enrolments.update(lti_id=Cast("pk", ExactField(max_length=20)))
    people = list(course.enrolments.values_list("pk", flat=True))
    columns = list(course.gradings.exclude(published_at=None).values_list("pk", flat=True))
    values = (
        {None: released.total_values(course, missing_as_zero=True)}
        if sends_total
        else released.column_values(course.pk, columns)
    )
    for number in range(3):
        section = Connection.objects.create(course=course, platform=platform, context_id=number)
        own = people[number::3]
        SectionMember.objects.bulk_create(
            SectionMember(connection=section, user_id=pk) for pk in own
        )
        for key, found in values.items():
            transfer = section.transfers.create(
                grading_id=key, maximum=MAXIMUM, missing_as_zero=True, state="done"
            )
            graded = ((pk, found.grades[pk]) for pk in own if pk in found.grades)
            SentGrade.objects.bulk_create(
                SentGrade(
                    transfer=transfer,
                    person_id=pk,
                    state=SentGrade.State.CONFIRMED,
                    **dict.fromkeys(("value", "stored", "seen"), rounded(value * MAXIMUM / most)),
                )
                for pk, (value, most, *_) in graded
            )
