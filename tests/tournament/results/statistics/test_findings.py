"""Simulations which show that luck is rarely a finding, and that a real difference is one."""

import random

import pytest

from tests.tournament.results.statistics.simulated import simulate
from tournament.results.statistics import findings
from tournament.results.statistics.significance import Correlation, Sample, repetition


def fair(rng, red, blue, layout, starter):
    if rng.random() < 0.1:
        return forfeit_by(rng.choice([red, blue]), red)
    return rng.choice([5, 5, 0, -5, -5])


def deterministic(seed):
    """Return teams that repeat a match move for move, whenever its conditions recur."""

    def play(rng, *conditions):
        own = random.Random(f"{seed}{conditions}")
        return {"score": own.choice([5, -5]), "fingerprint": str(conditions)}

    return play


def mirrored():
    """Return teams whose two matches on a layout always have the same winner."""
    last = {}

    def play(rng, red, blue, layout, starter):
        score = -last.pop((blue, red, layout), 0) or rng.choice([5, -5])
        last.clear()
        last[red, blue, layout] = score
        return score

    return play


def crashing(rng, red, blue, layout, starter):
    """Team 1 forfeits half of its matches, on any layout."""
    if 1 in (red, blue) and rng.random() < 0.5:
        return forfeit_by(1, red)
    return rng.choice([5, -5])


def forfeit_by(team, red):
    side = "red" if team == red else "blue"
    return {"score": -1 if side == "red" else 1, "faults": {side: "crash"}}


def test_errors_are_blamed_on_layouts_only_if_they_depend_on_them():
    def play(rng, red, blue, layout, starter):
        return forfeit_by(1, red) if 1 in (red, blue) and layout < "g" else rng.choice([5, -5])

    size = {"teams": 14, "layouts": 10}
    overview = simulate(0, play, **size)
    for (found,) in (findings.failures(overview), findings.failures(overview, overview.of_team(1))):
        assert found.layouts == [name for name in found.team.layouts if name < "g"]
        assert (found.record.forfeited, found.rest.forfeited) == (found.record.matches, 0)
    for overview in (simulate(seed, crashing, **size) for seed in range(20)):
        assert not findings.failures(overview, overview.of_team(1))


def unequal(rng, red, blue, layout, starter):
    return 5 if rng.random() < 1 / (1 + 2.0 ** (red - blue)) else -5


def claims(overview):
    """Return whether the statistics page, and how many team pages, name a layout or a side."""
    total = overview.total
    page = any(
        [
            findings.weak_layouts(overview),
            findings.failures(overview),
            findings.has_advantage(overview, total.red, total.blue),
            findings.has_advantage(overview, total.first_mover, total.second_mover),
            findings.prone_layouts(overview, lambda one: one.drawn),
            findings.prone_layouts(overview, lambda one: one.forfeited),
        ]
    )
    teams = [
        findings.weak_layouts(overview, one)
        or findings.weak_colour(one)
        or findings.failures(overview, one)
        for one in overview.teams
    ]
    return page, sum(map(bool, teams))


@pytest.mark.parametrize(
    ("make", "repeats", "size"),
    [
        (lambda seed: fair, 100, {"teams": 3, "layouts": 2}),
        (lambda seed: fair, 100, {"teams": 10, "layouts": 12}),
        (lambda seed: fair, 200, {"teams": 6, "layouts": 3, "runs": 6}),
        (lambda seed: unequal, 60, {"teams": 10, "layouts": 3}),
        (lambda seed: mirrored(), 60, {"teams": 14, "layouts": 3}),
        (deterministic, 40, {"teams": 4, "layouts": 2, "runs": 25}),
    ],
    ids=["three-teams", "thin-cells", "league", "unequal-teams", "mirrored", "deterministic"],
)
def test_at_most_one_page_in_twenty_takes_luck_for_a_finding(make, repeats, size):
    found = [claims(simulate(seed, make(seed), **size)) for seed in range(repeats)]
    assert sum(page for page, _ in found) <= repeats / 20
    assert sum(teams for _, teams in found) <= repeats * size["teams"] / 20


