"""Watching the demo's work until it is done, with a bar for each part of it.

A progress bar: redrawn in place on a terminal, a line for every tenth elsewhere.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TextIO

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import progress
from tournament.processes.demo import entrants
from tournament.processes.demo import tournament as demo_tournament
from tournament.processes.demo.site import Stack

WIDTH = 30


class Bar:
    """Shows one thing's progress; `end()` leaves its last state standing."""

    def __init__(self, stream: TextIO, label: str) -> None:
        self._stream = stream
        self._label = label
        self._in_place = stream.isatty()
        self._tenth = -1

    def show(self, share: float, note: str) -> None:
        """Show a share from 0 to 1 with a short note."""
        if self._in_place:
            self._stream.write(f"\r\033[K{self._line(share, note)}")
        elif int(share * 10) > self._tenth:
            self._tenth = int(share * 10)
            self._stream.write(f"{self._line(share, note)}\n")
        self._stream.flush()

    def end(self) -> None:
        if self._in_place:
            self._stream.write("\n")

    def _line(self, share: float, note: str) -> str:
        full = round(share * WIDTH)
        return f"{self._label:<9} {'#' * full}{'.' * (WIDTH - full)} {100 * share:3.0f}%  {note}"


LOOK_EVERY = 0.5
PATIENCE = 300.0
"""Seconds without any progress after which something must be wrong."""

Look = Callable[[], tuple[float, str]]
"""Tells the share that is done, from 0 to 1 (at 1 the watch is over), and a note."""


class Stuck(Exception):
    """Nothing moved for PATIENCE seconds."""


def checks(stack: Stack, out: TextIO) -> None:
    """Wait until every agent of the demo has its verdict."""

    def look() -> tuple[float, str]:
        left, total = entrants.checks_left()
        done = total - left
        return (done / total if total else 1.0), f"{done} of {total} submissions"

    _watch(stack, Bar(out, "Checks"), look)


def matches(stack: Stack, out: TextIO, tournament: Tournament) -> None:
    """Wait until the tournament is finished."""

    def look() -> tuple[float, str]:
        tournament.refresh_from_db()
        found = progress(tournament)
        note = f"{found.matches} of {found.all_matches} matches"
        if tournament.has_ended:
            return 1.0, note
        return min(found.share, 0.999), f"{note}  {found.eta}".rstrip()

    _watch(stack, Bar(out, "Matches"), look)


def pictures(stack: Stack, out: TextIO, tournament: Tournament) -> None:
    """Wait until every match has its GIF."""

    def look() -> tuple[float, str]:
        found = demo_tournament.drawing(tournament)
        share = found.over / found.total if found.total else 1.0
        return share, f"{found.over} of {found.total} GIFs"

    _watch(stack, Bar(out, "GIFs"), look)


def _watch(stack: Stack, bar: Bar, look: Look) -> None:
    best, moved = -1.0, time.monotonic()
    while True:
        share, note = look()
        bar.show(share, note)
        if share >= 1.0:
            return bar.end()
        if share > best:
            best, moved = share, time.monotonic()
        elif time.monotonic() - moved > PATIENCE:
            raise Stuck(
                f"The demo has made no progress for {PATIENCE:.0f} seconds. Look for errors in "
                f"{stack.log}"
            )
        stack.pause(LOOK_EVERY)
