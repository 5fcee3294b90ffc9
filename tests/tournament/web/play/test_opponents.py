"""Tests for the Play page's ladder of opponents, its rules and the starter's first match."""

from __future__ import annotations

import re

import pytest

from pacman_engine.agents import good_team_names
from pacman_engine.cli.new import STYLES, starter
from pacman_engine.layout import load_layout
from pacman_engine.runtime import current_image
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pacman_engine.trials.practice import practise
from tests.tournament.factories import add_agent
from tournament.domain.agents.models import Agent
from tournament.web.play.opponents import FIRST_LAYOUT, FIRST_OPPONENT, LADDER


def test_the_ladder_has_every_built_in_team_that_does_not_forfeit():
    assert sorted(LADDER) == good_team_names()


@pytest.mark.django_db
def test_opponents_have_readable_names_and_the_ladder_comes_first(anonymous, bobs_team):
    add_agent(bobs_team)
    Agent.objects.update(published=True)
    names = re.findall(r'value="([^"]*)" data-label=', anonymous.get("/play/").text)
    assert names == [*LADDER, "night-owls-v1", "self"]


@pytest.mark.django_db
def test_the_links_in_the_rules_lead_to_sections_of_the_guide(anonymous):
    html = anonymous.get("/play/").text
    links = re.findall(r'href="(/guide/[\w-]+/)#([\w-]+)"', html[html.index("play-rules") :])
    pages = {url: anonymous.get(url).text for url in {url for url, _ in links}}
    assert links
    assert [link for link in links if f'id="{link[1]}"' not in pages[link[0]]] == []


@pytest.mark.slow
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
