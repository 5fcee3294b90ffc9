"""The header above the board, with the names, score and move counter. Sizes are in pixels."""

from __future__ import annotations

from PIL import Image, ImageDraw

from pacman_engine.render.canvas import Patch
from pacman_engine.render.palette import Ink, ramp
from pacman_engine.render.text_drawing import printable, text_mask, text_width, truncate_to_width
from pacman_engine.teams.faults import Side

HEADER_HEIGHT = 48
MARGIN = 8
SCORE_AREA_WIDTH = 112
"""The width of the central area with the score and the move counter."""
NAME_SIZE, SCORE_SIZE, CLOCK_SIZE = 15, 20, 11
MARK_SIZE = 11
GAP = 8


def _mask_to_patch(
    mask: Image.Image, ink: Ink, left: int, top: int, ground: Ink = Ink.GROUND
) -> Patch:
    pixels = mask.tobytes().translate(ramp(ink, ground))
    return Patch(left, top, mask.width, mask.height, pixels)


def side_ink(side: Side) -> Ink:
    return Ink.RED if side is Side.RED else Ink.BLUE


def mark_mask(side: Side, size: int) -> Image.Image:
    """Return the mask of a side's symbol, a circle for red or a square for blue."""
    fine = size * 8
    mask = Image.new("L", (fine, fine), 0)
    draw = ImageDraw.Draw(mask)
    if side is Side.RED:
        draw.ellipse((0, 0, fine - 1, fine - 1), fill=255)
    else:
        inset = fine // 18
        box = (inset, inset, fine - 1 - inset, fine - 1 - inset)
        draw.rounded_rectangle(box, radius=fine // 8, fill=255)
    return mask.reduce(8)


def display_name(text: str, side: Side) -> str:
    """Return a name in characters that the font supports, or else "Red team" or "Blue team"."""
    return printable(text) or f"{side.value.title()} team"


class Header:
    """Renders the header above the board, for a canvas that is `width` pixels wide.

    `rules` is a caption for the rules, which is shown below red's name.
    """

    def __init__(self, width: int, red: str, blue: str, length: int, rules: str = "") -> None:
        self._rules = rules
        self._width = width
        self._names = {
            Side.RED: display_name(red, Side.RED),
            Side.BLUE: display_name(blue, Side.BLUE),
        }
        self._length = length
        self._left = (width - SCORE_AREA_WIDTH) // 2

    def names(self) -> list[Patch]:
        """Render the team names, their symbols and the rules, which never change in a match."""
        return [patch for side in Side for patch in self._name(side)] + self._caption()

    def _caption(self) -> list[Patch]:
        if not self._rules:
            return []
        width = self._left - MARGIN
        text = truncate_to_width(self._rules, CLOCK_SIZE, width)
        return [_mask_to_patch(text_mask(text, CLOCK_SIZE, width, 14), Ink.SOFT, MARGIN, 34)]

    def _name(self, side: Side) -> list[Patch]:
        max_width = (self._width - SCORE_AREA_WIDTH) // 2 - MARGIN - MARK_SIZE - 2 * GAP
        text = truncate_to_width(self._names[side], NAME_SIZE, max_width)
        is_red = side is Side.RED
        mask = text_mask(text, NAME_SIZE, max_width, HEADER_HEIGHT - 12, "l" if is_red else "r")
        left = (
            MARGIN + MARK_SIZE + GAP
            if is_red
            else self._width - MARGIN - MARK_SIZE - GAP - max_width
        )
        mark = MARGIN if is_red else self._width - MARGIN - MARK_SIZE
        mark_top = (HEADER_HEIGHT - 12 - MARK_SIZE) // 2 + 6
        return [
            _mask_to_patch(mask, Ink.TEXT, left, 6),
            _mask_to_patch(mark_mask(side, MARK_SIZE), side_ink(side), mark, mark_top),
        ]

    def score(self, score: int) -> Patch:
        """Render the size of the lead, with the leading side's colour and symbol."""
        height = 24
        ink = Ink.TEXT if score == 0 else side_ink(leader(score))
        text = f"+{abs(score)}" if score else "0"
        shift = MARK_SIZE + 5 if score else 0
        wide = text_width(text, SCORE_SIZE) + shift
        mask = Image.new("L", (SCORE_AREA_WIDTH, height), 0)
        start = (SCORE_AREA_WIDTH - wide) // 2
        letters = text_mask(text, SCORE_SIZE, wide - shift + 2, height)
        mask.paste(letters, (start + (shift if score > 0 else 0), 0))
        if score:
            mark_left = start if score > 0 else start + wide - MARK_SIZE
            mask.paste(mark_mask(leader(score), MARK_SIZE), (mark_left, (height - MARK_SIZE) // 2))
        return _mask_to_patch(mask, ink, self._left, 3)

    def clock(self, move: int) -> list[Patch]:
        text = text_mask(f"{move} / {self._length}", CLOCK_SIZE, SCORE_AREA_WIDTH, 12, "m")
        bar_width = SCORE_AREA_WIDTH - 16
        done = bar_width * min(move, self._length) // max(1, self._length)
        row = bytes([Ink.SOFT] * done + [Ink.LINE] * (bar_width - done))
        return [
            _mask_to_patch(text, Ink.SOFT, self._left, 27),
            Patch(self._left + 8, 42, bar_width, 2, row * 2),
        ]


def leader(score: int) -> Side:
    """Return the leading side for a non-zero score from red's point of view."""
    return Side.RED if score > 0 else Side.BLUE
