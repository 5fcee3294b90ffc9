"""A one-line progress indicator for the terminal."""

from __future__ import annotations

import sys
from time import monotonic

STARTING = "(starting the teams)"
_PATIENCE = 0.7
_EVERY = 0.1
_BAR = 24  # characters


class Progress:
    """A progress line on stderr, shown only if stderr is a terminal.

    The line first appears after `patience` seconds. Pass 0 for a task whose first step may take a
    long time.
    """

    def __init__(self, label: str, patience: float = _PATIENCE, *, bar: bool = False) -> None:
        self._bar = _BAR if bar else 0
        self._label = label
        self._patience = patience
        self._began = monotonic()
        self._shown = 0.0
        self._width = 0

    def __call__(self, share: float, note: str = "") -> None:
        """Update the line to show that the fraction `share` (0 to 1) is complete."""
        now = monotonic()
        wanted = sys.stderr.isatty() and now - self._began >= self._patience
        if not wanted or now - self._shown < min(_EVERY, self._patience):
            return
        self._shown = now
        far = f"[{'#' * round(share * self._bar):.<{self._bar}}]" if self._bar else f"{share:4.0%}"
        line = f"{self._label} {far} {note}"
        self._width = max(self._width, len(line))
        sys.stderr.write("\r" + line.ljust(self._width))
        sys.stderr.flush()

    def done(self) -> None:
        """Erase the progress line."""
        if self._width:
            sys.stderr.write("\r" + " " * self._width + "\r")
            sys.stderr.flush()
            self._width = 0
