"""Display of a match on stdout, animated if stdout is a terminal.

On a terminal, each frame replaces the previous frame at a steady rate. In a file or pipe, the
frames are written one after another, without delays or control characters.
"""

from __future__ import annotations

import os
import shutil
import sys
from time import monotonic, sleep

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.board_text import EXTRA_LINES, BoardText
from pacman_engine.cli.shared_options import DEFAULT_FPS
from pacman_engine.client.terminal import is_terminal
from pacman_engine.layout import Layout
from pacman_engine.state import State

_CLEAR_SCREEN, _CURSOR_HOME = "\x1b[2J\x1b[H", "\x1b[H"
_CLEAR_LINE_END, _CLEAR_BELOW = "\x1b[K", "\x1b[J"
_PLAIN_COLUMNS = 100
_CURSOR_LINES = 1  # the line that the cursor stays on


class Screen:
    """Displays a match on stdout. Raises `UsageError` if the terminal is too small."""

    def __init__(
        self, layout: Layout, names: tuple[str, str], length: int, fps: float | None = None
    ) -> None:
        self._terminal = is_terminal(sys.stdout)
        self._animated = self._terminal and os.environ.get("TERM") != "dumb"
        columns = shutil.get_terminal_size().columns if self._terminal else _PLAIN_COLUMNS
        if self._animated:
            _check_size(layout)
            if os.name == "nt":
                os.system("")  # noqa: S605, S607 - enables ANSI codes in older consoles
        self._text = BoardText(
            names,
            length,
            colours=self._animated and not os.environ.get("NO_COLOR"),
            columns=columns,
        )
        self._pause = 1 / (fps or DEFAULT_FPS) if self._terminal else 0.0
        self._due = 0.0
        self._drawn = False

    def show(self, state: State) -> None:
        """Wait until the next frame is due, then draw the state."""
        self._wait()
        lines = self._text.lines(state)
        if self._animated:
            start = _CURSOR_HOME if self._drawn else _CLEAR_SCREEN
            text = start + "".join(f"{line}{_CLEAR_LINE_END}\n" for line in lines) + _CLEAR_BELOW
        else:
            text = "".join(f"{line}\n" for line in [*lines, ""])
        sys.stdout.write(text)
        sys.stdout.flush()
        self._drawn = True

    def _wait(self) -> None:
        now = monotonic()
        if self._due > now:
            sleep(self._due - now)
        self._due = max(self._due, now) + self._pause


def _check_size(layout: Layout) -> None:
    size = shutil.get_terminal_size()
    columns, lines = layout.width, layout.height + EXTRA_LINES + _CURSOR_LINES
    if size.columns < columns or size.lines < lines:
        raise UsageError(
            f"This layout needs a terminal with {columns} columns and {lines} lines, but yours "
            f"has {size.columns} columns and {size.lines} lines. Enlarge the window, choose a "
            "smaller layout or redirect the output to a file."
        )
