"""The permission matrix for importing submissions and uploading on behalf of a team."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.tournament.classroom.submission_import.import_helpers import Review, moodle
from tests.tournament.permission_matrix import (
    Endpoint,
    I,
    S,
    T,
    access_violations,
    allow,
    uncovered_patterns,
)
from tournament.domain.agents.models import Agent
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db

FORMS = (
    "/instructor/import/",
    "/instructor/import/{token}/",
    "/instructor/import/{token}/{step}/",
    "/teams/{slug}/upload/",
)
ENDPOINTS = [
    Endpoint("/instructor/activity/", allow(T, I)),
    *(Endpoint(path, allow(I), method) for path in FORMS for method in ("get", "post")),
]


@pytest.fixture
def review(ada, bobs_team, client_of):
    return Review(client_of(ada), moodle("Night Owls"))


@pytest.fixture
def names(review, bobs_team):
    token = review.page.context["staged"].token
    return {"token": token, "step": review.plan.steps[0].id, "slug": bobs_team.slug}


@pytest.mark.parametrize("audience", list(Audience))
def test_each_role_can_access_exactly_the_permitted_urls(audience, names, people):
    assert access_violations(ENDPOINTS, names, audience, people[audience]) == []


def test_the_matrix_covers_every_url():
    assert uncovered_patterns(ENDPOINTS, "submission_import", token="a", step="b", slug="c") == []


def test_the_owner_of_another_course_has_no_access(review, names, robotics, ida, client_of):
    client = client_of(ida)
    attempts = [replace(one, path=f"/courses/first{one.path}") for one in ENDPOINTS]
    attempts += [replace(one, path=f"/courses/robotics{one.path}") for one in ENDPOINTS[-2:]]
    assert access_violations(attempts, names, S, client) == []
    url = f"/courses/robotics{review.url}"
    assert client.get(url).url == "/courses/robotics/instructor/import/"
    client.post(url, {"import": review.plan.digest})
    assert not Agent.objects.exists()
