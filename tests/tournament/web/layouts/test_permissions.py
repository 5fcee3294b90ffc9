"""Permission matrix tests that request every layout URL as every role."""

from __future__ import annotations

import pytest

from tests.tournament.permission_matrix import (
    A,
    Endpoint,
    I,
    M,
    S,
    access_violations,
    allow,
    cross_course_violations,
    uncovered_patterns,
)
from tests.tournament.web.layouts.sample_layout import make_layout
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db

WALK = [
    Endpoint("/layouts/", allow(A, S, M, I)),
    Endpoint("/layouts/all.zip", allow(A, S, M, I)),
    Endpoint("/layouts/Old yard.lay", allow(A, S, M, I)),
    Endpoint("/layouts/new/", allow(I)),
    Endpoint("/layouts/look/", allow(I), "post"),
    Endpoint("/layouts/{pk}/remove/", allow(I), "post"),
]


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, people, bobs_team):
    assert access_violations(WALK, {"pk": make_layout().pk}, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(robotics, ida, client_of):
    assert cross_course_violations(WALK, {"pk": make_layout().pk}, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url():
    assert uncovered_patterns(WALK, "layouts", pk=1) == []
