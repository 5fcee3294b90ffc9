"""Tests that pages offer the step that helps, and say what an action ends."""

import pytest

from tests.tournament.classroom.grades.publishing import publish
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_tournament
from tests.tournament.page_forms import visit
from tests.tournament.web.season.league import League, submit
from tournament.classroom.courses import lifecycle
from tournament.classroom.grades.models import Grading
from tournament.classroom.teams import membership
from tournament.domain.courses.enrolment import appoint
from tournament.domain.tournaments.models import Tournament


@pytest.fixture
def staff(ada, course, client_of):
    appoint(course=course, user=ada, role="owner")
    return client_of(ada)


def yellow(staff):
    buttons = visit(staff, "/instructor/").tree.xpath("//main//a[contains(@class, 'button-main')]")
    return [one.text_content().strip() for one in buttons]


def test_a_start_is_suggested_only_once_teams_have_code(
    staff, course, make_user, make_team, runtime_image
):
    make_tournament("Midterm", all_ready=True)
    assert yellow(staff) == ["Import a roster"]
    students = [make_user(name) for name in ("kim", "lee", "max")]
    assert yellow(staff) == []
    lifecycle.change_course(course=course, students_choose_teams=False)
    assert yellow(staff) == ["Assign teams"]
    lifecycle.change_course(course=course, students_choose_teams=True)
    teams = [make_team(f"Team {one}", one) for one in students]
    submit(teams[0])
    assert yellow(staff) == []
    submit(teams[1])
    assert yellow(staff) == ["Start Midterm"]


def test_archiving_names_the_schedules_that_it_ends(staff, clock, rivals, course):
    League(clock, staff)
    make_tournament("Final", starts_itself=True)
    text = visit(staff, "/instructor/course/").tree.get_element_by_id("archive").text_content()
    assert (course.series.get().name in text, "Final" in text) == (True, True)


def test_a_student_without_a_team_finds_their_grades(staff, job, bob, bobs_team, course, client_of):
    Tournament.objects.update(state="finished")
    publish(
        staff,
        Grading.objects.create(
            tournament=job.tournament, name="Cup", parts=parts_of(participation=10)
        ),
    )
    membership.leave(user=bob, course=course)
    assert visit(client_of(bob), "/my-team/").tree.xpath("//main//a[@href='/my-team/grades/']")
