"""Tests that request every URL of the site, and look for names that the visitor may not see.

A URL with a new kind of parameter fails these tests until `samples` has a value for it.
"""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.db import transaction
from django.test import Client
from django.urls import path as route
from django.urls import resolve
from django.utils import timezone

from tests.tournament.factories import enter_teams, make_tournament, store_totals
from tests.tournament.url_samples import fetch, sample_paths
from tests.tournament.volunteers.boinc_factories import (
    make_host,
    make_returned_result,
    make_sent_result,
    make_volunteer,
    make_workunit,
)
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades.models import Grading
from tournament.classroom.practice.models import Practice
from tournament.classroom.series.models import Series
from tournament.classroom.teams.invitations import invite, revoke
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check, Membership
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import FIRST, Course, Enrolment
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament
from tournament.results.notices.models import Announcement
from tournament.results.notices.services import Notification, notify_users
from tournament.results.replays.models import Gif
from tournament.urls import COURSE_URLS, SITE_URLS
from tournament.web.common.private_courses import is_open_view

pytestmark = [pytest.mark.django_db, pytest.mark.slow]

LAYOUT = "%%%%%%%%\n%1 .. 2%\n%3 .. 4%\n%%%%%%%%"
REAL_NAME = "Quintavius"
MEMBER = ("quokka", REAL_NAME)
FILES = ("private picture", "private code")
COURSE = (*MEMBER, *FILES, "axolotl", "Night Owls", "Early Birds", "Spring cup", "Autumn cup")
SLUGS = ("night-owls", "early-birds", "spring-cup", "autumn-cup")


@pytest.fixture
def bob(make_user):
    return make_user("quokka", first_name=REAL_NAME)


@pytest.fixture
def eve(make_user):
    return make_user("axolotl")


@pytest.fixture
def visitor(make_user):
    """Return a user who is in no course, and whose computer plays the default course's matches."""
    user = make_user("vic")
    with transaction.atomic():
        lock(FIRST).enrolments.filter(user=user).delete()
    return user


@pytest.fixture
def samples(course, job, bob, bobs_team, eves_team, visitor):
    """Fill the default course, and return a value for each URL parameter."""
    cup, match, agent = job.tournament, job.matches.get(number=1), bobs_team.agents.get()
    Tournament.objects.update(state="finished", finished_at=timezone.now())
    store_totals(cup)
    [running] = enter_teams(make_tournament("Autumn cup", state="running"), [bobs_team, eves_team])
    picture, code = (store.put(text.encode()) for text in FILES)
    Gif.objects.create(match=match, state="done", sha256=picture, still_sha256=picture)
    Agent.objects.filter(pk=agent.pk).update(sha256=code, published=True, uploaded_by=bob)
    volunteer, host = make_volunteer(visitor), make_host(visitor, "laptop")
    workunit = make_workunit(running, batch="autumn-cup", label=running.key)
    make_sent_result(workunit, host)
    make_returned_result(make_workunit(job, batch=cup.slug, label=job.key), host)
    invitation = invite(team=bobs_team, by=bob, who="somebody@uni.example")
    revoke(invitation=invitation)
    conditions = {"length": 40, "limits": {}}
    plan = {"opponents": ["baseline"], "boards": [["own", LAYOUT]], "conditions": conditions}
    layout = CourseLayout.objects.create(course=course, name="own", name_key="own", text=LAYOUT)
    Check.objects.bulk_create(Check(agent=one, state="done") for one in Agent.objects.all())
    person = bob.enrolments.get().pk
    with transaction.atomic():
        lock(FIRST)
        post = Announcement.objects.create(course=course, title=cup.name, form_key=uuid4())
    return {
        "teams/slug": bobs_team.slug,
        "tournaments/slug": cup.slug,
        "courses/slug": course.slug,
        "agents/pk": agent.pk,
        "memberships/pk": Membership.objects.get(user=bob).pk,
        "invitations/pk": invitation.pk,
        "invitations/token": invitation.link.rstrip("/").rpartition("/")[2],
        "people/pk": person,
        "announcements/pk": post.pk,
        "layouts/pk": layout.pk,
        "series/pk": Series.objects.create(course=course, name="Spring cup", at="02:00").pk,
        "gradings/pk": Grading.objects.create(tournament=cup, for_points=1).pk,
        "practice/pk": Practice.objects.create(team=bobs_team, agent=agent, planned=2, **plan).pk,
        "jobs/pk": job.pk,
        "matches/pk": match.pk,
        "hosts/pk": host.pk,
        "keys/pk": volunteer.pk,
        "workunits/pk": workunit.pk,
        "gifs/sha256": picture,
        "teams/sha256": code,
        "images/sha256": "0" * 64,
        "guide/name": "faq",
        "person": person,
        "merge/other": person,
        "teams/team": bobs_team.pk,
        "side": "red",
        **dict.fromkeys(("number", "first", "second"), 1),
        **dict.fromkeys(("name", "token", "secret", "result", "uidb64", "step_id"), "x"),
    }


