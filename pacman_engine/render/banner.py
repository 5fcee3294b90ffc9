"""The result banner that is drawn over the board in the last frame."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from PIL import Image, ImageDraw

from pacman_engine.match.playback.result_text import TeamText
from pacman_engine.render.canvas import Patch
from pacman_engine.render.header import GAP, MARGIN, MARK_SIZE, display_name, mark_mask, side_ink
from pacman_engine.render.palette import Ink, ramp
from pacman_engine.render.text_drawing import text_mask, text_width, truncate_to_width
from pacman_engine.teams.faults import Side

HEADLINE_SIZE, REASON_SIZE, PADDING = 20, 13, 18
BANNER_HEIGHT = 76


class Line(NamedTuple):
    """A line of banner text that starts with a team name, which can be shortened to fit."""

    name: str
    rest: str

    def fitted(self, size: int, max_width: int) -> str:
        """Return the line with only the team name shortened to fit `max_width` pixels."""
        return (
            truncate_to_width(self.name, size, max_width - text_width(self.rest, size)) + self.rest
        )


class BannerText(NamedTuple):
    winner: Side | None
    headline: Line
    reason: Line


def banner_text(playback: Mapping[str, Any]) -> BannerText:
    end = playback["end"]
    winner = Side(end["winner"]) if end["winner"] else None
    return BannerText(winner, _line(playback, end["headline"]), _line(playback, end["reason"]))


def _line(playback: Mapping[str, Any], sentence: TeamText) -> Line:
    side, rest = sentence
    return Line(display_name(playback[side], Side(side)) if side else "", rest)


def banner(text: BannerText, canvas_width: int, middle: tuple[int, int]) -> Patch:
    """Render the result banner, centred on the pixel `middle` and no wider than the canvas."""
    mark = MARK_SIZE + GAP if text.winner else 0
    max_width = canvas_width - 2 * MARGIN - 2 * PADDING
    headline = text.headline.fitted(HEADLINE_SIZE, max_width - mark)
    reason = text.reason.fitted(REASON_SIZE, max_width)
    head_width = text_width(headline, HEADLINE_SIZE) + mark
    inner = min(max_width, max(head_width, text_width(reason, REASON_SIZE)))
    plate = _background(text.winner, inner + 2 * PADDING)
    left = (plate.width - head_width) // 2
    letters = text_mask(headline, HEADLINE_SIZE, head_width - mark, 30)
    _stamp(plate, letters, (left + mark, 11), Ink.TEXT)
    _stamp(plate, text_mask(reason, REASON_SIZE, inner, 20, "m"), (PADDING, 44), Ink.SOFT)
    if text.winner:
        _stamp(plate, mark_mask(text.winner, MARK_SIZE), (left, 21), side_ink(text.winner))
    x, y = middle[0] - plate.width // 2, middle[1] - BANNER_HEIGHT // 2
    return Patch(x, y, plate.width, plate.height, plate.tobytes())


def _background(winner: Side | None, width: int) -> Image.Image:
    """Return the banner's background as palette indices, with transparent rounded corners."""
    plate = Image.new("L", (width, BANNER_HEIGHT), int(Ink.UNCHANGED))
    rim = side_ink(winner) if winner else Ink.SOFT
    box = (0, 0, width - 1, BANNER_HEIGHT - 1)
    draw = ImageDraw.Draw(plate)
    draw.rounded_rectangle(box, radius=10, fill=int(Ink.SURFACE), outline=int(rim), width=2)
    return plate


def _stamp(plate: Image.Image, mask: Image.Image, position: tuple[int, int], ink: Ink) -> None:
    indices = mask.tobytes().translate(ramp(ink, Ink.SURFACE))
    plate.paste(Image.frombytes("L", mask.size, indices), position)
