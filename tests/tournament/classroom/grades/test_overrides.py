"""Tests for overriding the grade of a student or team."""

from decimal import Decimal

import pytest
from django.utils import timezone

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import (
    override,
    page_of,
    preview,
    publish,
    remove_override,
    todo_items,
)
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tournament.classroom.grades import overrides
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.rules import decide
from tournament.classroom.grades.selectors import export_rows
from tournament.classroom.privacy.deletion import delete_person
from tournament.domain.agents.models import Membership
from tournament.domain.courses.models import Course


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def grading(rivals, vic):
    """A scheme that gives bob 100 and eve 60. vic has no team."""
    tournament = started_tournament(list(rivals))
    play_to_completion()
    return Grading.objects.create(
        tournament=tournament, name="Cup", parts=parts_of(participation=60, rank=40)
    )


@pytest.mark.database
def test_a_students_override_applies_after_the_teams_and_is_explained(
    grading, staff, rivals, eve, client_of, course
):
    override(staff, grading, eve, "-2,5", "adjust", comment="Missed the <b>demo")
    override(staff, grading, rivals[1], 80)
    assert [row["grade"] for row in export_rows(grading)] == [100, 77.5]
    assert publish(staff, grading) == {"bob": 100, "eve": 77.5}
    page = client_of(eve).get("/my-team/grades/").text
    assert page.index("Oral exam") < page.index("Missed the &lt;b&gt;demo")
    assert "Oral exam" in staff.get(page_of(grading, eve)).context["history"][0].sentence
    assert course.events.count() == 2


def test_an_override_reaches_a_published_grade_at_the_next_publication(grading, staff, eve, course):
    publish(staff, grading)
    override(staff, grading, eve, 30)
    assert grading.grades.get(person__user=eve).value == 60
    assert todo_items(course)
    assert publish(staff, grading)["eve"] == 30
    assert not todo_items(course)


def test_removing_an_override_restores_the_grade_without_it(grading, staff, eve, vic):
    for student in (eve, vic):
        override(staff, grading, student, 90)
    assert publish(staff, grading) == {"bob": 100, "eve": 90, "vic": 90}
    for student in (eve, vic):
        remove_override(staff, grading, student)
    assert len(preview(staff, grading).lowered) == 2
    assert publish(staff, grading) == {"bob": 100, "eve": 60}


@pytest.mark.parametrize(
    ("value", "fields", "expected"),
    [(-70, {}, 0), ("+50", {}, 100), (50, {"is_extra_credit": "on"}, 110)],
)
def test_adjusted_grades_stay_in_range(grading, staff, eve, value, fields, expected):
    override(staff, grading, eve, value, "adjust", **fields)
    assert publish(staff, grading)["eve"] == expected


def test_invalid_overrides_are_rejected(grading, staff, eve, ada):
    for value in (-1, 101, "+5", "NaN", "1e9", "", "1.234"):
        assert override(staff, grading, eve, value).status_code == 422
    assert override(staff, grading, eve, 0, "adjust").status_code == 422
    assert override(staff, grading, eve, 5, comment=" ").status_code == 422
    assert override(staff, grading, ada, 5).status_code == 422
    Course.objects.update(archived_at=timezone.now())
    assert override(staff, grading, eve, 5).status_code == 403
    assert not Override.objects.exists()


def test_the_second_editor_sees_the_first_value_and_keeps_their_entries(grading, staff, eve):
    override(staff, grading, eve, 71)
    page = override(staff, grading, eve, 85, comment="Second opinion", seen="")
    assert (page.status_code, Override.objects.get().value) == (409, 71)
    assert "71" in page.context["conflict"]
    assert "Second opinion" in page.text
    assert staff.post(page_of(grading, eve), {"remove": "old"}).status_code == 409
    staff.post(page_of(grading, eve), page.context["form"].data.dict())
    assert Override.objects.get().value == 85


@pytest.mark.database
def test_a_scheme_without_a_tournament_is_graded_by_overrides(
    rivals, staff, course, bob, vic, client_of, django_assert_num_queries
):
    grading = Grading.objects.create(course=course, name="Report", parts=parts_of(participation=10))
    assert publish(staff, grading) == {}
    override(staff, grading, rivals[0], 8)
    override(staff, grading, vic, 3, "adjust")
    with django_assert_num_queries(1):
        loaded = overrides.of_course(course.pk)[grading.pk]
        assert len(decide({}, {}, loaded, Decimal(10))) == 2
    assert publish(staff, grading) == {"bob": 8, "vic": 3}
    Membership.objects.filter(user=bob).delete()
    assert publish(staff, grading) == {"bob": 8, "vic": 3}
    assert "8.00 of 10" in client_of(bob).get("/my-team/grades/").text


def test_a_teams_override_skips_members_who_joined_after_the_start(grading, staff, rivals, vic):
    Membership.objects.create(team=rivals[1], user=vic, course=grading.course)
    override(staff, grading, rivals[1], 80)
    assert publish(staff, grading) == {"bob": 100, "eve": 80}


def test_an_override_is_scaled_with_the_maximum(grading, staff, eve):
    override(staff, grading, eve, 90)
    Grading.objects.update(parts=parts_of(participation=30, rank=20))
    assert publish(staff, grading) == {"bob": 50, "eve": 45}


@pytest.mark.database
def test_deleting_an_account_erases_its_overrides_from_the_log(grading, staff, rivals, eve, course):
    override(staff, grading, eve, 70, comment="In hospital")
    override(staff, grading, rivals[1], 70, comment="In hospital")
    publish(staff, grading)
    assert overrides.published_overrides([one.pk for one in grading.grades.all()]).count() == 1
    delete_person(user=eve)
    log = " ".join(event.sentence for event in course.events.all())
    assert not any(text in log for text in ("eve:", "hospital", rivals[1].name))
    assert not Override.objects.exists()