def every_path(samples, prefix=""):
    course_paths = [prefix + path for path in sample_paths(COURSE_URLS, samples)]
    return sample_paths(SITE_URLS, samples) + course_paths


def leaks(client, paths, names):
    """Describe each response that contains one of `names`, other than by repeating its path."""
    found = []
    for path in paths:
        response, text = fetch(client, path)
        if response.status_code == 405 and "sign-out" not in path:
            text += fetch(client, path, "post")[1]
        found += [f"{path}: {name}" for name in names if name in text and name not in path]
    return found


def test_a_pattern_without_a_sample_fails():
    with pytest.raises(AssertionError, match="things/pk"):
        sample_paths([route("things/<int:pk>/", print)], {"teams/pk": 1})


def test_the_walk_finds_every_name_in_a_public_course(samples, visitor, client_of):
    found = leaks(client_of(visitor), every_path(samples), COURSE)
    assert {one.partition(": ")[2] for one in found} >= set(COURSE) - {REAL_NAME}


@pytest.mark.parametrize("who", ["anonymous", "outsider", "left"])
def test_a_private_course_shows_nothing_to_people_outside_it(who, samples, visitor, client_of):
    Course.objects.update(is_private=True, anyone_joins=False)
    if who == "left":
        Enrolment.objects.create(course_id=FIRST, user=visitor, has_left=True)
    client = Client() if who == "anonymous" else client_of(visitor)
    assert leaks(client, every_path(samples), COURSE + SLUGS) == []


def test_a_private_course_shows_nothing_to_the_owner_of_another(samples, visitor, client_of):
    Course.objects.update(is_private=True)
    create_course(name="Robotics", owner=visitor)
    client = client_of(visitor)
    assert leaks(client, every_path(samples, "/courses/robotics"), COURSE + SLUGS) == []
    for path in sample_paths(COURSE_URLS, samples):
        if path != "/" and not is_open_view(resolve(path)):
            assert client.get(f"/courses/first{path}").status_code == 403, path


def test_no_response_of_a_private_course_is_for_shared_caches(samples, bob, client_of):
    Course.objects.update(is_private=True)
    client = client_of(bob)
    for path in sample_paths(COURSE_URLS, samples):
        response, _ = fetch(client, path)
        if response.status_code == 200:
            assert "private" in response.get("Cache-Control", ""), path
            assert "public" not in response["Cache-Control"], path


@pytest.mark.parametrize("who", ["anonymous", "other team"])
def test_hidden_names_appear_nowhere(who, samples, eve, client_of):
    Course.objects.update(hides_names=True)
    client = Client() if who == "anonymous" else client_of(eve)
    assert leaks(client, every_path(samples), MEMBER) == []


def test_the_student_view_shows_nothing_that_is_for_staff(samples, course, bob, client_of):
    appoint(course=course, user=bob, role="owner")  # who also has a team
    Course.objects.update(is_private=True)
    draft = make_tournament("Secret draft")
    notify_users(course.pk, {bob.pk: Notification("key", "Staff message", "", "/", "Open")})
    client = client_of(bob)
    client.post("/view-as-student/")
    paths = [path for path in every_path(samples) if not path.startswith("/accounts/")]
    paths = [path for path in paths if not path.startswith(("/view-as-student/", "/guide/"))]
    hidden = (REAL_NAME, draft.name, "Staff message", "secret of", 'href="/instructor/')
    assert leaks(client, paths, hidden) == []
