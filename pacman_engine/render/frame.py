"""The geometry of a rendered frame, and the rendering of a single game state."""

from __future__ import annotations

from PIL import Image

from pacman_engine.layout import Cell, Layout
from pacman_engine.render.canvas import Canvas, Patch
from pacman_engine.render.cells import Position, cell_appearance
from pacman_engine.render.header import HEADER_HEIGHT, MARGIN, Header
from pacman_engine.render.palette import Ink
from pacman_engine.render.sprites import draw_cell
from pacman_engine.render.walls import draw_wall, neighbours
from pacman_engine.state import State

MAX_BOARD_SIDE = 660
"""Maximum length of the board's longer side in pixels.

Cells shrink to fit, but not below `MIN_CELL_SIZE`.
"""
MIN_CELL_SIZE, MAX_CELL_SIZE = 11, 21
MIN_WIDTH, MIN_HEIGHT = 340, 80
"""Minimum width of the image and minimum height of the board area, so that the team names and the
banner fit.
"""


def cell_size(layout: Layout) -> int:
    """Return the size of a cell in pixels, which is odd so that the cell has a centre pixel."""
    fitting = MAX_BOARD_SIDE // max(layout.width, layout.height)
    size = max(MIN_CELL_SIZE, min(MAX_CELL_SIZE, fitting))
    return size if size % 2 else size - 1


class FrameRenderer:
    """Renders the states of one layout, with a header above the board and a margin around it."""

    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.cell = cell_size(layout)
        self.board_width = layout.width * self.cell
        self.board_height = layout.height * self.cell
        self.width = max(self.board_width + 2 * MARGIN, MIN_WIDTH)
        area_height = max(self.board_height, MIN_HEIGHT)
        self.height = HEADER_HEIGHT + area_height + MARGIN
        self._left = (self.width - self.board_width) // 2
        self._top = HEADER_HEIGHT + (area_height - self.board_height) // 2

    def corner(self, cell: Cell) -> tuple[int, int]:
        """Return the top-left pixel (x, y) of a cell."""
        x, y = cell
        return self._left + x * self.cell, self._top + (self.layout.height - 1 - y) * self.cell

    def centre(self, cell: Cell) -> tuple[int, int]:
        x, y = self.corner(cell)
        return x + self.cell // 2, y + self.cell // 2

    def middle(self) -> tuple[int, int]:
        return self.width // 2, self._top + self.board_height // 2

    def patch(self, cell: Cell, pixels: bytes) -> Patch:
        left, top = self.corner(cell)
        return Patch(left, top, self.cell, self.cell, pixels)

    def cell_patch(self, state: Position, cell: Cell) -> Patch:
        return self.patch(cell, draw_cell(self.cell, cell_appearance(state, cell)))

    def draw(self, state: Position, header: Header, move: int, score: int | None = None) -> Canvas:
        """Render a complete frame. If `score` is given, it replaces the state's score."""
        canvas = Canvas(self.width, self.height, Ink.GROUND)
        for x in range(self.layout.width):
            for y in range(self.layout.height):
                canvas.put(self._any_cell(state, (x, y)))
        shown = state.score if score is None else score
        for patch in (*header.names(), header.score(shown), *header.clock(move)):
            canvas.put(patch)
        return canvas

    def _any_cell(self, state: Position, cell: Cell) -> Patch:
        x, y = cell
        if not self.layout.is_wall(x, y):
            return self.cell_patch(state, cell)
        around = neighbours(self.layout, x, y)
        return self.patch(cell, draw_wall(self.cell, self.layout.is_red(x), around))


def render_frame(
    state: State, *, red: str = "Red", blue: str = "Blue", move: int = 0
) -> Image.Image:
    """Render one state, after `move` moves, as a Pillow image in palette mode."""
    picture = FrameRenderer(state.layout)
    header = Header(picture.width, red, blue, move + max(0, state.timeleft))
    return picture.draw(state, header, move).image()
