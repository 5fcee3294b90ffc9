"""Tests for the figures, the story and the maps that a site keeps of each match."""

import json
from collections import Counter
from types import SimpleNamespace

import pytest

from pacman_engine.layout import Layout, layout_names, load_layout
from pacman_engine.match.analysis.figures import FIGURES
from pacman_engine.match.analysis.maps import layout_key, side_swap, unpack_map
from pacman_engine.match.analysis.measurement import Measurement, TimeUsed, measure
from pacman_engine.match.analysis.story import story_of
from pacman_engine.match.fuel import fuel_document
from pacman_engine.match.replay import play_through
from pacman_engine.rules import Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.faults import Side
from tests.pacman_engine.match.analysis.independent_count import count_side
from tests.pacman_engine.match.analysis.test_random_matches import CROWDED
from tests.pacman_engine.random_games import CORRIDOR, corridor, random_replay


def measured(replay, logs=None):
    counts, maps = measure(replay, list(play_through(replay)), logs or {})
    return Measurement.of(json.loads(json.dumps(counts))), maps


@pytest.mark.parametrize("preset", PRESETS)
def test_the_figures_and_maps_equal_an_independent_count(preset):
    seen = Counter()
    for seed in range(10):
        layout = (corridor(), Layout.parse(CROWDED))[seed // 5]
        replay = random_replay(seed, Rules.named(preset), 400, layout)
        counts, maps = measured(replay)
        assert counts.starter == replay["starter"]
        for side in Side:
            figures, visits, deaths = count_side(replay, side)
            assert counts.figures_of(side) == {key: figures[key] for key in FIGURES}
            own = unpack_map(maps, side, layout_key(layout))
            assert {
                layout.cell(n): number for n, number in enumerate(own.visits) if number
            } == visits
            assert {layout.cell(n): number for n, number, _ in own.deaths} == deaths
            seen += figures
    unused = set() if Rules.named(preset).carries_food else {"trips", "food_lost"}
    assert set(FIGURES) - set(seen) == unused


@pytest.mark.parametrize(
    ("scores", "story"),
    [
        ([0], (0, 0, 0, 0)),
        ([0, 3, 3, 5, 5], (0, 0, 1, 3)),
        ([0, 2, 0, 2], (0, 0, 3, 3)),
        ([0, -20, -20, 0, 8], (20, 1, 4, 4)),
        ([0, 4, -1, 7, -2, -3], (7, 3, 4, 5)),
        ([0, 4, -1, 0], (0, 1, 0, 3)),
    ],
)
def test_the_story_follows_the_lead(scores, story):
    assert story_of([SimpleNamespace(score=score) for score in scores]) == story


def test_times_come_from_the_fuel_or_else_from_the_logs():
    replay = random_replay(0, Rules.named("modern"), 4)
    logs = {"red": {"seconds": {"total": 0.5, "slowest": 0.4, "slowest_move": 2}}}
    assert measured(replay, logs)[0].times == [TimeUsed(0.5, 0.4, 2, None), None]
    fuel = fuel_document([n * 10**10 for n in (1, 2, 3, 4)], [n * 10**9 for n in (1, 2, 3, 1)], 0)
    times = measured({**replay, "evidence": {"fuel": fuel}}, logs)[0].times
    assert times == [TimeUsed(0.4, 0.3, 2, 3.0), TimeUsed(0.3, 0.2, 1, 4.0)]


def test_a_map_is_not_read_for_an_edited_layout():
    _, maps = measured(random_replay(0, Rules.named("modern"), 8))
    edited = Layout.parse(CORRIDOR.replace("o", ".", 1))
    assert unpack_map(maps, Side.RED, layout_key(edited)) is None


@pytest.mark.parametrize("name", [*layout_names(), "RANDOM7"])
def test_the_halves_of_a_built_in_layout_can_be_swapped(name):
    layout = load_layout(name)
    swap = side_swap(layout)
    assert {swap(cell) for cell in layout.starts[1::2]} == set(layout.starts[::2])
    assert all(layout.is_wall(*swap(cell)) for cell in layout.cells(layout.walls))


def test_unequal_halves_cannot_be_swapped():
    assert side_swap(Layout.parse(CORRIDOR.replace("%   %%%%%%   %", "%    %%%%%   %", 1))) is None
