"""Generator of random mazes. The right half of a maze is the left half rotated by 180 degrees.

Random numbers come from BLAKE2b in counter mode rather than from `random`, so that a seed gives the
same maze on every machine and Python version. In this module rows are counted from the top, as in
layout text.
"""

from __future__ import annotations

from collections import deque
from hashlib import blake2b
from typing import TypeVar

MIN_WIDTH, MIN_HEIGHT, MAX_SIDE = 12, 6, 64
CELLS_PER_PAIR = 17
"""Number of cells for each pair of food pieces, one on each side.

This gives 60 pieces on a 32x16 maze.
"""
MIN_DOTS_PER_SIDE, MAX_DOTS_PER_SIDE = 6, 120
MIN_CROSSINGS = 2
SAFE_DISTANCE = 4
"""Minimum distance of food and capsules from a start cell, so that a respawned ghost is not already
guarding food.
"""

WALL, FLOOR, DOT, CAPSULE = "%", " ", ".", "o"
Spot = tuple[int, int]
Grid = list[list[str]]
T = TypeVar("T")


def generate_maze(seed: int, width: int = 32, height: int = 16) -> str:
    """Return the layout text of the maze for this seed, including the outer wall.

    The maze is symmetric under rotation by 180 degrees, which swaps start 1 with 2 and 3 with 4.
    All floor is reachable, and at least two passages connect the halves. Each side has one or two
    capsules and the same amount of food (60 in total on 32x16).

    Raises `ValueError` unless the width is even and from 12 to 64, and the height is from 6 to 64.
    """
    _check_size(width, height)
    rng = _MazeRandom(f"{seed}/{width}x{height}")
    half = _carve(rng, width // 2, height)
    _open_dead_ends(rng, half)
    _open_front(rng, half)
    _place_items(rng, half)
    return "\n".join(row + twin for row, twin in zip(_rows(half), _rotated_rows(half), strict=True))


def _check_size(width: int, height: int) -> None:
    if width % 2 or not (MIN_WIDTH <= width <= MAX_SIDE and MIN_HEIGHT <= height <= MAX_SIDE):
        raise ValueError(
            f"A maze cannot be {width}x{height}. Choose an even width from {MIN_WIDTH} to "
            f"{MAX_SIDE} and a height from {MIN_HEIGHT} to {MAX_SIDE}."
        )


class _MazeRandom:
    """Random number generator whose output depends only on its key."""

    def __init__(self, key: str) -> None:
        self._key = f"pacman-maze/1/{key}".encode("ascii")
        self._drawn = 0

    def below(self, limit: int) -> int:
        """Return a random integer from 0 to `limit` - 1. The modulo bias is negligible."""
        self._drawn += 1
        block = blake2b(b"%s/%d" % (self._key, self._drawn), digest_size=8).digest()
        return int.from_bytes(block, "big") % limit

    def choice(self, options: list[T]) -> T:
        return options[self.below(len(options))]

    def sample(self, options: list[T], count: int) -> list[T]:
        """Pick up to `count` options without replacement."""
        rest = list(options)
        return [rest.pop(self.below(len(rest))) for _ in range(min(count, len(rest)))]


# --- walls -------------------------------------------------------------------------------------


def _carve(rng: _MazeRandom, columns: int, rows: int) -> Grid:
    """Return the walls of a maze's left half. Its last column is called the *front*."""
    inside = [WALL] + [FLOOR] * (columns - 1)
    half = [[WALL] * columns, *(list(inside) for _ in range(rows - 2)), [WALL] * columns]
    has_front_wall = columns > 8 and rng.below(3) > 0
    if has_front_wall:
        _build_front(rng, half)
    last = columns - 2 if has_front_wall else columns - 1
    _divide(rng, half, (1, 1, rows - 2, last), rng.below(2) == 0)
    return half


def _build_front(rng: _MazeRandom, half: Grid) -> None:
    """Build a wall along the maze's centre line, leaving two or four gaps.

    The gaps line up with those of the right half, which is this half rotated by 180 degrees.
    """
    rows = len(half)
    upper = list(range(1, rows // 2))
    for row in range(1, rows - 1):
        half[row][-1] = WALL
    for row in rng.sample(upper, 1 + rng.below(2)):
        half[row][-1] = half[rows - 1 - row][-1] = FLOOR


def _divide(rng: _MazeRandom, half: Grid, room: tuple[int, int, int, int], vertical: bool) -> None:
    """Divide a rectangle recursively with walls until only corridors and small rooms remain.

    `room` is (top, left, bottom, right), all inclusive.
    """
    for turned in (vertical, not vertical):
        options = _wall_positions(half, room, turned)
        if options and _should_divide(room, rng):
            position = rng.choice(options)
            _build_wall(rng, half, room, turned, position)
            for part in _parts(room, turned, position):
                _divide(rng, half, part, _is_wider_than_tall(rng, part))
            return


def _should_divide(room: tuple[int, int, int, int], rng: _MazeRandom) -> bool:
    """Return False for some small rooms, because a maze of only corridors is dull."""
    top, left, bottom, right = room
    size = (bottom - top + 1) * (right - left + 1)
    return size > 12 or rng.below(4) > 0


def _is_wider_than_tall(rng: _MazeRandom, room: tuple[int, int, int, int]) -> bool:
    top, left, bottom, right = room
    wide, high = right - left, bottom - top
    return wide > high if wide != high else rng.below(2) == 0


def _wall_positions(half: Grid, room: tuple[int, int, int, int], vertical: bool) -> list[int]:
    """Return the columns or rows at which a new wall may divide `room`.

    The wall must leave a corridor on each side and must not block a gap in an existing wall.
    """
    top, left, bottom, right = room
    if vertical:
        return [
            x for x in range(left + 1, right) if _touches_walls(half, top - 1, x, bottom + 1, x)
        ]
    return [y for y in range(top + 1, bottom) if _touches_walls(half, y, left - 1, y, right + 1)]


def _touches_walls(half: Grid, top: int, left: int, bottom: int, right: int) -> bool:
    """Return True if both ends of a new wall would touch an existing wall or the centre line."""
    middle = len(half[0])
    return half[top][left] == WALL and (right == middle or half[bottom][right] == WALL)


def _build_wall(
    rng: _MazeRandom, half: Grid, room: tuple[int, int, int, int], vertical: bool, position: int
) -> None:
    top, left, bottom, right = room
    if vertical:
        spots = [(row, position) for row in range(top, bottom + 1)]
    else:
        spots = [(position, column) for column in range(left, right + 1)]
    gaps = rng.sample(spots, 1 + (len(spots) > 5) + (len(spots) > 11))
    for row, column in spots:
        half[row][column] = FLOOR if (row, column) in gaps else WALL


def _parts(
    room: tuple[int, int, int, int], vertical: bool, position: int
) -> list[tuple[int, int, int, int]]:
    top, left, bottom, right = room
    if vertical:
        return [(top, left, bottom, position - 1), (top, position + 1, bottom, right)]
    return [(top, left, position - 1, right), (position + 1, left, bottom, right)]


def _open_dead_ends(rng: _MazeRandom, half: Grid) -> None:
    """Open about two thirds of the dead ends, so that a chased agent is seldom trapped."""
    for spot in _floor(half):
        if len(_floor_neighbours(half, spot)) == 1 and rng.below(3) > 0:
            walls = [
                w for w in _adjacent(spot) if _is_inner_wall(half, w) and _opens(half, w, spot)
            ]
            if walls:
                row, column = rng.choice(walls)
                half[row][column] = FLOOR


def _is_inner_wall(half: Grid, spot: Spot) -> bool:
    row, column = spot
    return 0 < row < len(half) - 1 and 0 < column < len(half[0]) - 1 and half[row][column] == WALL


def _opens(half: Grid, wall: Spot, spot: Spot) -> bool:
    return any(other != spot for other in _floor_neighbours(half, wall))


def _open_front(rng: _MazeRandom, half: Grid) -> None:
    """Ensure that at least two passages connect the halves of the maze.

    The right half is the left half rotated, so a passage needs a gap both in its row and in the
    vertically mirrored row.
    """
    rows = list(range(1, len(half) - 1))
    open_rows = [r for r in rows if half[r][-1] != WALL and half[-1 - r][-1] != WALL]
    shut = [r for r in rows if r not in open_rows and half[r][-2] != WALL]
    while len(open_rows) < MIN_CROSSINGS and shut:
        row = shut.pop(rng.below(len(shut)))
        half[row][-1] = half[-1 - row][-1] = FLOOR
        open_rows += [row, len(half) - 1 - row]


# --- start cells, capsules and food ------------------------------------------------------------


def _place_items(rng: _MazeRandom, half: Grid) -> None:
    """Place the starts farthest from the centre line, then capsules and food, dead ends first."""
    first, second = _start_spots(half)
    wanted = _dots_per_side(half)
    free = _away_from(half, (first, second), wanted)
    for row, column in rng.sample(free, 1 + rng.below(2)):
        half[row][column] = CAPSULE
    free = [s for s in free if half[s[0]][s[1]] == FLOOR]
    ends = [s for s in free if len(_floor_neighbours(half, s)) == 1][:wanted]
    others = [s for s in free if s not in ends]
    for row, column in ends + rng.sample(others, wanted - len(ends)):
        half[row][column] = DOT
    half[first[0]][first[1]], half[second[0]][second[1]] = "1", "3"


def _dots_per_side(half: Grid) -> int:
    area = len(half) * 2 * len(half[0])
    return max(MIN_DOTS_PER_SIDE, min(MAX_DOTS_PER_SIDE, area // CELLS_PER_PAIR))


def _away_from(half: Grid, starts: tuple[Spot, Spot], wanted: int) -> list[Spot]:
    """Return the cells on which `wanted` food dots and up to two capsules may be placed.

    These are the floor cells at least `SAFE_DISTANCE` steps from both start cells. If the items
    would not fit on those, all floor cells except the start cells are returned.
    """
    to_start = _distances_from(half, list(starts))
    free = [spot for spot in _floor(half) if spot not in starts]
    far = [spot for spot in free if to_start[spot] >= SAFE_DISTANCE]
    return far if len(far) >= wanted + 2 else free


def _start_spots(half: Grid) -> tuple[Spot, Spot]:
    front = [spot for spot in _floor(half) if spot[1] == len(half[0]) - 1]
    far = _distances_from(half, front)
    ranked = sorted(far, key=lambda spot: (-far[spot], spot))
    return ranked[0], ranked[1]


def _distances_from(half: Grid, sources: list[Spot]) -> dict[Spot, int]:
    steps = dict.fromkeys(sources, 0)
    queue = deque(sources)
    while queue:
        spot = queue.popleft()
        for other in _floor_neighbours(half, spot):
            if other not in steps:
                steps[other] = steps[spot] + 1
                queue.append(other)
    return steps


def _floor(half: Grid) -> list[Spot]:
    return [(y, x) for y, row in enumerate(half) for x, here in enumerate(row) if here != WALL]


def _adjacent(spot: Spot) -> list[Spot]:
    row, column = spot
    return [(row - 1, column), (row + 1, column), (row, column - 1), (row, column + 1)]


def _floor_neighbours(half: Grid, spot: Spot) -> list[Spot]:
    return [(y, x) for y, x in _adjacent(spot) if x < len(half[0]) and half[y][x] != WALL]


def _rows(half: Grid) -> list[str]:
    return ["".join(row) for row in half]


def _rotated_rows(half: Grid) -> list[str]:
    twins = str.maketrans("13", "24")
    return [text[::-1].translate(twins) for text in reversed(_rows(half))]
