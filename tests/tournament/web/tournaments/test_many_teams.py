"""A course of hundreds of teams opens the pages before a start as quickly as a small one."""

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


def work(client: Client, address: str) -> int:
    """How many functions are called to answer; unlike the time it is the same on every machine."""
    client.get(address)  # what is made once
    profile = cProfile.Profile()
    with profile:
        assert client.get(address).status_code == 200
    return sum(count for _, count, *_ in pstats.Stats(profile).stats.values())  # type: ignore[attr-defined]


@pytest.mark.parametrize(
    ("address", "most"), [("/tournaments/new/", 30), ("/tournaments/spring-cup/", 100)]
)
def test_a_team_more_is_little_more_work(
    client_of: Callable[[User], Client], ada: User, address: str, most: int
):
    client, cup = client_of(ada), make_tournament(all_ready=False)
    cup.teams.add(*make_teams(FEW))
    few = work(client, address)
    cup.teams.add(*make_teams(MANY - FEW))
    assert (work(client, address) - few) / (MANY - FEW) < most


def test_a_long_plan_comes_in_pages(client_of: Callable[[User], Client], ada: User):
    cup = make_tournament(all_ready=False)
    cup.teams.add(*make_teams(FEW))
    pages = [client_of(ada).get(f"/tournaments/spring-cup/?page={n}").text for n in (1, 2)]
    assert [page.count('data-label="Submission"') for page in pages] == [25, 5]
    assert "Page 1 of 2" in pages[0]
    assert "/teams/team-029/" in pages[1]
