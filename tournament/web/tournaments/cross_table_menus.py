"""The menus that choose which part of a large cross-table is shown."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.tournaments.formats import System
from tournament.web.standings.cross_table import Block


@dataclass(frozen=True)
class BlockMenu:
    """A menu for the query parameter `name`. Each option is (value, label, is chosen)."""

    name: str
    label: str
    options: list[tuple[int, str, bool]]


def block_menus(
    system: str, available: tuple[list[Block], list[Block]], chosen: tuple[int, int]
) -> list[BlockMenu]:
    """Return the menus, or [] if the table fits on one page. Both tuples are (rows, columns)."""
    rows, columns = available
    if len(rows) <= 1 and len(columns) <= 1:
        return []
    menus = [BlockMenu("rows", "Rows", _options(rows, "Ranks", chosen[0]))]
    if len(columns) > 1:
        noun = "Baselines" if system == System.BASELINES else "Ranks"
        menus.append(BlockMenu("columns", "Columns", _options(columns, noun, chosen[1])))
    return menus


def _options(blocks: list[Block], noun: str, chosen: int) -> list[tuple[int, str, bool]]:
    return [(index, f"{noun} {first} to {last}", index == chosen) for index, first, last in blocks]
