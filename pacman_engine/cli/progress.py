"""A one-line progress indicator for the command line and the site's demo."""

from __future__ import annotations

import sys
from time import monotonic
from typing import TextIO

from pacman_engine.client.terminal import is_terminal

STARTING = "(starting the teams)"
_DEFAULT_DELAY = 0.7
_REDRAW_INTERVAL = 0.1
_BAR_WIDTH = 24  # characters


class Progress:
    """A progress line that is redrawn in place on a terminal.

    The line first appears after `delay` seconds. Pass 0 for a task whose first step may take a
    long time.

    By default the line goes to stderr, is erased at the end, and is not shown if stderr is not a
    terminal. If a `log` stream is given, the line goes to that stream and stays visible. A `log`
    that is not a terminal gets one line for every 10% of progress.
    """

    def __init__(
        self,
        label: str,
        delay: float = _DEFAULT_DELAY,
        *,
        bar: bool = False,
        log: TextIO | None = None,
    ) -> None:
        self._label = label
        self._delay = delay
        self._has_bar = bar
        self._log = log
        self._started_at = monotonic()
        self._drawn_at = 0.0
        self._width = 0
        self._logged_tenths = -1

    def __call__(self, share: float, note: str = "") -> None:
        """Update the line to show that the fraction `share` (0 to 1) is complete."""
        now = monotonic()
        if now - self._started_at < self._delay:
            return
        line = self._format(share, note)
        if is_terminal(self._log or sys.stderr):
            if now - self._drawn_at >= min(_REDRAW_INTERVAL, self._delay):
                self._drawn_at = now
                self._width = max(self._width, len(line))
                self._write("\r" + line.ljust(self._width))
        elif self._log and int(share * 10) > self._logged_tenths:
            self._logged_tenths = int(share * 10)
            self._write(f"{line}\n")

    def done(self) -> None:
        if self._width:
            self._write("\n" if self._log else "\r" + " " * self._width + "\r")
            self._width = 0

    def _format(self, share: float, note: str) -> str:
        bar = f"[{'#' * round(share * _BAR_WIDTH):.<{_BAR_WIDTH}}]"
        return f"{self._label} {bar if self._has_bar else f'{share:4.0%}'} {note}"

    def _write(self, text: str) -> None:
        stream = self._log or sys.stderr
        stream.write(text)
        stream.flush()
