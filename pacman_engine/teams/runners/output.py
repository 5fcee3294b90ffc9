"""What a team prints and draws, by the call in which it did, within limits however much it is."""

from __future__ import annotations

import json
from dataclasses import dataclass

from pacman_engine.debug_draw import merged
from pacman_engine.teams.interface import CallOutput, Output
from pymw_bridge.interpreter.output_buffer import Captured, Outputs

OUTPUT_BYTES = 64_000
"""Of a stream so much is kept at the beginning and at the end: of the match, and of each call."""
NOTES_BYTES = 8_000
ROOM = 1_000_000
"""Most characters of JSON that the output of a team in a match may take, by call."""
_CALLS_BESIDE_MOVES = 6


class OutputByCall:
    """Files the ``outputs`` of a team under its calls.

    Half of the `ROOM` is there from the beginning, the rest comes in equal parts with the calls.
    Each stream of a call gets a quarter of what is there at most, so that a flood leaves room for
    whatever comes later.
    """

    def __init__(self, length: int) -> None:
        self.outputs = Outputs(OUTPUT_BYTES, NOTES_BYTES)
        self._calls: list[CallOutput] = []
        self._room = ROOM // 2
        self._more = ROOM // 2 // (length // 2 + _CALLS_BESIDE_MOVES)
        self._now = ("load", 0, 0)

    def begin(self, call: str, agent: int, move: int) -> None:
        """What comes from now on belongs to this call."""
        self._file()
        self._now = (call, agent, move)
        self._room += self._more

    def so_far(self) -> Output:
        """All that has come."""
        self._file()
        stdout, stderr = self.outputs.stdout, self.outputs.stderr
        truncated = stdout.truncated or stderr.truncated
        return Output(stdout.text(), stderr.text(), truncated, tuple(self._calls))

    def _file(self) -> None:
        streams = self.outputs.stdout, self.outputs.stderr, self.outputs.notes
        if not any(stream.part.size for stream in streams):
            return
        stdout, stderr, notes = (stream.part for stream in streams)
        for stream in streams:
            stream.next_part()
        call, agent, move = self._now
        most = self._room // 4
        printed, errors, drawn = _fitting(stdout, most), _fitting(stderr, most), _drawn(notes, most)
        found: CallOutput = {
            "call": call,
            "agent": agent,
            "move": move,
            "stdout": printed.text,
            "stderr": errors.text,
            "drawn": drawn.text,
            "truncated": printed.truncated or errors.truncated or drawn.truncated,
        }
        self._room -= printed.cost + errors.cost + drawn.cost
        self._calls.append(found)


@dataclass(frozen=True)
class _Kept:
    """What is kept of a stream of a call."""

    text: str
    truncated: bool

    @property
    def cost(self) -> int:
        """What the text takes in a document."""
        return len(json.dumps(self.text)) - 2


def _fitting(stream: Captured, most: int) -> _Kept:
    limit = OUTPUT_BYTES if stream.size <= most else most // 2
    while True:
        kept = _Kept(stream.text(limit), stream.size > 2 * limit)
        if kept.cost <= most:
            return kept
        if not limit:
            return _Kept("", truncated=True)
        limit //= 2


def _drawn(notes: Captured, most: int) -> _Kept:
    """What was drawn, all or nothing: half a picture would be a wrong one."""
    kept = _Kept(merged(notes.text()), notes.truncated)
    return kept if kept.cost <= most else _Kept("", truncated=True)
