"""Procedural drawing of the agents, food and capsules in a floor cell.

An `Appearance` describes everything visible in a cell, and `draw_cell` turns it into pixels. Equal
appearances always give equal pixels. Each appearance is therefore drawn only once, and frames can
be compared by their appearances without being rendered.

Red shapes are round and blue shapes are square, so that the teams differ in more than colour.

Cells are drawn at `SUPERSAMPLING` times their size and scaled down, which smooths the edges.
Lengths are fractions of the cell size, with (0, 0) at the centre and y pointing down.
"""

from __future__ import annotations

from enum import Enum
from functools import lru_cache
from typing import NamedTuple

from PIL import Image, ImageDraw

from pacman_engine.render.palette import RGB, Ink, nearest, rgb

SUPERSAMPLING = 8
Point = tuple[float, float]

DIRECTION_VECTORS: dict[str, Point] = {
    "North": (0.0, -1.0),
    "South": (0.0, 1.0),
    "East": (1.0, 0.0),
    "West": (-1.0, 0.0),
}


class Form(Enum):
    """The shape of an agent. `CALMING` is a scared ghost whose timer is about to run out."""

    PACMAN = "pacman"
    GHOST = "ghost"
    SCARED = "scared"
    CALMING = "calming"


class Item(Enum):
    NOTHING = "nothing"
    DOT = "dot"
    CAPSULE = "capsule"


class Figure(NamedTuple):
    """The parameters for drawing one agent.

    `second` is True for the team's second agent. `load` (0 to 3) is the size of the marker for
    carried food. `stride` (0 or 1) is the animation phase, which alternates from cell to cell.
    """

    is_red: bool
    second: bool
    form: Form
    direction: str
    load: int
    stride: int


class Appearance(NamedTuple):
    """Everything visible in a floor cell. The figures are drawn in order, so the last is on top."""

    on_red: bool
    item: Item
    figures: tuple[Figure, ...]


class Brush:
    """A supersampled drawing surface for one cell, with coordinates in fractions of a cell."""

    def __init__(self, size: int, ground: Ink) -> None:
        self.ground = ground
        self._unit = size * SUPERSAMPLING
        self._image = Image.new("RGB", (self._unit, self._unit), rgb(ground))
        self._draw = ImageDraw.Draw(self._image)
        self.place((0.0, 0.0), 1.0)

    def place(self, centre: Point, scale: float) -> None:
        """Move the origin to `centre` and scale all subsequent drawing by `scale`."""
        self._centre, self._scale = centre, scale

    def _at(self, point: Point) -> Point:
        x, y = (c + p * self._scale for c, p in zip(self._centre, point, strict=True))
        return (x + 0.5) * self._unit - 0.5, (y + 0.5) * self._unit - 0.5

    def _box(self, centre: Point, rx: float, ry: float) -> tuple[Point, Point]:
        x, y = centre
        return self._at((x - rx, y - ry)), self._at((x + rx, y + ry))

    def ellipse(self, centre: Point, rx: float, ry: float, ink: Ink) -> None:
        self._draw.ellipse(self._box(centre, rx, ry), fill=rgb(ink))

    def block(self, centre: Point, rx: float, ry: float, ink: Ink, corner: float = 0.0) -> None:
        """Draw a filled, rounded rectangle with the half-width `rx` and the half-height `ry`."""
        radius = corner * self._unit * self._scale
        self._draw.rounded_rectangle(self._box(centre, rx, ry), radius=radius, fill=rgb(ink))

    def polygon(self, points: list[Point], ink: Ink) -> None:
        self._draw.polygon([self._at(point) for point in points], fill=rgb(ink))

    def squares(self, places: list[tuple[int, int]], ink: Ink) -> None:
        """Draw sharp squares at (column, row) offsets from the centre, in sixteenths of a cell."""
        side = SUPERSAMPLING * round(self._unit / SUPERSAMPLING / 16 * self._scale) or SUPERSAMPLING
        x, y = self._at((0.0, 0.0))
        for column, row in places:
            left, top = round(x + (column - 0.5) * side), round(y + (row - 0.5) * side)
            self._draw.rectangle((left, top, left + side - 1, top + side - 1), fill=rgb(ink))

    def pixels(self) -> bytes:
        """Scale the drawing down and return it as palette indices, row by row from the top."""
        return indexed(self._image.reduce(SUPERSAMPLING))


def indexed(image: Image.Image) -> bytes:
    """Convert an RGB image to bytes that hold the nearest palette index for each pixel."""
    data = image.tobytes()
    colours: zip[RGB] = zip(data[0::3], data[1::3], data[2::3], strict=True)
    return bytes(map(nearest, colours))


_FIGURE_POSITIONS: dict[int, tuple[list[Point], float]] = {
    1: ([(0.0, 0.0)], 1.0),
    2: ([(-0.15, -0.12), (0.15, 0.12)], 0.7),
    3: ([(-0.18, -0.16), (0.18, -0.16), (0.0, 0.17)], 0.62),
    4: ([(-0.19, -0.19), (0.19, -0.19), (-0.19, 0.19), (0.19, 0.19)], 0.58),
}
"""The positions and scale of the agents in a cell, by the number of agents."""


