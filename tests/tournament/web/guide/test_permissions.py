"""Tests that every guide URL is public."""

from __future__ import annotations

import pytest

from tests.tournament.permission_matrix import (
    Endpoint,
    access_violations,
    allow,
    uncovered_patterns,
)
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db

WALK = [
    Endpoint(address, allow(*Audience)) for address in ("/guide/", "/guide/search/", "/guide/api/")
]


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, people, bobs_team):
    assert access_violations(WALK, {}, audience, people[audience]) == []


def test_the_permission_matrix_covers_every_url():
    assert uncovered_patterns(WALK, "guide") == []
