"""Rendering of a replay as an animated GIF or as a still PNG."""

from __future__ import annotations

from collections.abc import Mapping
from io import BytesIO
from itertools import islice
from typing import Any

from pacman_engine.playback.document import Film, film_of
from pacman_engine.playback.frames import Frame, frames
from pacman_engine.render.banner import banner, verdict
from pacman_engine.render.canvas import Patch, crop_to_change, join
from pacman_engine.render.cells import Change, changes
from pacman_engine.render.frame import Picture
from pacman_engine.render.gif import GifWriter, image_data
from pacman_engine.render.header import Header
from pacman_engine.render.palette import Ink, table
from pacman_engine.render.sprites import draw_look
from pacman_engine.replay import MAX_LENGTH, ReplayError

CLOCK_STEP = 10
"""The move counter is redrawn after this many moves, and whenever the score changes."""

START_DELAY, END_DELAY = 100, 500
"""The durations of the first and the last frame, in hundredths of a second."""

WHOLE_FILM = 4800
SHORTEST_DELAY, LONGEST_DELAY = 3, 12
"""Limits for the duration of a move, in hundredths of a second.

Browsers treat a delay below 2 as 10.
"""

_NOTHING = Patch(0, 0, 1, 1, bytes([Ink.UNCHANGED]))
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
    playback = film_of(replay)
    positions = frames(playback)
    before = next(positions)
    moving = _MovingPicture(before, playback)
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
    playback = film_of(replay)
    position = next(islice(frames(playback), wanted, None))
    picture, header = _picture_of(position, playback)
    canvas = picture.draw(position, header, wanted)
    if move is None:
        canvas.put(header.score(playback["end"]["score"]))
        canvas.lay(_banner(picture, playback))
    out = BytesIO()
    canvas.image().save(out, "PNG", optimize=True)
    return out.getvalue()


def _picture_of(position: Frame, playback: Film) -> tuple[Picture, Header]:
    picture = Picture(position.layout)
    return picture, Header(picture.width, playback["red"], playback["blue"], playback["length"])


def _banner(picture: Picture, playback: Film) -> Patch:
    return banner(verdict(playback), picture.width, picture.middle())


class _MovingPicture:
    """Builds the GIF of a match frame by frame, caching the data of moves that look alike."""

    def __init__(self, first: Frame, film: Film) -> None:
        self._film = film
        self._picture, self._header = _picture_of(first, film)
        self._writer = GifWriter(self._picture.width, self._picture.height, table())
        self._packed: dict[object, tuple[Box, bytes]] = {}
        per_move = WHOLE_FILM // max(1, film["moves"])
        self._delay = max(SHORTEST_DELAY, min(LONGEST_DELAY, per_move))
        self._writer.add(self._picture.draw(first, self._header, 0).whole(), START_DELAY)

    def show_move(self, before: Frame, after: Frame, number: int) -> None:
        """Add the frame that shows the state after move `number`."""
        changed = changes(before, after)
        scored = before.score != after.score
        if scored or number % CLOCK_STEP == 0:
            patches = self._header.clock(number)
            if scored:
                patches.append(self._header.score(after.score))
            self._writer.add(join(patches + self._cells(changed)), self._delay)
        elif not changed:
            self._writer.add(_NOTHING, self._delay)
        elif _lie_together(changed):
            self._add_packed(changed)
        else:
            self._writer.add(join(self._cells(changed)), self._delay)

    def _cells(self, changed: list[Change]) -> list[Patch]:
        size = self._picture.cell
        return [self._picture.patch(c.cell, draw_look(size, c.after)) for c in changed]

    def _add_packed(self, changed: list[Change]) -> None:
        """Add a frame for a change of one or two adjacent cells.

        The compressed data is cached, as it does not depend on the location.
        """
        first, last = changed[0], changed[-1]
        is_upright = first.cell[0] == last.cell[0]
        key = (is_upright, *((c.before, c.after) for c in changed))
        if key not in self._packed:
            self._packed[key] = self._pack(changed)
        (left, top, width, height), data = self._packed[key]
        x, y = self._picture.corner(first.cell)
        self._writer.add_packed((x + left, y + top, width, height), data, self._delay)

    def _pack(self, changed: list[Change]) -> tuple[Box, bytes]:
        """Return the changed box, relative to the first cell, and its compressed pixels."""
        size = self._picture.cell
        olds = [self._picture.patch(c.cell, draw_look(size, c.before)) for c in changed]
        patch = crop_to_change(join(olds), join(self._cells(changed)))
        x, y = self._picture.corner(changed[0].cell)
        return (patch.left - x, patch.top - y, patch.width, patch.height), image_data(patch.pixels)

    def finish(self) -> bytes:
        """Add the final frame with the result banner and return the GIF file's bytes."""
        score, moves = self._film["end"]["score"], self._film["moves"]
        header = [*self._header.clock(moves), self._header.score(score)]
        plate = _banner(self._picture, self._film)
        self._writer.add(join([*header, plate]), END_DELAY)
        return self._writer.finish()


def _lie_together(changed: list[Change]) -> bool:
    """Return True if the change covers one cell or two adjacent cells."""
    (x, y), (x2, y2) = changed[0].cell, changed[-1].cell
    return len(changed) <= 2 and abs(x - x2) + abs(y - y2) <= 1