@lru_cache(maxsize=4096)
def draw_cell(size: int, appearance: Appearance) -> bytes:
    """Render a floor cell as `size` x `size` palette indices.

    `size` must be odd, so that the cell has a centre pixel.

    If the cell has exactly one agent, the centre pixel has its team's colour, or the dimmed colour
    for a scared ghost.
    """
    brush = Brush(size, Ink.RED_FLOOR if appearance.on_red else Ink.BLUE_FLOOR)
    _draw_item(brush, appearance.item)
    if appearance.figures:
        places, scale = _FIGURE_POSITIONS[len(appearance.figures)]
        for place, figure in zip(places, appearance.figures, strict=True):
            brush.place(place, scale)
            _draw_figure(brush, figure)
    return brush.pixels()


def _draw_item(brush: Brush, item: Item) -> None:
    if item is Item.DOT:
        brush.ellipse((0, 0), 0.125, 0.125, Ink.DOT)
    elif item is Item.CAPSULE:
        brush.ellipse((0, 0), 0.36, 0.36, Ink.DOT_1)
        brush.ellipse((0, 0), 0.29, 0.29, brush.ground)
        brush.ellipse((0, 0), 0.22, 0.22, Ink.DOT)


def _draw_figure(brush: Brush, figure: Figure) -> None:
    if figure.form is Form.PACMAN:
        _draw_pacman(brush, figure)
    elif figure.form is Form.GHOST:
        _draw_body(brush, figure, team_ink(figure.is_red, figure.second))
        _draw_eyes(brush, figure)
    else:
        _draw_scared(brush, figure)


def team_ink(is_red: bool, second: bool = False) -> Ink:
    """Return an agent's colour: the team colour, or a paler shade for the second agent."""
    if second:
        return Ink.PALE_RED if is_red else Ink.PALE_BLUE
    return Ink.RED if is_red else Ink.BLUE


def scared_ink(is_red: bool) -> Ink:
    return Ink.RED_FEAR if is_red else Ink.BLUE_FEAR


def _rotate(ahead: Point, forward: float, sideward: float) -> Point:
    """Convert an offset along the direction `ahead` and to its right into a point in the cell."""
    dx, dy = ahead
    return dx * forward - dy * sideward, dy * forward + dx * sideward


def _draw_pacman(brush: Brush, figure: Figure) -> None:
    ink = team_ink(figure.is_red, figure.second)
    ahead = DIRECTION_VECTORS.get(figure.direction, DIRECTION_VECTORS["East"])
    if figure.is_red:
        brush.ellipse((0, 0), 0.43, 0.43, ink)
    else:
        brush.block((0, 0), 0.385, 0.385, ink, corner=0.1)
    gape = 0.42 if figure.stride else 0.2
    throat, teeth = (0.08, 0.0), ((0.5, -gape), (0.5, gape))
    brush.polygon([_rotate(ahead, *point) for point in (throat, *teeth)], brush.ground)
    side = 0.23 if ahead[0] < 0 else -0.23
    x, y = (round(16 * side) for side in _rotate(ahead, 0.0, side))
    brush.squares([(x, y), (x - 1, y), (x, y - 1), (x - 1, y - 1)], Ink.PUPIL)
    if figure.load:
        radius = (0.09, 0.13, 0.165)[figure.load - 1]
        brush.ellipse(_rotate(ahead, -0.235, 0.0), radius, radius, Ink.DOT)


def _draw_body(brush: Brush, figure: Figure, ink: Ink, inset: float = 0.0) -> None:
    half, hem = 0.39 - inset, 0.42 - inset
    if figure.is_red:
        brush.ellipse((0, half - hem), half, half, ink)
        brush.block((0, half / 2), half, hem - half / 2, ink)
    else:
        brush.block((0, 0), half, hem, ink, corner=0.09)
    for cut in (-0.2, 0.2) if figure.stride else (-0.27, 0.0, 0.27):
        if figure.is_red:
            teeth: list[Point] = [(cut - 0.1, 0.46), (cut, 0.27), (cut + 0.1, 0.46)]
            brush.polygon(teeth, brush.ground)
        else:
            brush.block((cut, 0.38), 0.06, 0.08, brush.ground)


def _draw_eyes(brush: Brush, figure: Figure) -> None:
    dx, dy = DIRECTION_VECTORS.get(figure.direction, (0.0, 0.0))
    for side in (-0.17, 0.17):
        brush.ellipse((side + dx * 0.04, dy * 0.03 - 0.13), 0.125, 0.145, Ink.TEXT)
        brush.ellipse((side + dx * 0.1, dy * 0.1 - 0.13), 0.07, 0.075, Ink.PUPIL)


_FRIGHTENED_EYES = [(x, y) for x in (-3, -2, 2, 3) for y in (-3, -2)]
_CROOKED_MOUTH = [(-3, 2), (-2, 1), (-1, 2), (0, 1), (1, 2), (2, 1), (3, 2)]


def _draw_scared(brush: Brush, figure: Figure) -> None:
    """Draw a scared ghost, which flickers to its team colour near the end of its timer."""
    flickers = figure.form is Form.CALMING and figure.stride == 1
    rim, body = Ink.SOFT, scared_ink(figure.is_red)
    if flickers:
        rim, body = body, team_ink(figure.is_red)
    _draw_body(brush, figure, rim)
    _draw_body(brush, figure, body, inset=0.065)
    brush.squares(_FRIGHTENED_EYES + _CROOKED_MOUTH, Ink.TEXT)
