"""Tests for deleting an archived course."""

from __future__ import annotations

import pytest
from django.test import Client
from django.urls import resolve

from tests.tournament.classroom.deletion.rows import all_rows, fill_remaining_tables
from tests.tournament.domain.filled_course import LAYOUT, PUBLISHED, RESTRICTED, fill_course
from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_tournament,
    store_totals,
)
from tests.tournament.simulated_term import update_ratings
from tests.tournament.url_samples import fetch, sample_paths
from tournament.classroom.accounts import make_instructor
from tournament.classroom.courses.lifecycle import archive, create_course, reopen
from tournament.classroom.deletion import courses, tables
from tournament.classroom.practice import opponents
from tournament.classroom.practice.models import Practice, PracticeMatch
from tournament.classroom.teams.membership import create_team
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning.drafts import create_tournament
from tournament.processes.periodic_tasks import run_due_actions
from tournament.urls import COURSE_URLS
from tournament.volunteers.models import Host, Volunteer
from tournament.web.common.private_courses import is_open_view

pytestmark = pytest.mark.django_db

URL = "/courses/first/instructor/course/delete/"
LABELS = [
    *(*tables.RESULTS, *tables.ENTRIES, *tables.PEOPLE, *tables.TOTALS),
    *(*tables.DERIVED, *tables.PRACTICE, *tables.TEAMS, "courses.Course"),
]


@pytest.fixture
def oda(course, make_user):
    """Return the owner of the default course."""
    user = make_user("oda")
    appoint(course=course, user=user, role="owner")
    return user


@pytest.fixture
def samples(course, oda, ida, job, bob, eve, vic, make_user):
    """Put a row of the default course in every table, archive it, and return its URL samples."""
    found = fill_course(course, job, member=bob, rival=eve, invitee=make_user("ivy"), volunteer=vic)
    fill_remaining_tables(course, job, bob)
    volunteer = Volunteer.objects.get(user=vic)
    volunteer.offered_to.add(course)
    volunteer.exempt_in.add(course)
    Tournament.objects.filter(state="running").update(state="cancelled")
    Course.objects.update(archived_at=job.finished_at)
    return found


@pytest.fixture
def next_course(samples, ida):
    return create_course(name="Robotics", owner=ida)


def play_in(course, user):
    """Play a rated tournament between the user's new team and a baseline, and return the team."""
    own = create_team(user=user, name="Robots", course=course)
    baseline = Team.objects.create(course=course, name="Wall", slug="wall", is_baseline=True)
    for team in (own, baseline):
        Check.objects.create(agent=add_agent(team), state="done")
    cup = make_tournament("Robot cup", state="finished", course=course)
    finish_job(*enter_teams(cup, [own, baseline]))
    store_totals(cup)
    update_ratings()
    return own


@pytest.mark.database
def test_all_rows_of_the_course_go_and_those_of_another_stay(
    samples, course, oda, ida, bob, monkeypatch
):
    monkeypatch.setattr(tables, "BATCH_SIZE", 4)
    own = all_rows()
    assert [label for label in LABELS if not own[label]] == []
    robotics = create_course(name="Robotics", owner=ida, anyone_joins=True)
    play_in(robotics, bob)
    both, hosts = all_rows(), list(Host.objects.values())
    courses.delete_course(course=course, actor=oda)
    for _ in range(200):  # each call starts afresh, as it does after the master was killed
        for hidden in courses.hidden():
            courses.remove_rows(hidden, seconds=0)
    left = all_rows()
    for label in LABELS:
        assert left[label] == [row for row in both[label] if row not in own[label]], label
    people = {row["id"] for row in both["accounts.User"] if not row["is_placeholder"]}
    assert set(User.objects.values_list("pk", flat=True)) == people
    assert list(Host.objects.values()) == hosts


