"""Showing stored replays with the teams' current names.

A stored replay has the names of the day on which it was played. Its digest does not cover them.
"""

from __future__ import annotations

import json
from collections.abc import Mapping

from pacman_engine.match.replay import Replay, parse_replay
from pacman_engine.teams.faults import Side
from tournament.core.files import store
from tournament.domain.tournaments.models import Match

Labels = Mapping[str, str]
"""The names to show, by side. A side that is left out keeps its stored name."""


def labels_of(match: Match) -> Labels:
    return {Side.RED.value: match.red.team.name, Side.BLUE.value: match.blue.team.name}


def labelled_replay(sha256: str, labels: Labels) -> Replay:
    """Read a replay from the file store. Raises `ReplayError` if it is invalid."""
    return {**parse_replay(store.get(sha256)), **labels}


def labelled_file(sha256: str, labels: Labels) -> bytes:
    """Return a replay's file, which is the stored one byte for byte unless a name has changed."""
    data = store.get(sha256)
    try:
        stored = json.loads(data)
        current = {**stored, **labels}
    except ValueError, TypeError:  # The file is damaged, which `verify` will report.
        return data
    if current == stored:
        return data
    return json.dumps(current, sort_keys=True, separators=(",", ":")).encode()
