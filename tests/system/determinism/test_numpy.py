"""Agents with numpy come out the same everywhere too: moves, fuel and output."""

from __future__ import annotations

import json

from pacman_engine.teams.runners import wasm
from tests.packaging.host.browser_host import opened
from tests.packaging.host.native_guests import guest_class

from .numpy_agents import NUMPY_AGENTS
from .record import record
from .test_same_everywhere import far_away


def test_a_match_with_numpy_is_the_same_by_another_clock_beside_a_load(numpy_image):
    here = record(NUMPY_AGENTS, numpy_image)
    assert len({digest for digest, _, _ in here.values()}) == len(NUMPY_AGENTS)
    names = json.dumps(list(NUMPY_AGENTS))
    assert far_away("--image", str(numpy_image.path), "--names", names) == here


def test_a_match_with_numpy_is_the_same_in_a_browser(numpy_image, monkeypatch):
    one = dict([next(iter(NUMPY_AGENTS.items()))])
    here = record(one, numpy_image)
    with opened("chromium") as tab:
        monkeypatch.setattr(wasm, "Guest", guest_class(tab.talk(numpy_image)))
        assert record(one, numpy_image) == here
