"""The analysis of one match, and its form in the playback document."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from pacman_engine.match.analysis.findings import Finding
from pacman_engine.match.analysis.history import History, agents_of
from pacman_engine.match.analysis.patterns import costliest
from pacman_engine.match.analysis.stalls import Stall, find_stalls
from pacman_engine.match.analysis.table import Column, Row, build_row, columns
from pacman_engine.match.replay import End, play_through, unsupported_rules_error
from pacman_engine.state import State
from pacman_engine.teams.faults import Side


class Analysis(NamedTuple):
    """A match's statistics, stalls and findings. `rows` and `stalls` list red's agents first.

    The winner has no finding, and after a forfeit neither side has one.
    """

    columns: Sequence[Column]
    rows: Sequence[Row]
    stalls: Sequence[Stall]
    findings: Mapping[Side, Finding]

    def document(self) -> dict[str, Any]:
        return {
            "columns": [column._asdict() for column in self.columns],
            "rows": [
                {
                    "agent": row.agent,
                    "label": row.label,
                    "cells": [
                        {"text": row.totals.text(column), "moves": row.moves[column.key]}
                        for column in self.columns
                    ],
                }
                for row in self.rows
            ],
            "findings": {
                str(side): {
                    "code": str(one.pattern),
                    "text": one.sentence,
                    "tip": one.tip,
                    "move": one.move,
                }
                for side, one in self.findings.items()
            },
        }


def analyse(replay: Mapping[str, Any], states: Sequence[State] = ()) -> Analysis | None:
    """Analyse a match. Pass its `states`, if you have them, to save simulating it again.

    Returns None if the match has no moves, is still running, or was played under another rules
    version. Raises `ReplayError` if the moves cannot be simulated.
    """
    is_running = replay["end"] == End.LENGTH and len(replay["moves"]) < replay["length"]
    if not replay["moves"] or is_running or unsupported_rules_error(replay):
        return None
    history = History(replay, states or list(play_through(replay)))
    stalls = find_stalls(history)
    agents = [agent for side in Side for agent in agents_of(side)]
    losers = [] if replay["faults"] else [side for side in Side if history.lead(side) <= 0]
    return Analysis(
        columns(history.rules.carries_food),
        [build_row(history, agent, stalls[agent]) for agent in agents],
        [stall for agent in agents for stall in stalls[agent]],
        {side: found for side in losers if (found := costliest(history, stalls, side))},
    )


def finding_of(replay: Mapping[str, Any], side: Side) -> Finding | None:
    """Return the pattern that cost `side` the most, if there is a clear one."""
    analysis = analyse(replay)
    return analysis.findings.get(side) if analysis else None
