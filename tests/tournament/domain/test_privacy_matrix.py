"""Tests that request every page and API URL, and look for names that the visitor may not see.

A URL with a new kind of parameter fails these tests until `fill_course` has a value for it.
"""

from __future__ import annotations

import pytest
from django.db import transaction
from django.test import Client
from django.urls import path as route
from django.urls import resolve

from tests.tournament.domain.filled_course import (
    CODE,
    EXTENSION,
    GRADE,
    LOG,
    PUBLISHED,
    REPLAY,
    RESTRICTED,
    fill_course,
)
from tests.tournament.factories import make_tournament
from tests.tournament.permission_matrix import skip_recording_token_use
from tests.tournament.url_samples import fetch, sample_paths
from tests.tournament.web.api.clients import token_for
from tests.tournament.web.api.endpoints import readable_urls
from tournament.classroom.courses.lifecycle import create_course
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import FIRST, Course, Enrolment
from tournament.results.notices.services import Notification, notify_users
from tournament.urls import COURSE_URLS, SITE_URLS
from tournament.web.common.private_courses import is_open_view

pytestmark = pytest.mark.django_db

REAL_NAME = "Quintavius"
MEMBER = ("quokka", REAL_NAME)
NAMES = ("axolotl", "Night Owls", "Early Birds", "Spring cup", "Autumn cup")
COURSE = (*MEMBER, *NAMES, *PUBLISHED, *RESTRICTED)
SLUGS = ("night-owls", "early-birds", "spring-cup", "autumn-cup")
SELF_CHECKING_VIEWS = {"replays:gif", "replays:still", "play:team", "series:calendar"}
"""The views that the middleware leaves open, and that must refuse outsiders themselves."""
IMPORT_STEPS = {"submission_import:review", "submission_import:assign"}
"""The pages that redirect to the upload form, unless the visitor has just uploaded a file."""


@pytest.fixture
def bob(make_user):
    return make_user("quokka", first_name=REAL_NAME)


@pytest.fixture
def eve(make_user):
    return make_user("axolotl")


@pytest.fixture
def client_of(client_of, monkeypatch):
    """Give each client a token for the API too. The pages ignore it."""
    skip_recording_token_use(monkeypatch)

    def with_token(user):
        client = client_of(user)
        client.defaults["HTTP_AUTHORIZATION"] = f"Bearer {token_for(user)}"
        return client

    return with_token


@pytest.fixture
def visitor(make_user):
    """Return a user who is in no course, and whose computer plays the default course's matches."""
    user = make_user("vic")
    with transaction.atomic():
        lock(FIRST).enrolments.filter(user=user).delete()
    return user


@pytest.fixture
def invitee(make_user):
    return make_user("ivy")


@pytest.fixture
def samples(course, job, bob, eve, invitee, visitor):
    return fill_course(course, job, member=bob, rival=eve, invitee=invitee, volunteer=visitor)


@pytest.fixture
def insiders(course, bob, invitee, make_user, client_of):
    """Return clients for the course's owner, a team's member and an invited student."""
    owner = make_user("oda")
    appoint(course=course, user=owner, role="owner")
    return [client_of(user) for user in (owner, bob, invitee)]


def every_path(samples, prefix=""):
    course_paths = [prefix + path for path in sample_paths(COURSE_URLS, samples)]
    api_paths = readable_urls(samples)
    if prefix:
        api_paths += readable_urls(samples | {"courses/slug": prefix.rpartition("/")[2]})
    return sample_paths(SITE_URLS, samples) + course_paths + api_paths


def leaks(client, paths, names):
    """Describe each response that contains one of `names`, other than by repeating its path."""
    found = []
    for path in paths:
        response, text = fetch(client, path)
        if response.status_code == 405 and "sign-out" not in path:
            text += fetch(client, path, "post")[1]
        found += [f"{path}: {name}" for name in names if name in text and name not in path]
    return found


def working_method(clients, path):
    """Return the HTTP method with which `path` answers one of `clients`, or None."""
    works = {302} if resolve(path).view_name in IMPORT_STEPS else {200}
    for client in clients:
        response = fetch(client, path)[0]
        if response.status_code in {301, 302} - works and "sign-in" not in response["Location"]:
            response = fetch(client, response["Location"])[0]  # a page that has moved
        status = response.status_code
        if status in works:
            return "get"
        # An action redirects, or shows its form again. One action needs a kind of background work.
        if status == 405:
            response, _ = fetch(client, path, "post", {"kind": "gifs"})
            if response.status_code in (200, 302, 422):
                return "post"
    return None


def test_a_pattern_without_a_sample_fails():
    with pytest.raises(AssertionError, match="things/pk"):
        sample_paths([route("things/<int:pk>/", print)], {"teams/pk": 1})


def test_the_walk_finds_every_name_in_a_public_course(samples, visitor, client_of):
    found = leaks(client_of(visitor), every_path(samples), COURSE)
    assert {one.partition(": ")[2] for one in found} == set(COURSE) - {
        *MEMBER,
        "axolotl",
        *RESTRICTED,
    }


def test_the_walk_finds_every_name_for_the_owner_of_a_private_course(samples, insiders):
    Course.objects.update(is_private=True)
    found = leaks(insiders[0], sample_paths(COURSE_URLS, samples), COURSE)
    assert {one.partition(": ")[2] for one in found} == set(COURSE)


def test_the_search_finds_names_in_the_api_too(samples, insiders):
    Course.objects.update(is_private=True, hides_names=True)
    found = {one.partition(": ")[2] for one in leaks(insiders[0], readable_urls(samples), COURSE)}
    assert found >= {*MEMBER, *NAMES, CODE, REPLAY, LOG, GRADE, EXTENSION}


def test_every_url_that_is_refused_to_an_outsider_works_for_an_insider(
    samples, insiders, visitor, client_of
):
    Course.objects.update(is_private=True, anyone_joins=False)
    outsider, wrong = client_of(visitor), []
    for path in sample_paths(COURSE_URLS, samples):
        view = resolve(path)
        if path == "/" or (is_open_view(view) and view.view_name not in SELF_CHECKING_VIEWS):
            continue
        method = working_method(insiders, path)
        if method is None:
            wrong.append(f"{path} works for nobody")
        elif fetch(outsider, path, method)[0].status_code not in (403, 404):
            wrong.append(f"{path} is not refused")
    assert wrong == []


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
    # The student view belongs to the session, which the API ignores.
    paths = [path for path in every_path(samples) if not path.startswith(("/accounts/", "/api/"))]
    paths = [path for path in paths if not path.startswith(("/view-as-student/", "/guide/"))]
    hidden = (REAL_NAME, draft.name, "Staff message", "secret of", 'href="/instructor/')
    assert leaks(client, paths, hidden) == []