@pytest.mark.parametrize("is_removed", [False, True])
def test_no_url_shows_anything_of_a_deleted_course(
    is_removed, samples, next_course, course, oda, ida, bob, vic, client_of
):
    play_in(next_course, ida)
    courses.delete_course(course=course, actor=oda)
    if is_removed:
        courses.remove_rows(course, seconds=3600)
    names = ("Night Owls", "Early Birds", "Spring cup", "spring-cup", *PUBLISHED, *RESTRICTED)
    paths = sample_paths(COURSE_URLS, samples)
    open_paths = ["/courses/", *(path for path in paths if is_open_view(resolve(path)))]
    wrong = []
    for user, visited in ((ida, paths), (bob, open_paths), (vic, open_paths)):
        client = client_of(user)
        assert client.get("/").status_code == 200
        assert client.get("/courses/first/").status_code == 404
        for path in visited:
            text = fetch(client, path)[1]
            wrong += [f"{path}: {name}" for name in names if name in text and name not in path]
    assert wrong == []


def test_the_owner_deletes_it_and_the_master_removes_it(
    course, oda, ada, bob, robotics, ida, client_of
):
    archive(course=course)
    owner = client_of(oda)
    assert URL in owner.get("/courses/first/instructor/course/").text
    assert owner.get(URL).context["teaches_no_other"]
    assert owner.post(URL, {"name": "Robotics"}).status_code == 422
    assert owner.post(URL, {"name": "pacman"}, follow=True).status_code == 200
    run_due_actions()
    assert list(Course.objects.all()) == [robotics]
    clients = [*map(client_of, (oda, ada, bob, ida)), Client()]
    records = [len(client.get("/courses/").context["deleted"]) for client in clients]
    assert records == [1, 1, 0, 0, 0]
    assert list(User.objects.filter(role="instructor")) == [ida]
    assert Client().get("/leaderboard/").context["here"].course == robotics
    archive(course=robotics)
    assert make_instructor(name="bob").enrolments.get().course == robotics


def test_an_active_course_and_the_last_course_are_refused(course, oda, ida, client_of):
    archive(course=course)
    assert client_of(oda).post(URL, {"name": course.name}).status_code == 422
    robotics = create_course(name="Robotics", owner=ida)
    with pytest.raises(Refusal):
        courses.delete_course(course=robotics, actor=ida)
    archive(course=robotics)
    courses.delete_course(course=robotics, actor=ida)
    assert client_of(oda).post(URL, {"name": course.name}).status_code == 422
    assert list(courses.hidden()) == [robotics]


def test_a_deleted_course_cannot_be_reopened_and_its_urls_are_not_reused(
    course, oda, robotics, ida
):
    cup = create_tournament(name="Cup", actor=ida, course=robotics, layouts=["one"])
    archive(course=robotics)
    courses.delete_course(course=robotics, actor=ida)
    reopen(course=robotics)
    assert courses.hidden()[0].archived_at
    with pytest.raises(Refusal):
        appoint(course=robotics, user=oda, role="owner")
    second = create_course(name="Robotics", owner=oda)
    run_due_actions()
    third = create_course(name="Robotics!", owner=oda)
    assert len({robotics.slug, second.slug, third.slug}) == 3
    assert create_tournament(name="Cup", actor=oda, layouts=["one"], course=FIRST).slug != cup.slug


@pytest.mark.parametrize("helps_elsewhere", [False, True])
def test_a_volunteer_stays_approved_only_for_other_courses(
    helps_elsewhere, next_course, course, oda, vic
):
    if helps_elsewhere:
        vic.volunteer.courses.add(next_course)
    courses.delete_course(course=course, actor=oda)
    assert Volunteer.objects.get(user=vic).admitted == helps_elsewhere


def test_practice_against_one_of_its_submissions_can_still_be_watched(
    next_course, course, oda, ida, client_of
):
    team, published = play_in(next_course, ida), Agent.objects.get(published=True)
    assert str(published.pk) in {
        one.key for one in opponents.available_to(team)[opponents.PUBLISHED]
    }
    practice, match = Practice.objects.get(), PracticeMatch.objects.get()
    Practice.objects.update(
        team=team, agent=team.agents.get(), opponents=[str(published.pk)], boards=[["own", LAYOUT]]
    )
    courses.delete_course(course=course, actor=oda)
    assert opponents.PUBLISHED not in opponents.available_to(team)
    courses.remove_rows(course, seconds=3600)
    for url in ("/my-team/practice/", practice.get_absolute_url(), match.get_absolute_url()):
        assert client_of(ida).get(url).status_code == 200
    with pytest.raises(store.Missing):  # which ends the request with an explanation
        opponents.by_key([str(published.pk)])[str(published.pk)].archive_sha256()
