"""Capture of a team's printed output and debug drawings, grouped by call and limited in size."""

from __future__ import annotations

import json

from pacman_engine.teams.debug_draw import normalise_drawing
from pacman_engine.teams.interface import CallOutput, Output
from pymw_bridge.interpreter.output_buffer import OutputBuffer, Outputs

OUTPUT_BYTES = 64_000
"""Number of bytes kept from each end of a team's stdout and stderr, per match and per call."""
NOTES_BYTES = 8_000
CAPACITY = 1_000_000
"""Maximum total size, in JSON characters, of the output stored for one team's calls in a match."""
_NON_MOVE_CALLS = 6


class OutputByCall:
    """Collector that assigns a team's output to the call during which it was produced.

    At most `CAPACITY` characters are stored per match. Half of this budget is available from the
    start, and each call adds an equal share of the other half. A call's stdout, stderr and debug
    drawings may each use at most a quarter of the available budget, so one very noisy call leaves
    space for later calls.
    """

    def __init__(self, length: int) -> None:
        self.outputs = Outputs(OUTPUT_BYTES, NOTES_BYTES)
        self._calls: list[CallOutput] = []
        self._available = CAPACITY // 2
        self._allowance_per_call = CAPACITY // 2 // (length // 2 + _NON_MOVE_CALLS)
        self._current_call = ("load", 0, 0)

    def begin(self, call: str, agent: int, move: int) -> None:
        """Finish the previous call's output and attribute further output to the given call."""
        self._finish_call()
        self._current_call = (call, agent, move)
        self._available += self._allowance_per_call

    def so_far(self) -> Output:
        self._finish_call()
        stdout, stderr = self.outputs.stdout, self.outputs.stderr
        truncated = stdout.truncated or stderr.truncated
        return Output(stdout.text(), stderr.text(), truncated, tuple(self._calls))

    def _finish_call(self) -> None:
        outputs = self.outputs
        stdout, stderr, notes = outputs.stdout.part, outputs.stderr.part, outputs.notes.part
        if not (stdout.size or stderr.size or notes.size):
            return
        for stream in (outputs.stdout, outputs.stderr, outputs.notes):
            stream.next_part()
        call, agent, move = self._current_call
        max_size = self._available // 4
        printed = _truncate_to_fit(stdout, max_size) if stdout.size else _NOTHING
        errors = _truncate_to_fit(stderr, max_size) if stderr.size else _NOTHING
        drawn = _drawn(notes, max_size) if notes.size else _NOTHING
        found: CallOutput = {
            "call": call,
            "agent": agent,
            "move": move,
            "stdout": printed.text,
            "stderr": errors.text,
            "drawn": drawn.text,
            "truncated": printed.truncated or errors.truncated or drawn.truncated,
        }
        self._available -= printed.cost + errors.cost + drawn.cost
        self._calls.append(found)


class _Kept:
    """The text kept from one stream during one call. `cost` is its length in JSON, unquoted."""

    def __init__(self, text: str, truncated: bool) -> None:
        self.text, self.truncated = text, truncated
        self.cost = len(json.dumps(text)) - 2


_NOTHING = _Kept("", truncated=False)


def _truncate_to_fit(stream: OutputBuffer, max_size: int) -> _Kept:
    limit = OUTPUT_BYTES if stream.size <= max_size else max_size // 2
    while True:
        kept = _Kept(stream.text(limit), stream.size > 2 * limit)
        if kept.cost <= max_size:
            return kept
        if not limit:
            return _Kept("", truncated=True)
        limit //= 2


def _drawn(notes: OutputBuffer, max_size: int) -> _Kept:
    """Return a call's drawings. Drop all if they do not fit, because a partial drawing misleads."""
    kept = _Kept(normalise_drawing(notes.text()), notes.truncated)
    return kept if kept.cost <= max_size else _Kept("", truncated=True)
