"""Tests that the tournament form and a draft's page stay fast in a course with many teams."""

from __future__ import annotations

import cProfile
import pstats
from collections.abc import Callable

import pytest
from django.test import Client

from tests.tournament.factories import make_teams, make_tournament
from tournament.domain.accounts.models import User

pytestmark = pytest.mark.database

FEW, MANY = 30, 130


def count_calls(client: Client, address: str) -> int:
    """Return the number of function calls needed to serve a URL.

    Unlike the elapsed time, the number of calls is the same on every machine.
    """
    client.get(address)  # Warm up the caches.
    profile = cProfile.Profile()
    with profile:
        assert client.get(address).status_code == 200
    return sum(count for _, count, *_ in pstats.Stats(profile).stats.values())  # type: ignore[attr-defined]


@pytest.mark.parametrize(
    ("address", "most"), [("/tournaments/new/", 30), ("/tournaments/spring-cup/", 120)]
)
def test_each_additional_team_adds_few_function_calls(
    client_of: Callable[[User], Client], ada: User, address: str, most: int
):
    client, cup = client_of(ada), make_tournament(all_ready=False)
    cup.teams.add(*make_teams(FEW))
    few = count_calls(client, address)
    cup.teams.add(*make_teams(MANY - FEW))
    assert (count_calls(client, address) - few) / (MANY - FEW) < most


def test_a_long_plan_is_paginated(client_of: Callable[[User], Client], ada: User):
    cup = make_tournament(all_ready=False)
    cup.teams.add(*make_teams(FEW))
    pages = [client_of(ada).get(f"/tournaments/spring-cup/?page={n}").text for n in (1, 2)]
    assert [page.count('data-label="Submission"') for page in pages] == [25, 5]
    assert "Page 1 of 2" in pages[0]
    assert "/teams/team-029/" in pages[1]
