"""The point and matrix helpers of the students' `util` module."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any


def manhattanDistance(xy1: Sequence[Any], xy2: Sequence[Any]) -> Any:
    """Return `|x1 - x2| + |y1 - y2|`, in the numeric type of the coordinates."""
    return abs(xy1[0] - xy2[0]) + abs(xy1[1] - xy2[1])


def nearestPoint(pos: tuple[float, float]) -> tuple[int, int]:
    """Return the grid cell nearest to `pos`, computed as `(int(x + 0.5), int(y + 0.5))`."""
    x, y = pos
    return int(x + 0.5), int(y + 0.5)


def sign(x: float) -> int:
    """Return 1 if `x` is zero or positive, and -1 otherwise."""
    return 1 if x >= 0 else -1


def arrayInvert(array: list[list[Any]]) -> list[list[Any]]:
    """Return the transpose of a square matrix given as a list of lists."""
    result: list[list[Any]] = [[] for _ in array]
    for outer in array:
        for index, value in enumerate(outer):
            result[index].append(value)
    return result


def matrixAsList(matrix: Any, value: Any = True) -> list[tuple[int, int]]:
    """Return the `(row, column)` pairs at which the matrix equals `value`."""
    columns = range(len(matrix[0]))
    return [(r, c) for r in range(len(matrix)) for c in columns if matrix[r][c] == value]
