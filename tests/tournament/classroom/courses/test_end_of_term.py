"""Tests for archiving a course and creating the next course."""

from __future__ import annotations

import pytest
from django.utils import timezone

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_tournament,
    store_totals,
)
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Tournament


@pytest.fixture
def owner(course, ada, client_of):
    appoint(course=course, user=ada, role="owner")
    return client_of(ada)


@pytest.fixture
def cup(bobs_team, eves_team):
    cup = make_tournament(state="finished")
    finish_job(*enter_teams(cup, [add_agent(team).team for team in (bobs_team, eves_team)]))
    store_totals(cup)
    return cup


def warns_about(owner, thing):
    return f'href="{thing.get_absolute_url()}"' in owner.get("/instructor/course/").text


def test_archiving_warns_about_hidden_results(owner, cup):
    assert not warns_about(owner, cup)
    Tournament.objects.update(shown_until=HIDDEN)
    assert warns_about(owner, cup)


def test_archiving_warns_about_an_open_extension(owner, cup, bobs_team):
    link = f'href="{cup.get_absolute_url()}teams/"'
    cup.extensions.create(team=bobs_team, until=timezone.now(), reason="ill")
    Tournament.objects.update(started_at=timezone.now())
    assert link in owner.get("/instructor/course/").text
    cup.extensions.update(outcome="Entered.")
    assert link not in owner.get("/instructor/course/").text


def test_archiving_warns_about_unpublished_grades_and_changes(owner, cup):
    grading = Grading.objects.create(
        tournament=cup, name="Contest", parts=parts_of(participation=5)
    )
    assert warns_about(owner, grading)
    Grading.objects.update(published_at=timezone.now())
    for grade in calculate_grades(grading):
        grade.save()
    assert not warns_about(owner, grading)
    Grading.objects.update(parts=parts_of(participation=6))
    assert warns_about(owner, grading)


@pytest.mark.parametrize("is_open", [True, False])
@pytest.mark.parametrize("query", ["", "?follows=1", "?follows=x"])
def test_the_form_for_the_next_course_is_private_and_keeps_who_forms_teams(owner, query, is_open):
    Course.objects.update(
        anyone_joins=is_open, is_private=not is_open, students_choose_teams=is_open
    )
    form = owner.get(f"/new-course/{query}").context["form"]
    assert form["access"].value() == "roster"
    assert form["students_choose_teams"].value() == is_open


def test_a_predecessor_never_opens_the_next_course(owner, course, ada):
    closed = create_course(name="Closed", owner=ada, anyone_joins=False)
    forms = [
        owner.get(f"/new-course/?follows={pk}").context["form"] for pk in (course.pk, closed.pk, "")
    ]
    assert [form["access"].value() for form in forms] == ["roster"] * 3
    assert not create_course(name="Next", owner=ada, follows=course).anyone_joins
    assert create_course(name="Open", owner=ada, follows=closed, anyone_joins=True).anyone_joins
