"""Tests that a tournament's page leads with its winner, and only if it has one."""

import re

import pytest

from tests.tournament.factories import (
    enter_teams,
    finish_job,
    make_teams,
    make_tournament,
    store_totals,
)
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    HOUR,
    make_baselines,
    play_jobs,
    play_to_completion,
    update_ratings,
)
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline import controls
from tournament.results.standings.selectors import tables
from tournament.web.standings.podium import MAX_TEAMS, Podium, Step, tournament_podium

pytestmark = pytest.mark.django_db


def podium_of(cup):
    current = Tournament.objects.get(pk=cup.pk)
    return tournament_podium(current, tables(current))


def winners_of(cup):
    return [step.team for step in podium_of(cup).steps if step.rank == 1]


def shown(client, cup):
    """Return the names of the teams on the podium of a tournament's page."""
    card = re.search(
        r'class="card podium.*?</section>', client.get(cup.get_absolute_url()).text, re.S
    )
    return re.findall(r">([^<]+)</a>", card[0]) if card else []


def finished(teams, outcome):
    cup = make_tournament(state="finished")
    for job in enter_teams(cup, teams):
        finish_job(job, outcome)
    store_totals(cup)
    return cup


def test_the_winner_comes_first_and_the_secret_is_collapsed(rivals, anonymous):
    teams = [*rivals, *make_teams(2)]
    cup = started_tournament(teams)
    play_to_completion()
    assert shown(anonymous, cup) == [team.name for team in teams[:3]]
    assert podium_of(cup).is_decided
    html = anonymous.get(cup.get_absolute_url()).text
    assert html.index("podium-title") < html.index("<table") < html.index(cup.secret)
    assert re.search(rf'<details class="more" id="verify">.*{cup.secret}.*</details>', html, re.S)


def test_a_running_tournament_has_a_leader_once_a_team_has_scored(rivals):
    cup = started_tournament([*rivals, *make_teams(1)])
    assert podium_of(cup) is None
    play_jobs(1)
    assert (len(winners_of(cup)), podium_of(cup).is_decided) == (1, False)
    controls.cancel(tournament=cup, actor=None)
    assert podium_of(cup) is None


def test_tied_teams_share_first_place():
    found = podium_of(finished(make_teams(MAX_TEAMS + 2), "draw"))
    assert ([step.rank for step in found.steps], found.unnamed) == ([1] * MAX_TEAMS, 2)


@pytest.mark.parametrize(
    ("ranks", "fitting"), [([1], 1), ([1, 1, 3], 3), ([1, 2, 3, 3], 4), ([1, 2, 3, 3, 3], 2)]
)
def test_tied_runners_up_are_shown_together_or_not_at_all(ranks, fitting):
    found = Podium([Step(rank, None, "", "") for rank in ranks], "")
    assert ([step.rank for step in found.steps], found.unnamed) == (ranks[:fitting], 0)


def test_the_leaderboards_podium_has_only_rated_teams_and_no_baseline(runtime_image, anonymous):
    field = [*make_baselines(1), *make_teams(2)]
    started_tournament(field)
    play_to_completion()
    assert anonymous.get("/leaderboard/").context["podium"] is None
    update_ratings()
    for url in ("/", "/leaderboard/"):
        assert [step.team for step in anonymous.get(url).context["podium"].steps] == field[1:]


def test_nobody_wins_if_every_pairing_is_void():
    assert podium_of(finished(make_teams(2), "void")) is None


@pytest.mark.parametrize("system", ["round_robin", "swiss", "baselines"])
def test_a_baseline_cannot_win(runtime_image, system):
    strong, *teams, weak = [*make_baselines(1), *make_teams(2), *make_baselines(1)]
    cup = started_tournament([strong, *teams, weak], system=system)
    play_to_completion()
    found = podium_of(cup)
    assert [step.team for step in found.steps] == teams


def test_the_final_decides_the_winner_of_several_groups(runtime_image):
    cup = started_tournament(make_teams(4), system="groups", group_size=2)
    play_jobs()
    assert podium_of(cup) is None
    play_to_completion(upset=True)
    found = podium_of(cup)
    winner, second = found.steps
    assert winner.team.pk > second.team.pk
    assert (winner.figure, second.figure) == ("3 points", "0 points")


def test_a_single_group_needs_no_final(rivals):
    cup = started_tournament(rivals, system="groups")
    play_to_completion()
    assert winners_of(cup) == rivals[:1]


def test_only_staff_see_the_winner_of_a_hidden_tournament(rivals, client_of, ada, bob):
    cup = started_tournament(rivals, shown_until=HIDDEN)
    play_to_completion()
    assert shown(client_of(bob), cup) == []
    assert shown(client_of(ada), cup) == [team.name for team in rivals]


def test_a_frozen_tournament_names_no_winner(clock, rivals, client_of, ada):
    cup = started_tournament(rivals, rounds=3)
    play_jobs(1)
    client_of(ada).post(f"{cup.get_absolute_url()}results/", {"results": "frozen"})
    clock.shift(HOUR)
    play_to_completion(upset=True)
    assert (winners_of(cup), podium_of(cup).is_decided) == (rivals[:1], False)
