"""Tests of the API's permission matrix, which is `ENDPOINTS`."""

from collections import defaultdict
from dataclasses import replace

import pytest
from django.db import transaction
from django.test import Client
from django.urls import resolve
from django.utils import timezone

from tests.tournament.permission_matrix import A, I, M, S, access_violations, try_request
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.endpoints import COURSE_ENDPOINTS, ENDPOINTS, INSTRUCTORS
from tests.tournament.web.api.operations import find_operation, operations
from tournament.classroom.courses.lifecycle import create_course
from tournament.domain.accounts.models import TokenScope, User
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Tournament

pytestmark = pytest.mark.django_db


@pytest.fixture
def users(people):
    """Return the user behind each signed-in role's client."""
    keys = {role: one.session["_auth_user_id"] for role, one in people.items() if role is not A}
    return {role: User.objects.get(pk=key) for role, key in keys.items()}


@pytest.fixture
def clients(users):
    """Return a client for each role, with a token that has all scopes."""
    return {A: Client()} | {role: api_client(user) for role, user in users.items()}


def violations(endpoints, samples, clients):
    return [
        wrong
        for role, client in clients.items()
        for wrong in access_violations(endpoints, samples, role, client)
    ]


def test_the_matrix_has_every_operation_with_its_documented_scope():
    samples = defaultdict(lambda: 1)
    missing = set(operations())
    for endpoint in ENDPOINTS:
        operation, _ = find_operation(endpoint.method, API + endpoint.path.format_map(samples))
        missing.discard(operation.name)
        assert operation.scope == endpoint.scope, endpoint.path
        assert A not in endpoint.open_to or {} in operation.details["security"], endpoint.path
        resolve(endpoint.page.format_map(samples) or "/")
    assert missing == set()


@pytest.mark.database
def test_each_role_can_send_exactly_the_permitted_requests(api_samples, clients):
    assert violations(ENDPOINTS, api_samples, clients) == []


def test_the_matching_pages_are_open_to_the_same_roles(api_samples, people):
    pages = {one.matching_page for one in ENDPOINTS if one.page}
    assert violations(pages, api_samples, people) == []


def test_a_token_needs_exactly_the_endpoints_scope(api_samples, users):
    for endpoint in ENDPOINTS:
        role = M if M in endpoint.open_to else I
        scopes = {endpoint.scope} | ({"staff"} if role is I else set())
        response = try_request(endpoint, api_client(users[role], *scopes), api_samples)
        assert response.status_code < 300, endpoint.path
        if endpoint.scope != "read":
            client = api_client(users[role], *set(TokenScope.values) - {endpoint.scope})
            response = try_request(endpoint, client, api_samples)
            assert problem_of(response) == (403, "missing-scope"), endpoint.path


@pytest.mark.parametrize("results", ["public", "hidden"])
def test_staff_without_the_staff_scope_get_what_a_student_gets(api_samples, course, eve, results):
    def responses():
        found = {one: try_request(one, client, api_samples) for one in ENDPOINTS}
        return {
            f"{one.method} {one.path}": (
                response.status_code,
                one.method == "get" and response.status_code == 200 and response.getvalue(),
            )
            for one, response in found.items()
        }

    Course.objects.update(hides_names=True)
    Tournament.objects.update(shown_until=HIDDEN if results == "hidden" else None)
    client = api_client(eve, "submit")
    as_student = responses()
    appoint(course=course, user=eve, role="owner")
    assert responses() == as_student


def test_owning_another_course_grants_no_access(api_samples, course, ida):
    create_course(name="Robotics", owner=ida)
    client = api_client(ida)
    assert access_violations(ENDPOINTS, api_samples, S, client) == []
    filtered = [one for one in COURSE_ENDPOINTS if "?" in one.path]
    for endpoint in filtered:  # the filter names an object of the default course
        response = try_request(endpoint, client, api_samples | {"courses/slug": "robotics"})
        assert problem_of(response) == (404, "not-found"), endpoint.path


def test_an_archived_course_is_read_only_as_on_its_pages(api_samples, clients, people):
    Course.objects.update(archived_at=timezone.now())
    closed = [one for one in COURSE_ENDPOINTS if one.method != "get" or one.open_to == INSTRUCTORS]
    matrix = [replace(one, open_to=frozenset()) if one in closed else one for one in ENDPOINTS]
    assert violations(matrix, api_samples, clients) == []
    pages = [one.matching_page for one in matrix if one.method == "get" and not one.open_to]
    assert violations(pages, api_samples, people) == []


def test_a_private_course_is_open_only_to_its_people(api_samples, course, clients, users):
    Course.objects.update(is_private=True)
    endpoints = [replace(one, is_concealed=False) for one in COURSE_ENDPOINTS]
    matrix = [replace(one, open_to=one.open_to - {A}) for one in endpoints]
    assert violations(matrix, api_samples, clients) == []
    with transaction.atomic():
        lock(course).enrolments.filter(user__in=[users[M], users[I]]).update(has_left=True)
    closed = [replace(one, open_to=frozenset()) for one in endpoints]
    assert violations(closed, api_samples, {role: clients[role] for role in (M, I)}) == []
