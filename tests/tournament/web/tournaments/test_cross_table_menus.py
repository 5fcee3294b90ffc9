"""Tests for the menus that choose a part of the cross-table."""

import pytest

from tournament.web.standings.cross_table import blocks
from tournament.web.tournaments.cross_table_menus import block_menus


@pytest.mark.parametrize(
    ("system", "rows", "columns", "chosen"),
    [
        ("round_robin", 16, 16, []),
        ("round_robin", 20, 20, ["Ranks 1 to 16", "Ranks 17 to 20"]),
        ("baselines", 20, 3, ["Ranks 1 to 16"]),
        ("baselines", 3, 20, ["Ranks 1 to 3", "Baselines 17 to 20"]),
    ],
)
def test_only_a_large_table_has_menus(system, rows, columns, chosen):
    menus = block_menus(system, (blocks(rows), blocks(columns)), (0, 1))
    assert [label for menu in menus for _, label, is_chosen in menu.options if is_chosen] == chosen
