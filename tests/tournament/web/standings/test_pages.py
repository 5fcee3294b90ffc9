"""Tests for the leaderboard, the statistics page and a team's tournament history."""

from __future__ import annotations

import re

import pytest

from tests.tournament.factories import (
    enter_teams,
    make_played_tournament,
    make_tournament,
    store_totals,
)
from tests.tournament.simulated_term import update_ratings
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.states import TournamentState
from tournament.results.ratings.leaderboard import leaderboard
from tournament.web.agents.views.team import TOURNAMENTS_PER_PAGE

pytestmark = pytest.mark.django_db
PAGES = ["/leaderboard/", "/leaderboard/statistics/"]


@pytest.mark.parametrize("url", PAGES)
def test_without_a_tournament_the_page_shows_an_empty_state(url, anonymous):
    html = anonymous.get(url).content.decode()
    assert 'class="empty"' in html
    assert "<table" not in html


def test_the_leaderboard_lists_every_team_and_highlights_the_users_own(anonymous, client_of, bob):
    make_played_tournament(5)
    Membership.objects.create(team=Team.objects.first(), user=bob)
    html = client_of(bob).get("/leaderboard/").content.decode()
    assert all(team.name in html for team in Team.objects.all())
    assert html.count("is-own") == 1
    assert "is-own" not in anonymous.get("/leaderboard/").content.decode()


def test_the_statistics_name_every_layout(anonymous):
    make_played_tournament(3)
    html = anonymous.get("/leaderboard/statistics/").content.decode()
    assert "one" in html
    assert "No match was forfeited." in html


@pytest.mark.parametrize("url", PAGES)
def test_the_query_count_does_not_grow_with_the_teams(
    url, anonymous, django_assert_max_num_queries
):
    counts = []
    for size, name in ((3, "small"), (20, "large")):
        make_played_tournament(size, name=name)
        with django_assert_max_num_queries(12) as queries:
            anonymous.get(url)
        counts.append(len(queries))
    assert counts[0] == counts[1]


def test_the_rating_that_determines_the_rank_is_shown_and_labelled(anonymous):
    make_played_tournament(4)
    update_ratings()
    html = anonymous.get("/leaderboard/").text
    shown = re.findall(r"<b>(\d+)</b></td>", html)
    assert shown == [str(line.rating.points) for line in leaderboard(course=FIRST)]
    assert [int(number) for number in shown] == sorted(map(int, shown), reverse=True)
    assert "Rating</th>" in html


def test_a_teams_tournament_history_is_paginated(anonymous):
    team = make_played_tournament(2, name="first").entries.first().team
    for number in range(TOURNAMENTS_PER_PAGE):
        store_totals(_played(f"night {number}", team))
    first, second = (
        anonymous.get(team.get_absolute_url(), {"page": page}).content.decode() for page in (1, 2)
    )
    listed = [
        re.findall(r'href="/tournaments/[^/"]+/">([^<]+)</a>', one) for one in (first, second)
    ]
    assert len(set(listed[0]) - {"first"}) == len(listed[0]) == TOURNAMENTS_PER_PAGE
    assert listed[1] == ["first"]
    assert "Page 2 of 2" in second


def _played(name, team):
    tournament = make_tournament(name, state=TournamentState.FINISHED)
    enter_teams(tournament, [team])
    return tournament
