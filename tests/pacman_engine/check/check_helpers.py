"""Helpers for the tests of the automatic check of an upload."""

from __future__ import annotations

from pacman_engine.check import check_agent
from tests.pacman_engine.teams.conftest import PREAMBLE
from tests.timeouts import GENEROUS_LIMITS


def states(report):
    return {step["name"]: step["state"] for step in report["steps"]}


def checked(archive, backend="process", limits=GENEROUS_LIMITS, **options):
    """Check a team and return the final report and the list of all progress reports."""
    seen = []
    report = check_agent(archive, backend=backend, limits=limits, on_step=seen.append, **options)
    return report, seen


SLOW_AND_GOOD = PREAMBLE + "def attack(agent, state): return 'Stop'"
