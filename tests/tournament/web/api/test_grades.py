"""Tests for gradings and grades in the API."""

from datetime import timedelta
from decimal import Decimal

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.classroom.grades.publishing import override
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent, enter_teams, finish_job, make_tournament
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.test_tournament_management import invalid_fields, post
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.selectors import export_rows
from tournament.classroom.teams.membership import create_team
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import HIDDEN, Tournament

pytestmark = pytest.mark.django_db


@pytest.fixture
def staff(ada):
    return api_client(ada)


@pytest.fixture
def cup(bobs_team, eves_team):
    """A finished tournament that bob's team has won."""
    tournament = make_tournament("Cup", state="finished")
    for team in (bobs_team, eves_team):
        add_agent(team)
    (job,) = enter_teams(tournament, [bobs_team, eves_team])
    finish_job(job, "first" if job.first.team == bobs_team else "second")
    return tournament


@pytest.fixture
def grading(staff, cup):
    """A scheme that gives bob 100 and eve 40."""
    response = add_scheme(staff, marks={"participation": 40, "rank": 60})
    return Grading.objects.get(pk=response.json()["id"])


def add_scheme(client, **rules):
    return post(client, "/tournaments/cup/gradings", **rules)


def publish(client, grading, **options):
    return post(client, f"/gradings/{grading.pk}/publish", **options)


def by_student(client, path):
    return {one["student"]["full_name"]: one for one in client.get(API + path).json()["items"]}


def published():
    return {str(one.person): one.value for one in Grade.objects.all()}


def test_a_scheme_has_the_defaults_of_the_page(staff, cup):
    created = add_scheme(staff).json()
    assert (created["name"], created["out_of"], created["unpublished_changes"]) == ("Cup", 100, 2)
    assert Grading.objects.get().parts == parts_of(points=100)
    (listed,) = staff.get(f"{API}/courses/first/gradings").json()["items"]
    assert listed.items() <= created.items()


def test_marks_for_baselines(staff, cup, eves_team):
    Team.objects.filter(pk=eves_team.pk).update(is_baseline=True)
    marks = {"baselines_beaten": 10.5, "thresholds": {eves_team.slug: 1.25}}
    assert add_scheme(staff, marks=marks, confidence=60).json()["out_of"] == 11.75
    assert Grading.objects.get().parts == parts_of(
        baselines_beaten=Decimal("10.5"),
        baselines=[eves_team.pk],
        thresholds={eves_team.pk: Decimal("1.25")},
    )


def test_the_default_marks_are_shared_among_the_baselines_that_play(staff, cup, eves_team):
    Team.objects.filter(pk=eves_team.pk).update(is_baseline=True)
    add_scheme(staff)
    assert Grading.objects.get().parts == parts_of(baselines_beaten=100, baselines=[eves_team.pk])


def test_invalid_rules_are_named_as_in_the_request(staff, cup, bobs_team):
    for rules, field in [
        ({"marks": {}}, "marks.points"),
        ({"marks": {"rank": 1e300}}, "marks.rank"),
        ({"marks": {"rank": 1.125}}, "marks.rank"),
        ({"marks": {"rank": 1, "baselines_beaten": 5}}, "marks.baselines_beaten"),
        ({"marks": {"thresholds": {bobs_team.slug: 5}}}, f"marks.thresholds.{bobs_team.slug}"),
        ({"late_penalty": -1}, "late_penalty"),
        ({"name": "\0"}, "name"),
    ]:
        assert invalid_fields(add_scheme(staff, **rules)) == {field}, rules
    assert not Grading.objects.exists()


def test_students_see_only_their_own_published_grades(staff, grading, eve):
    student, url = api_client(eve, "read"), f"{API}/courses/first/my-grades"
    assert student.get(url).json()["items"] == []
    assert publish(staff, grading).json()["changed"] == 2
    assert publish(staff, grading).json()["changed"] == 0
    Grading.objects.update(weight=None)
    (own,) = student.get(url).json()["items"]
    assert (own["grade"]["value"], own["weight"], own["rules"]) == (40, None, [])
    Grading.objects.update(weight=100)
    assert student.get(url).json()["total"] == {"value": 40, "out_of": 100}
    Tournament.objects.update(shown_until=HIDDEN)
    assert student.get(url).json() == {"count": 0, "next": None, "items": [], "total": None}


def test_grades_of_hidden_results_are_not_published(staff, grading):
    Tournament.objects.update(shown_until=HIDDEN)
    assert staff.get(f"{API}/gradings/{grading.pk}").json()["obstacle"]
    assert problem_of(publish(staff, grading, confirm=True)) == (409, "refused")


