"""Permission matrix tests that request every layout URL as every role."""

from __future__ import annotations

import pytest

from tests.tournament.permission_matrix import A, I, M, S, Stop, to, trespass, unwalked, walk
from tests.tournament.web.layouts.boards import added
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db

WALK = [
    Stop("/layouts/", to(A, S, M, I)),
    Stop("/layouts/all.zip", to(A, S, M, I)),
    Stop("/layouts/Old yard.lay", to(A, S, M, I)),
    Stop("/layouts/new/", to(I)),
    Stop("/layouts/look/", to(I), "post"),
    Stop("/layouts/{pk}/remove/", to(I), "post"),
]


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, people, bobs_team):
    assert walk(WALK, {"pk": added().pk}, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(robotics, ida, client_of):
    assert trespass(WALK, {"pk": added().pk}, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url():
    assert unwalked(WALK, "layouts", pk=1) == []
