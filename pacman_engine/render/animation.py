"""Rendering of a replay as an animated GIF or as a still PNG."""

from __future__ import annotations

from collections.abc import Mapping
from io import BytesIO
from itertools import islice
from typing import Any

from pacman_engine.match.playback.document import Playback, build_playback
from pacman_engine.match.playback.frames import Frame, frames
from pacman_engine.match.replay import MAX_LENGTH, ReplayError
from pacman_engine.render.banner import banner, banner_text
from pacman_engine.render.canvas import Patch, crop_to_change, join
from pacman_engine.render.cells import Change, changes
from pacman_engine.render.frame import FrameRenderer
from pacman_engine.render.gif import GifWriter, image_data
from pacman_engine.render.header import Header
from pacman_engine.render.palette import Ink, colour_table
from pacman_engine.render.sprites import draw_cell
from pacman_engine.rules import Rules

CLOCK_STEP = 10
"""The move counter is redrawn after this many moves, and whenever the score changes."""

START_DELAY, END_DELAY = 100, 500
"""The durations of the first and the last frame, in hundredths of a second."""

TARGET_DURATION = 4800
MIN_DELAY, MAX_DELAY = 3, 12
"""Limits for the duration of a move, in hundredths of a second.

Browsers treat a delay below 2 as 10.
"""

_EMPTY_PATCH = Patch(0, 0, 1, 1, bytes([Ink.UNCHANGED]))
Box = tuple[int, int, int, int]


def render_gif(replay: Mapping[str, Any], *, max_moves: int = MAX_LENGTH) -> bytes:
    """Render a replay as a looping GIF with `len(moves) + 2` frames (about 50 s for 1200 moves).

    Frame n shows the state after n moves, and the last frame adds a banner with the result. The
    replay must have passed `parse_replay`. Raises `ReplayError` if its moves cannot be simulated or
    there are more than `max_moves`.
    """
    moves = len(replay["moves"])
    if moves > max_moves:
        raise ReplayError(f"The match has {moves} moves, but a GIF can show at most {max_moves}.")
    playback = build_playback(replay)
    positions = frames(playback)
    before = next(positions)
    moving = _Animation(before, playback)
    for number, after in enumerate(positions, start=1):
        moving.show_move(before, after, number)
        before = after
    return moving.finish()


def render_still(replay: Mapping[str, Any], move: int | None = None) -> bytes:
    """Render the state after `move` moves as a PNG.

    If `move` is None, render the final state with the result.

    Raises `ReplayError` if the moves cannot be simulated or `move` is out of range.
    """
    last = len(replay["moves"])
    wanted = last if move is None else move
    if not 0 <= wanted <= last:
        raise ReplayError(f"There is no move {wanted}. The match has moves 0 to {last}.")
    playback = build_playback(replay)
    position = next(islice(frames(playback), wanted, None))
    picture, header = _create_renderers(position, playback)
    canvas = picture.draw(position, header, wanted)
    if move is None:
        canvas.put(header.score(playback["end"]["score"]))
        canvas.overlay(_banner(picture, playback))
    out = BytesIO()
    canvas.image().save(out, "PNG", optimize=True)
    return out.getvalue()


def _create_renderers(position: Frame, playback: Playback) -> tuple[FrameRenderer, Header]:
    picture = FrameRenderer(position.layout)
    rules = Rules.named(playback["rules"]["name"])
    caption = f"Rules: {playback['rules']['title']}" if rules.changes else ""
    names = playback["red"], playback["blue"]
    return picture, Header(picture.width, *names, playback["length"], caption)


def _banner(picture: FrameRenderer, playback: Playback) -> Patch:
    return banner(banner_text(playback), picture.width, picture.middle())


class _Animation:
    """Builds a match's GIF frame by frame, reusing the compressed pixels of similar moves."""

    def __init__(self, first: Frame, playback: Playback) -> None:
        self._playback = playback
        self._renderer, self._header = _create_renderers(first, playback)
        self._writer = GifWriter(self._renderer.width, self._renderer.height, colour_table())
        self._packed: dict[object, tuple[Box, bytes]] = {}
        per_move = TARGET_DURATION // max(1, playback["moves"])
        self._delay = max(MIN_DELAY, min(MAX_DELAY, per_move))
        self._writer.add(self._renderer.draw(first, self._header, 0).as_patch(), START_DELAY)

    def show_move(self, before: Frame, after: Frame, number: int) -> None:
        changed = changes(before, after)
        scored = before.score != after.score
        if scored or number % CLOCK_STEP == 0:
            patches = self._header.clock(number)
            if scored:
                patches.append(self._header.score(after.score))
            self._writer.add(join(patches + self._cells(changed)), self._delay)
        elif not changed:
            self._writer.add(_EMPTY_PATCH, self._delay)
        elif _are_adjacent(changed):
            self._add_packed(changed)
        else:
            self._writer.add(join(self._cells(changed)), self._delay)

    def _cells(self, changed: list[Change]) -> list[Patch]:
        size = self._renderer.cell
        return [self._renderer.patch(c.cell, draw_cell(size, c.after)) for c in changed]

    def _add_packed(self, changed: list[Change]) -> None:
        """Add a frame in which only one cell, or two adjacent cells, have changed.

        The same change produces the same pixels anywhere on the board, so the compressed pixels are
        cached and reused.
        """
        first, last = changed[0], changed[-1]
        is_upright = first.cell[0] == last.cell[0]
        key = (is_upright, *((c.before, c.after) for c in changed))
        if key not in self._packed:
            self._packed[key] = self._pack(changed)
        (left, top, width, height), data = self._packed[key]
        x, y = self._renderer.corner(first.cell)
        self._writer.add_packed((x + left, y + top, width, height), data, self._delay)

    def _pack(self, changed: list[Change]) -> tuple[Box, bytes]:
        """Return the box of changed pixels, relative to the first cell, and its image data."""
        size = self._renderer.cell
        olds = [self._renderer.patch(c.cell, draw_cell(size, c.before)) for c in changed]
        patch = crop_to_change(join(olds), join(self._cells(changed)))
        x, y = self._renderer.corner(changed[0].cell)
        return (patch.left - x, patch.top - y, patch.width, patch.height), image_data(patch.pixels)

    def finish(self) -> bytes:
        """Add the final frame with the result banner and return the GIF file's bytes."""
        score, moves = self._playback["end"]["score"], self._playback["moves"]
        header = [*self._header.clock(moves), self._header.score(score)]
        plate = _banner(self._renderer, self._playback)
        self._writer.add(join([*header, plate]), END_DELAY)
        return self._writer.finish()


def _are_adjacent(changed: list[Change]) -> bool:
    (x, y), (x2, y2) = changed[0].cell, changed[-1].cell
    return len(changed) <= 2 and abs(x - x2) + abs(y - y2) <= 1
