"""Tests that agents that use numpy produce the same moves, fuel use and output everywhere."""

from __future__ import annotations

import json

from pacman_engine.check import check_agent
from pacman_engine.teams.library import Library
from pacman_engine.teams.runners import wasm
from tests.packaging.host.browser_host import open_browser
from tests.packaging.host.native_guests import guest_class
from tests.pacman_engine.teams.test_library import team_with

from .numpy_agents import NUMPY_AGENTS
from .record import record
from .test_same_everywhere import record_in_subprocess


def test_a_match_with_numpy_is_the_same_with_another_clock_and_under_load(numpy_image):
    expected = record(NUMPY_AGENTS, numpy_image)
    assert len({digest for digest, _, _ in expected.values()}) == len(NUMPY_AGENTS)
    names = json.dumps(list(NUMPY_AGENTS))
    assert record_in_subprocess("--image", str(numpy_image.path), "--names", names) == expected


def test_a_match_with_numpy_is_the_same_in_a_browser(numpy_image, monkeypatch):
    one = dict([next(iter(NUMPY_AGENTS.items()))])
    expected = record(one, numpy_image)
    with open_browser("chromium") as tab:
        monkeypatch.setattr(wasm, "Guest", guest_class(tab.talk(numpy_image)))
        assert record(one, numpy_image) == expected


def test_a_course_library_can_use_numpy(numpy_image):
    library = Library({"sums.py": b"import numpy\nTOTAL = int(numpy.arange(4).sum())\n"})
    team = team_with("import sums; assert sums.TOTAL == 6")
    report = check_agent(team, backend="wasm", image=numpy_image, library=library)
    assert (report["verdict"], report["fault"]) == ("ready", None)
