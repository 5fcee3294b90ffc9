"""Tests that the replay viewer decodes the same game states from its JSON data as the referee
produced.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, Page, Route

from pacman_engine.layout import Layout
from pacman_engine.layouts.mazes import generate_maze
from pacman_engine.match.playback import build_playback
from pacman_engine.match.replay import LETTERS, Replay, play_through
from pacman_engine.rules import CLASSIC, MODERN
from pacman_engine.state import State
from tests.live_site import ROOT
from tests.pacman_engine.random_games import corridor, random_replay

pytestmark = [pytest.mark.browser, pytest.mark.xdist_group("viewer")]
GAMES, BATCH_SIZE = 1000, 100
ODD = """
%%%%%%%%%%%%%
%1 .  o  . 2%
%   %%%%%   %
%  .  .  .  %
%   %%%%%   %
%3 .  o  . 4%
%%%%%%%%%%%%%
"""
DIFFERENCES = """async (text) => {
    const { Film } = await import("/js/viewer/playback.js");
    const bit = (cell) => 1n << BigInt(cell);
    const bits = (cells) => cells.reduce((sum, cell) => sum + bit(cell), 0n).toString(16);
    const seen = ({ x, y, faces, pacman, scared, carrying }) =>
        [x, y, faces, Number(pacman), scared, carrying];
    const told = ({ agents, dots, capsules, score }) =>
        [...agents.flatMap(seen), bits(dots), bits(capsules), score].join(" ");
    return JSON.parse(text).flatMap(({ name, document, states }) => {
        const film = new Film(document);
        const frames = film.score.map((_, frame) => told(film.at(frame)));
        const wrong = states.findIndex((state, frame) => frames[frame] !== state);
        if (wrong >= 0) return [`${name}, frame ${wrong}: ${frames[wrong]}, not ${states[wrong]}`];
        return frames.length === states.length ? [] : [`${name}: ${frames.length} frames`];
    });
}"""


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """Yield a blank page that can import the site's scripts, served directly from `static/`."""

    def answer(route: Route) -> None:
        path = urlsplit(route.request.url).path
        if path == "/":
            route.fulfill(body="<!doctype html>", content_type="text/html")
        else:
            route.fulfill(path=Path(ROOT, "static", path.lstrip("/")))

    page = browser.new_page()
    page.route("**/*", answer)
    page.goto("http://scripts.invalid/")
    yield page
    page.close()


def format_state(state: State) -> str:
    """Return the visible parts of a game state as one line of text."""
    agents = [
        f"{a.x} {a.y} {LETTERS[a.direction]} {a.is_pacman:d} {a.scared} {a.carrying}"
        for a in state.agents
    ]
    capsules = sum(state.layout.bit(*cell) for cell in state.capsules)
    return f"{' '.join(agents)} {state.food:x} {capsules:x} {state.score}"


def games(first: int) -> Iterator[tuple[str, Replay]]:
    """Yield (name, replay) for a batch of random games, with seeds starting at `first`.

    The games cover both rule sets, layouts of even and odd width, and a generated maze.
    """
    boards = [corridor(), Layout.parse(ODD), Layout.parse(generate_maze(7, 16, 8))]
    for seed in range(first, first + BATCH_SIZE):
        rules, board = (CLASSIC, MODERN)[seed % 2], boards[seed % 3]
        yield f"game {seed}, {rules.name}", random_replay(seed, rules, 30 + seed % 100, board)


def test_every_frame_of_a_thousand_random_games_matches_the_referee(page: Page) -> None:
    happened: set[str] = set()
    for first in range(0, GAMES, BATCH_SIZE):
        batch: list[dict[str, Any]] = []
        for name, replay in games(first):
            playback = build_playback(replay)
            happened |= {kind for _, kind, _, _ in playback["moments"]}
            states = [format_state(state) for state in play_through(replay)]
            batch.append({"name": name, "document": playback, "states": states})
        assert page.evaluate(DIFFERENCES, json.dumps(batch)) == []
    assert happened == {"capsule", "death", "home", "lead"}
