from __future__ import annotations

import re

import pytest

from tests.tournament.factories import enter, finish, keep, make_teams, make_tournament, season
from tests.tournament.simulated_term import rate
from tournament.domain.agents.models import Membership, Team
from tournament.domain.tournaments.models import Match
from tournament.domain.tournaments.states import TournamentState
from tournament.results.ratings.leaderboard import leaderboard
from tournament.web.agents.views.team import SHOWN_SEASONS

pytestmark = pytest.mark.django_db
PAGES = ["/leaderboard/", "/leaderboard/statistics/"]


@pytest.mark.parametrize("url", PAGES)
def test_without_a_tournament_the_page_says_what_comes_next(url, anonymous):
    words = anonymous.get(url).content.decode()
    assert 'class="empty"' in words
    assert "<table" not in words


def test_the_leaderboard_lists_every_team_and_marks_the_own_one(anonymous, client_of, bob):
    season(5)
    Membership.objects.create(team=Team.objects.first(), user=bob)
    words = client_of(bob).get("/leaderboard/").content.decode()
    assert all(team.name in words for team in Team.objects.all())
    assert words.count("is-own") == 1
    assert "is-own" not in anonymous.get("/leaderboard/").content.decode()


def test_the_statistics_name_every_layout(anonymous):
    season(3)
    words = anonymous.get("/leaderboard/statistics/").content.decode()
    assert "one" in words
    assert "No matches were forfeited." in words


def test_the_statistics_say_how_long_matches_took(anonymous):
    tournament = make_tournament(state=TournamentState.RUNNING)
    finish(enter(tournament, make_teams(2))[0])
    Match.objects.update(seconds=1.2504)
    Match.objects.filter(number=3).update(seconds=200)
    page = f"{tournament.get_absolute_url()}statistics/"
    for words in (anonymous.get(page).text, anonymous.get("/leaderboard/statistics/").text):
        text = " ".join(re.sub("<[^>]*>", " ", words).split())
        assert "67.5 s computing time per match" in text
        assert "3 min total computing time" in text
        assert re.search(r"one 2 .* 1\.3 s two 1 .* 200\.0 s", text)


@pytest.mark.parametrize("url", PAGES)
def test_the_queries_of_the_page_do_not_grow(url, anonymous, django_assert_max_num_queries):
    counts = []
    for size, name in ((3, "small"), (20, "large")):
        season(size, name=name)
        with django_assert_max_num_queries(12) as queries:
            anonymous.get(url)
        counts.append(len(queries))
    assert counts[0] == counts[1]


@pytest.mark.parametrize("url", ["/", "/leaderboard/"])
def test_the_number_that_decides_a_place_is_shown_and_named(url, anonymous):
    season(4)
    rate()
    words = anonymous.get(url).content.decode()
    shown = re.findall(r'<strong>(\d+)</strong> <span class="soft small">± \d+', words)
    assert shown == [str(line.rating.points) for line in leaderboard()]
    assert [int(number) for number in shown] == sorted(map(int, shown), reverse=True)
    assert "Rating</th>" in words


def test_the_leaderboard_has_the_points_per_job_of_all_versions(anonymous):
    season(4)
    shown = re.findall(r'([\d.]+)<span class="pick-more">score', anonymous.get(PAGES[0]).text)
    assert shown == [f"{line.tally.average:.2f}" for line in leaderboard()]


def test_a_team_with_a_long_past_has_its_tournaments_on_several_pages(anonymous):
    team = season(2, name="first").entries.first().team
    for night in range(SHOWN_SEASONS):
        keep(_played(f"night {night}", team))
    first, second = (
        anonymous.get(team.get_absolute_url(), {"page": page}).content.decode() for page in (1, 2)
    )
    assert first.count("night ") == SHOWN_SEASONS
    assert ">first</a>" not in first
    assert ">first</a>" in second
    assert "Page 2 of 2" in second


def _played(name, team):
    tournament = make_tournament(name, state=TournamentState.FINISHED)
    enter(tournament, [team])
    return tournament
