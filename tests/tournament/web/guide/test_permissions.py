"""Every address of the guide is for everybody."""

from __future__ import annotations

import pytest

from tests.tournament.permission_matrix import Stop, to, unwalked, walk
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db

WALK = [Stop(address, to(*Audience)) for address in ("/guide/", "/guide/search/", "/guide/api/")]


@pytest.mark.parametrize("audience", list(Audience))
def test_the_walk(audience, people, bobs_team):
    assert walk(WALK, {}, audience, people[audience]) == []


def test_every_address_is_walked():
    assert unwalked(WALK, "guide") == []
