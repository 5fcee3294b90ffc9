from __future__ import annotations

import pytest


@pytest.fixture(autouse=True)
def advance(monkeypatch):
    """Stop the caches' clock, and return a function that advances it by a number of seconds."""
    steps = []
    monkeypatch.setattr("tournament.core.cache.monotonic", lambda: sum(steps))
    return steps.append