def test_changing_a_published_grade_needs_confirmation(staff, grading, ada, eve, client_of):
    publish(staff, grading)
    digest = staff.get(f"{API}/gradings/{grading.pk}").json()["digest"]
    override(client_of(ada), grading, eve, 30)
    grades = by_student(staff, f"/gradings/{grading.pk}/grades")
    assert {name: one["published"]["value"] for name, one in grades.items()} == {
        row["full_name"]: row["grade"] for row in export_rows(Grading.objects.get(), released=True)
    }
    assert grades["eve"]["current"]["value"] == 30
    for flag in ("is_outdated", "is_overridden"):
        assert (grades["bob"][flag], grades["eve"][flag]) == (False, True)
    assert problem_of(publish(staff, grading)) == (409, "confirmation-required")
    assert problem_of(publish(staff, grading, confirm=True, digest=digest)) == (409, "refused")
    assert published() == {"bob": 100, "eve": 40}
    assert publish(staff, grading, confirm=True).json()["lowered"] == 1


def test_a_recalculation_lowers_no_published_grade(staff, grading):
    publish(staff, grading)
    Grading.objects.update(parts=parts_of(participation=10, rank=90))
    assert publish(staff, grading, confirm=True).json()["kept"] == 1
    assert published() == {"bob": 100, "eve": 40}
    assert by_student(staff, f"/gradings/{grading.pk}/grades")["eve"]["is_kept"]


def test_a_team_with_an_open_extension_is_published_only_on_request(staff, grading, cup, eves_team):
    cup.extensions.create(team=eves_team, until=timezone.now() + timedelta(days=1))
    assert publish(staff, grading).json()["left_out"] == 1
    assert published() == {"bob": 100}
    assert problem_of(publish(staff, grading, teams=[])) == (409, "refused")
    publish(staff, grading, teams=[eves_team.slug])
    assert published() == {"bob": 100, "eve": 40}


def test_outdated_calculations_are_not_listed(staff, grading, eves_team):
    Grading.objects.update(
        parts=parts_of(baselines_beaten=10, baselines=[eves_team.pk]), confidence=90
    )
    assert problem_of(staff.get(f"{API}/gradings/{grading.pk}/grades")) == (409, "grades-pending")
    assert staff.get(f"{API}/courses/first/gradebook").json()["calculating"] == [grading.pk]


def test_the_gradebook_has_no_total_where_a_grade_is_missing(staff, grading, vic):
    Grading.objects.update(weight=None)
    assert staff.get(f"{API}/courses/first/gradebook").json()["total_obstacle"]
    Grading.objects.update(weight=100)
    rows = by_student(staff, "/courses/first/gradebook")
    assert (rows["eve"]["total"], rows["vic"]["total"]) == ({"value": 40, "out_of": 100}, None)
    assert [(one["grading"], one["is_published"]) for one in rows["eve"]["grades"]] == [
        (grading.pk, False)
    ]
    assert not by_student(staff, "/courses/first/gradebook?has_left=true")


def test_an_assistant_reads_grades_but_does_not_publish_them(grading, vic, course):
    appoint(course=course.pk, user=vic, role="assistant")
    assistant = api_client(vic)
    assert len(by_student(assistant, f"/gradings/{grading.pk}/grades")) == 2
    assert problem_of(publish(assistant, grading)) == (403, "forbidden")
    assert problem_of(add_scheme(assistant)) == (403, "forbidden")


def test_the_lists_make_no_more_queries_as_they_grow(staff, grading, cup, bob, make_user):
    paths = ["gradings", "gradebook", "my-grades"]
    urls = [f"{API}/courses/first/{path}" for path in paths]
    urls += [f"{API}/gradings/{grading.pk}/grades", f"{API}/tournaments/cup/extensions"]
    clients = {url: api_client(bob) if "my-" in url else staff for url in urls}

    def grow(name):
        team = create_team(user=make_user(name), name=name, course=FIRST)
        cup.extensions.create(team=team, until=timezone.now(), outcome="Ended.")
        add_scheme(staff, name=name, is_shown_to_students=True)
        Grading.objects.update(absent_get_zero=True)
        for column in Grading.objects.all():
            assert publish(staff, column).status_code == 200
            calculated.refresh(column)

    def queries(url):
        clients[url].get(url)
        with CaptureQueriesContext(connection) as captured:
            assert clients[url].get(url).status_code == 200
        return len(captured)

    grow("ann")
    before = list(map(queries, urls))
    grow("ben")
    assert list(map(queries, urls)) == before
