"""Tests that the cards stay true and readable for small, large and odd tournaments."""

import random
import re
from itertools import combinations, product
from math import dist

import pytest
from django.template.loader import render_to_string

from pacman_engine.layout import load_layout
from pacman_engine.teams.faults import Side
from tests.tournament.results.statistics.simulated import (
    match_of,
    overview_of,
    pairing_of,
    simulate,
)
from tests.tournament.results.statistics.test_findings import fair, styled
from tournament.results.statistics.team_maps import Example, TeamMap
from tournament.web.layouts.svg import CELL
from tournament.web.statistics import scatter
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.coach import Coach
from tournament.web.statistics.links import SiteLinks
from tournament.web.statistics.map_card import MapChart, MapPicture
from tournament.web.statistics.page import StatisticsPage

LINKS = SiteLinks({"tournament": "cup"})


def page_of(overview, **reader):
    return StatisticsPage(Audience(overview, LINKS, overview.teams, **reader))


def cards_of(overview, **reader):
    return {card.id: card for card in page_of(overview, **reader).cards}


def team_cards(overview, team):
    coach = Coach(overview, overview.of_team(team), LINKS)
    cards = coach.public_cards(MapChart([])) + coach.private_cards(overview.teams[0])
    return {card.id: card for card in cards}


def html_of(cards):
    return render_to_string("statistics/_cards.html", {"cards": [*cards.values()], "gaps": []})


def numbers(text):
    return re.findall(r"(?<![T\d])\d+", text)


@pytest.mark.parametrize("teams", [2, 3, 7])
@pytest.mark.parametrize(
    "play",
    [
        fair,
        styled,
        lambda *_: 0,
        lambda *_: 5,
        lambda *_: {"score": 1, "faults": {"blue": "move_time"}},
        lambda *_: {"score": 5, "ruling": "blue"},
    ],
    ids=["fair", "styled", "draws", "red-wins", "forfeits", "rulings"],
)
def test_every_card_leads_with_a_sentence_whatever_happened(play, teams):
    overview = simulate(1, play, teams=teams)
    for cards in (cards_of(overview), cards_of(overview, is_staff=True), team_cards(overview, 2)):
        assert all(card.finding.endswith(".") for card in cards.values())
        assert not re.search(r"\b(nan|inf|None)\b", html_of(cards))


def test_a_weakness_has_its_counts_and_links_to_its_matches():
    def play(rng, red, blue, layout, starter):
        return (
            (-5 if red == 1 else 5) if layout == "b" and 1 in (red, blue) else rng.choice([5, -5])
        )

    overview = simulate(0, play, teams=12, runs=4)
    own = overview.of_team(1)
    there, rest = own.layouts["b"], own.record.without(own.layouts["b"])
    for card in (team_cards(overview, 1)["results"], cards_of(overview)["teams"]):
        assert numbers(card.finding) == [
            *map(str, (there.lost, 0, there.lost, rest.won, rest.matches))
        ]
        assert "layout=b" in card.links[0].url
    assert not team_cards(overview, 2)["results"].links


def test_the_style_is_compared_with_the_winner_and_the_winner_with_the_second():
    overview = simulate(0, styled)
    assert [team_cards(overview, team)["style"].chart.other.team.pk for team in (5, 1)] == [1, 2]
    assert "attacks less" in team_cards(overview, 5)["style"].finding
    assert "attacks more" in cards_of(overview)["habits"].finding


def test_only_staff_see_which_team_computes_how_long():
    def play(rng, red, blue, layout, starter):
        return {"score": red - blue, "red": {"seconds": red}, "blue": {"seconds": blue}}

    overview = simulate(0, play)
    public, staff = (cards_of(overview, is_staff=one)["computing"] for one in (False, True))
    assert "more often" in public.finding
    assert not re.search(r"T\d", html_of({"": public}))
    assert "T8" in staff.finding


def test_the_first_move_is_not_a_second_finding_if_red_always_has_it():
    pairings = [
        pairing_of(1, 2, [match_of(5, red_is_first=n != 1) for n in range(3)]) for _ in range(9)
    ]
    card = cards_of(overview_of(pairings, rules="points-for-kills"))["sides"]
    assert [[bar.label for bar in bars if bar.is_finding] for bars in card.bars] == [["Red"]]


def test_many_layouts_are_limited_and_still_add_up():
    rng = random.Random(0)
    matches = [
        [match_of(rng.choice([0, 5]), layout=f"m{rng.randrange(60)}") for _ in range(3)]
        for _ in range(60)
    ]
    overview = overview_of([pairing_of(1, 2, three) for three in matches])
    (bars,) = cards_of(overview)["layouts"].bars
    assert len(bars) <= 17
    assert sum(int(numbers(bar.text)[-1]) for bar in bars) == 180


@pytest.mark.parametrize("seed", range(5))
def test_the_numbers_that_a_phone_shows_on_a_crowded_map_stay_apart_and_on_top(seed):
    rng, found = random.Random(seed), TeamMap(load_layout("meadow"), Side.RED)
    for cell in product(range(5, 11), range(3, 9)):
        found.examples[cell].append(Example(rng.randint(1, 70), None, 1))
    markers = MapPicture(found, LINKS, {}).markers
    major = [one for one in markers if one.is_major]
    assert sum(one.deaths for one in markers) == found.deaths.total()
    assert len(major) > 1
    assert markers[-len(major) :] == major
    assert major[-1].deaths == max(found.deaths.values())
    assert all(dist((a.x, a.y), (b.x, b.y)) >= 2 * CELL for a, b in combinations(major, 2))


@pytest.mark.parametrize("teams", [3, 12, 200])
def test_labels_never_overlap_or_leave_the_plot(teams):
    rng = random.Random(teams)
    points = [
        scatter.Point(
            "猫头鹰" if n % 5 else "A long name " * 3, rng.random() ** 4, rng.random() ** 4, 0.5, ""
        )
        for n in range(teams)
    ]
    points[0] = points[0]._replace(look="own")
    axis = scatter.Axis.linear("", [0, 1], str)
    chart = scatter.Scatter(points, axis, axis)
    for (_, labels), width in zip(chart.label_sets, scatter._WIDTHS.values(), strict=True):
        boxes = [dict(scatter._placements(one.dot, width))[one] for one in labels]
        assert labels[0].dot.point.look == "own"
        assert all(box.left >= 0 and box.right <= width for box in boxes)
        assert not any(one.overlaps(other) for one, other in combinations(boxes, 2))
