"""Permission matrix tests for the dashboard's emails and for announcements."""

from __future__ import annotations

from uuid import uuid4

import pytest

from tests.tournament.permission_matrix import (
    Endpoint,
    I,
    M,
    S,
    T,
    access_violations,
    allow,
    cross_course_violations,
    uncovered_patterns,
)
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db

FORMS = ("/instructor/message/", "/announcements/new/", "/announcements/{announcement}/edit/")
ENDPOINTS = [
    Endpoint("/instructor/confirm/", allow(T, I)),
    Endpoint("/instructor/confirm/", allow(I), "post"),
    Endpoint("/announcements/", allow(S, M, I)),
    Endpoint("/announcements/{announcement}/", allow(S, M, I)),
    *(Endpoint(path, allow(T, I), method) for path in FORMS for method in ("get", "post")),
    Endpoint("/announcements/{announcement}/delete/", allow(T, I), "post"),
]


@pytest.fixture
def names(course, bobs_team):
    return {"announcement": course.announcements.create(title="Hi", form_key=uuid4()).pk}


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, names, people):
    assert access_violations(ENDPOINTS, names, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(names, robotics, ida, client_of):
    client = client_of(ida)
    assert cross_course_violations(ENDPOINTS, names, client) == []
    url = f"/courses/robotics/announcements/{names['announcement']}/"
    assert client.get(url).status_code == 403


def test_the_permission_matrix_covers_every_url():
    assert uncovered_patterns(ENDPOINTS, "dashboard", "announcements", announcement=1) == []
