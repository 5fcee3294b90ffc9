"""Tests for the Play page's ladder of opponents, its rules and the starter's first match."""

from __future__ import annotations

import re

import pytest

from pacman_engine.agents import good_team_names
from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.layout import load_layout
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pacman_engine.trials.ladder import LADDER, STRATEGIES
from pacman_engine.trials.practice import practise
from tests.pacman_engine.trials.trial_results import finished_trial
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    ready_agent,
    store_trial,
)
from tests.tournament.web.library.games import set_game
from tournament.classroom.teams import baselines
from tournament.domain.agents.models import Agent
from tournament.pipeline.submissions.trial_ladder import course_trial
from tournament.web.play.opponents import FIRST_LAYOUT

FIRST_OPPONENT = next(iter(LADDER))


def test_every_built_in_team_that_does_not_forfeit_is_an_opponent():
    assert sorted(STRATEGIES) == good_team_names()


@pytest.mark.django_db
def test_opponents_have_readable_names_and_the_ladder_comes_first(anonymous, bobs_team):
    add_agent(bobs_team)
    Agent.objects.update(published=True)
    names = re.findall(r'value="([^"]*)" data-label=', anonymous.get("/play/").text)
    assert names == [
        *LADDER,
        *(name for name in STRATEGIES if name not in LADDER),
        "night-owls-v1",
        "self",
    ]


@pytest.mark.django_db
def test_the_guide_has_the_ladder_in_order_with_the_same_tips(anonymous):
    text = anonymous.get("/guide/getting-started/").text
    positions = [text.index(tip) for tip in LADDER.values()]
    assert positions == sorted(positions)


def beaten(page):
    return [one.label for one in page.context["ladder"] if one.is_beaten]


@pytest.mark.django_db
def test_play_shows_the_teams_level_until_the_game_changes(bobs_team, bob, eve, client_of):
    store_trial(ready_agent(bobs_team, bob), finished_trial("W W L W"))
    page = client_of(bob).get("/play/")
    assert beaten(page) == ["Wanderer", "Baseline", "Forager"]
    assert page.context["first_opponent"] == "courier"
    assert "v1 beats 3 of 8" in page.text
    assert "3 of 8" not in client_of(eve).get("/play/").text
    set_game(bobs_team.course, length=2000)
    assert beaten(client_of(bob).get("/play/")) == []


@pytest.mark.django_db
def test_play_shows_a_courses_own_ladder_without_its_private_code(bobs_team, bob, client_of):
    course, code = bobs_team.course, TeamArchive({"myTeam.py": SOURCE}, "myTeam.py")
    for name, archive in (("Easy", builtin_team("wanderer")), ("Staff", code)):
        added = baselines.add(course=course, name=name, archive=archive, filename="a.zip")
        complete_check(added, READY)
    store_trial(ready_agent(bobs_team, bob), finished_trial("W", course_trial(bobs_team)))
    page = client_of(bob).get("/play/")
    ladder = [(one.label, bool(one.url), one.is_beaten) for one in page.context["ladder"]]
    assert ladder == [("Easy", True, True), ("Staff", False, False)]
    assert code.sha256 not in page.text
    assert page.context["first_opponent"] in [one.name for one in page.context["playable"]]


@pytest.mark.django_db
def test_the_links_in_the_rules_lead_to_sections_of_the_guide(anonymous):
    html = anonymous.get("/play/").text
    links = re.findall(r'href="(/guide/[\w-]+/)#([\w-]+)"', html[html.index("play-rules") :])
    pages = {url: anonymous.get(url).text for url in {url for url, _ in links}}
    assert links
    assert [link for link in links if f'id="{link[1]}"' not in pages[link[0]]] == []


@pytest.mark.parametrize("style", STYLES)
def test_the_starter_wins_a_lively_first_match_without_warnings(style):
    team = TeamArchive({"myTeam.py": starter(style).encode()}, "myTeam.py")
    match = {"board": FIRST_LAYOUT, "layout": load_layout(FIRST_LAYOUT).text}
    match |= {"side": "red", "seed": "1", "opponent": FIRST_OPPONENT}
    played = practise(match, team, builtin_team(FIRST_OPPONENT), current_image(), lambda _: None)
    film = played["film"]
    assert (played["fault"], played["warnings"], film["end"]["winner"]) == (None, [], "red")
    for agent in (0, 2):
        assert len(set(film["agents"][agent]["cell"][::2])) > 20
    early = {(kind, agent % 2) for move, kind, agent, _ in film["moments"] if move < 400}
    assert {("lead", 0), ("death", 1)} <= early
