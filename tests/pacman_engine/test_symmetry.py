"""Tests that the modern rules are symmetric.

Rotating or mirroring a layout and swapping the colours gives the correspondingly transformed game.
The symmetry ends when a dying Pacman first drops food, because the search for free cells has a
fixed order.
"""

from __future__ import annotations

from dataclasses import dataclass

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.layout import Cell, Layout
from pacman_engine.layouts.mazes import generate_maze
from pacman_engine.observation import observe
from pacman_engine.rules import MODERN, legal_actions, successor
from pacman_engine.state import State
from tests.pacman_engine.random_games import corridor, random_actions

SWAPPED = str.maketrans("1234", "2143")
few_examples = settings(max_examples=25)


@dataclass(frozen=True)
class Transform:
    """A mirroring or 180-degree rotation of layouts, cells and actions that also swaps
    the teams.
    """

    name: str
    upside_down: bool

    def board(self, layout: Layout) -> Layout:
        rows = [row[::-1].translate(SWAPPED) for row in layout.text.split("\n")]
        return Layout.parse("\n".join(rows[::-1] if self.upside_down else rows))

    def cell(self, layout: Layout, cell: Cell | None) -> Cell | None:
        if cell is None:
            return None
        x, y = cell
        return layout.width - 1 - x, layout.height - 1 - y if self.upside_down else y

    def action(self, action: str) -> str:
        turned = {"East": "West", "West": "East"}
        if self.upside_down:
            turned |= {"North": "South", "South": "North"}
        return turned.get(action, action)

    def seen_from_there(self, state: State) -> object:
        """Return a comparable tuple of the state, with agents, cells and scores transformed."""
        layout = state.layout

        def cells(found) -> list[Cell | None]:
            return sorted(self.cell(layout, cell) for cell in found)

        def turned(agent) -> object:
            return (self.cell(layout, agent.cell), self.action(agent.direction), *agent[3:])

        return (
            [turned(state.agents[index ^ 1]) for index in range(4)],
            cells(layout.cells(state.food)),
            cells(state.capsules),
            -state.score,
            -state.score_change,
            self.cell(layout, state.food_eaten),
            self.cell(layout, state.capsule_eaten),
            state.over,
            state.timeleft,
        )


TRANSFORMS = [Transform("mirrored", False), Transform("turned", True)]
BOARDS = [corridor(), Layout.parse(generate_maze(4, 20, 10), "maze")]


def state_tuple(state: State) -> object:
    """Return the untransformed state as a tuple that is comparable to a transformed state."""
    return (
        [(agent.cell, agent.direction, *agent[3:]) for agent in state.agents],
        sorted(state.layout.cells(state.food)),
        sorted(state.capsules),
        state.score,
        state.score_change,
        state.food_eaten,
        state.capsule_eaten,
        state.over,
        state.timeleft,
    )


@pytest.mark.parametrize("image", TRANSFORMS, ids=lambda image: image.name)
@pytest.mark.parametrize("layout", BOARDS, ids=lambda layout: layout.name)
@given(seed=st.integers(0, 10**6))
@few_examples
def test_a_transformed_layout_gives_the_transformed_game(image, layout, seed):
    actions, _ = random_actions(layout, MODERN, seed, 300)
    original = State.initial(layout, MODERN, 300)
    transformed = State.initial(image.board(layout), MODERN, 300)
    for number, action in enumerate(actions):
        agent = number % 4
        legal = {image.action(option) for option in legal_actions(original, agent)}
        assert set(legal_actions(transformed, agent ^ 1)) == legal
        original = successor(original, agent, action)
        transformed = successor(transformed, agent ^ 1, image.action(action))
        if original.food_added:
            assert len(transformed.food_added) == len(original.food_added)
            return
        assert state_tuple(transformed) == image.seen_from_there(original)


@pytest.mark.parametrize("image", TRANSFORMS, ids=lambda image: image.name)
@given(seed=st.integers(0, 10**6), agent=st.integers(0, 3))
@few_examples
def test_a_transformed_game_gives_transformed_observations(image, seed, agent):
    actions, _ = random_actions(corridor(), MODERN, seed, 60)
    original = State.initial(corridor(), MODERN, 300)
    transformed = State.initial(image.board(corridor()), MODERN, 300)
    for number, action in enumerate(actions):
        original = successor(original, number % 4, action)
        transformed = successor(transformed, number % 4 ^ 1, image.action(action))
        if original.food_added:
            return
        ours = observe(original, agent, (1, 2, 3, 4))
        theirs = observe(transformed, agent ^ 1, (2, 1, 4, 3))
        assert [a.visible for a in theirs.state.agents] == [
            ours.state.agents[index ^ 1].visible for index in range(4)
        ]
        assert theirs.distances == tuple(ours.distances[index ^ 1] for index in range(4))


def test_most_moves_are_compared():
    """The property tests would pass trivially if food were dropped early in every game."""
    compared = 0
    for seed in range(20):
        state = State.initial(corridor(), MODERN, 300)
        for number, action in enumerate(random_actions(corridor(), MODERN, seed, 300)[0]):
            state = successor(state, number % 4, action)
            if state.food_added:
                break
            compared += 1
    assert compared > 20 * 30
