"""The plate with the result that the last frame lays over the board."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from PIL import Image, ImageDraw

from pacman_engine.faults import Side
from pacman_engine.playback.result_text import Sentence
from pacman_engine.render.canvas import Patch
from pacman_engine.render.header import GAP, MARGIN, MARK, mark_mask, name_of, side_ink
from pacman_engine.render.palette import Ink, ramp
from pacman_engine.render.text import fitting, text_mask, text_width

HEADLINE_SIZE, REASON_SIZE, PADDING = 20, 13, 18
BANNER_HEIGHT = 76


class Line(NamedTuple):
    """A sentence that begins with a team's name, which is cut where there is too little room."""

    name: str
    rest: str

    def fitted(self, size: int, room: int) -> str:
        """The sentence in at most `room` pixels, as far as only the name has to give way."""
        return fitting(self.name, size, room - text_width(self.rest, size)) + self.rest


class Verdict(NamedTuple):
    """The banner's words: who won (None: nobody), and how it came."""

    winner: Side | None
    headline: Line
    reason: Line


def verdict(film: Mapping[str, Any]) -> Verdict:
    """What to say at the end of a film."""
    end = film["end"]
    winner = Side(end["winner"]) if end["winner"] else None
    return Verdict(winner, _line(film, end["headline"]), _line(film, end["reason"]))


def _line(film: Mapping[str, Any], sentence: Sentence) -> Line:
    side, rest = sentence
    return Line(name_of(film[side], Side(side)) if side else "", rest)


def banner(words: Verdict, canvas_width: int, middle: tuple[int, int]) -> Patch:
    """The verdict on a plate, centred on `middle` and inside the canvas' width."""
    mark = MARK + GAP if words.winner else 0
    room = canvas_width - 2 * MARGIN - 2 * PADDING
    headline = words.headline.fitted(HEADLINE_SIZE, room - mark)
    reason = words.reason.fitted(REASON_SIZE, room)
    head_width = text_width(headline, HEADLINE_SIZE) + mark
    inner = min(room, max(head_width, text_width(reason, REASON_SIZE)))
    plate = _plate(words.winner, inner + 2 * PADDING)
    left = (plate.width - head_width) // 2
    letters = text_mask(headline, HEADLINE_SIZE, head_width - mark, 30)
    _stamp(plate, letters, (left + mark, 11), Ink.TEXT)
    _stamp(plate, text_mask(reason, REASON_SIZE, inner, 20, "m"), (PADDING, 44), Ink.SOFT)
    if words.winner:
        _stamp(plate, mark_mask(words.winner, MARK), (left, 21), side_ink(words.winner))
    x, y = middle[0] - plate.width // 2, middle[1] - BANNER_HEIGHT // 2
    return Patch(x, y, plate.width, plate.height, plate.tobytes())


def _plate(winner: Side | None, width: int) -> Image.Image:
    """The empty plate, in palette indices; outside its round corners it is `UNCHANGED`."""
    plate = Image.new("L", (width, BANNER_HEIGHT), int(Ink.UNCHANGED))
    rim = side_ink(winner) if winner else Ink.SOFT
    box = (0, 0, width - 1, BANNER_HEIGHT - 1)
    draw = ImageDraw.Draw(plate)
    draw.rounded_rectangle(box, radius=10, fill=int(Ink.SURFACE), outline=int(rim), width=2)
    return plate


def _stamp(plate: Image.Image, mask: Image.Image, place: tuple[int, int], ink: Ink) -> None:
    """Set the mask's shape on the plate's surface."""
    indices = mask.tobytes().translate(ramp(ink, Ink.SURFACE))
    plate.paste(Image.frombytes("L", mask.size, indices), place)