def test_a_team_that_loses_on_one_layout_is_found():
    def play(rng, red, blue, layout, starter):
        return (
            (-5 if red == 1 else 5) if layout == "b" and 1 in (red, blue) else rng.choice([5, -5])
        )

    for seed in range(5):
        overview = simulate(seed, play, teams=12, runs=2)
        own = findings.weak_layouts(overview, overview.of_team(1))
        assert [(one.name, one.record.won) for one in own] == [("b", 0)]
    weakest = findings.weak_layouts(simulate(0, play, teams=12, runs=4))[0]
    assert (weakest.team.team.pk, weakest.name) == (1, "b")


def test_a_weak_colour_and_an_advantage_are_found():
    overview = simulate(1, lambda rng, *_: 5 if rng.random() < 0.85 else -5, teams=14)
    total = overview.total
    assert findings.has_advantage(overview, total.red, total.blue)
    assert not findings.has_advantage(overview, total.first_mover, total.second_mover)
    assert {findings.weak_colour(one).name for one in overview.teams} == {"blue"}


def test_the_first_move_is_told_apart_from_the_colour():
    overview = simulate(1, lambda rng, red, blue, layout, starter: -5 if starter else 5)
    assert (overview.total.first_mover, overview.total.second_mover) == (84, 0)
    assert not findings.has_advantage(overview, overview.total.red, overview.total.blue)


def test_a_layout_that_gives_draws_is_found():
    overview = simulate(1, lambda rng, r, b, layout, s: rng.choice([5, -5]) * (layout != "c"))
    assert findings.prone_layouts(overview, lambda one: one.drawn) == ["c"]
    assert findings.prone_layouts(overview, lambda one: one.forfeited) == []


def test_the_layout_that_decides_the_lead_is_named():
    def play(rng, red, blue, layout, starter):
        order = [2, 3, 4, 5, 6, 7, 8, 1] if layout == "a" else [1, 2, 3, 4, 5, 6, 7, 8]
        return 5 if order.index(red) < order.index(blue) else -5

    found = findings.leaders(simulate(2, play, layouts=2))
    assert found.overall.team.pk == 2
    assert {name: one.team.pk for name, one in found.without.items()} == {"a": 1}


def styled(rng, red, blue, layout, starter):
    """Teams with a lower number attack more and win. Their deaths are luck."""
    sides = {
        side: {"attack_turns": 400 - 30 * team + rng.randrange(20), "deaths": rng.randrange(9)}
        for side, team in (("red", red), ("blue", blue))
    }
    return {"score": 5 if red < blue else -5, **sides}


def test_only_a_habit_that_differs_is_a_finding():
    lucky = 0
    for seed in range(40):
        overview = simulate(seed, styled)
        linked = {
            habit.figure for habit, link in findings.habit_links(overview).items() if link.is_clear
        }
        differing = {one.figure for one in findings.clear_differences(*overview.teams[:2])}
        assert "attack_turns" in linked & differing
        lucky += ("deaths" in linked) + ("deaths" in differing)
    assert lucky <= 2


def test_a_perfect_order_of_five_teams_is_not_certain():
    assert Correlation.of([(n, n) for n in range(4)]) is None
    assert Correlation.of([(n, 1) for n in range(9)]) is None
    assert 0 < Correlation.of([(n, n) for n in range(5)]).z < 2.6


def test_samples_show_how_often_matches_are_repeated():
    rng = random.Random(1)
    same = [rng.getrandbits(32) for _ in range(500)]
    assert repetition([Sample.of(same, 16)] * 7) == 7
    assert repetition([Sample.of(same * 3, 16)]) == 3
    assert repetition([Sample.of([rng.getrandbits(32) for _ in same], 16) for _ in range(7)]) == 1
    assert repetition([]) == 1
