"""Tests for parsing layouts and rejecting unplayable ones."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pacman_engine.agent_api.modules.layout import getLayout
from pacman_engine.layout import Layout, LayoutError, bit_numbers, load_layout
from tests.pacman_engine.random_games import CORRIDOR, corridor


def test_a_layout_has_size_food_capsules_and_start_positions():
    layout = corridor()
    assert (layout.width, layout.height) == (14, 8)
    assert layout.starts == ((1, 6), (12, 6), (1, 1), (12, 1))
    assert layout.capsules == ((8, 1), (5, 6))
    assert layout.total_food == CORRIDOR.count(".")
    assert layout.red_cells.bit_count() == layout.blue_cells.bit_count() == 7 * 8


def test_cells_are_sorted_by_x_then_y():
    cells = corridor().cells(corridor().food)
    assert cells == sorted(cells)


@given(st.integers(0, 2**200))
def test_bit_numbers_are_the_set_bits_ascending(bits):
    assert list(bit_numbers(bits)) == [n for n in range(201) if bits >> n & 1]


def test_legal_actions_avoid_walls_and_have_a_fixed_order():
    layout = corridor()
    for number, actions in enumerate(layout.legal):
        x, y = layout.cell(number)
        steps = {"North": (x, y + 1), "South": (x, y - 1), "East": (x + 1, y), "West": (x - 1, y)}
        expected = [
            name
            for name, (a, b) in steps.items()
            if 0 <= a < 14 and 0 <= b < 8 and not layout.is_wall(a, b)
        ]
        assert list(actions) == [*expected, "Stop"]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", "empty"),
        ("%%%%\n%%%", "Line 2"),
        ("%%%\n%%%", "width and height"),
        ("\n".join(["%" * 65] * 8), "width and height"),
        (CORRIDOR.replace("%1", " 1"), "same length"),
        (CORRIDOR.replace("%%\n%1", "%%\n.1"), "gap at line 2, column 1"),
        ("%%%%%\n%1.2%\n%3.4 \n%%%%%", "Line 3 of the layout has 4 characters, but line 1 has 5"),
        (CORRIDOR.replace("4", " "), "Start position 4 appears 0 times"),
        (CORRIDOR.replace("4", "2"), "Start position 2 appears 2 times"),
        (
            CORRIDOR.replace("1", "9").replace("2", "1").replace("9", "2"),
            "line 2, column 13. Put 1 and 3",
        ),
        (CORRIDOR.replace("o", "0"), "Line 2, column 6 .* '0'. Use the letter o"),
        (CORRIDOR.replace("2%", "\t%"), "Line 2, column 13 .* a tab. Use one space"),
        (CORRIDOR.replace("%", "#"), "Line 1, column 1 .* '#'. Use % for walls"),
        (CORRIDOR.replace("1", "P"), "'P'. Use the digits 1 to 4"),
        (CORRIDOR.replace(".", "*"), r"Line 2, column 4 .* '\*'. Use % for walls, . for food"),
    ],
)
def test_an_unplayable_layout_is_rejected_with_a_suggested_fix(text, expected):
    with pytest.raises(LayoutError, match=expected):
        Layout.parse(text)


def test_a_capital_o_is_a_capsule_too():
    assert Layout.parse(CORRIDOR.replace("o", "O")) == corridor()


def test_stored_layouts_still_treat_unknown_characters_as_floor():
    old = Layout.stored(CORRIDOR.replace("o", "O").replace("5", "x"))
    assert old.capsules == ()
    assert "O" in old.text
    assert Layout.stored(corridor().text) == corridor()


def test_a_byte_order_mark_is_ignored():
    assert Layout.parse("\ufeff" + CORRIDOR) == Layout.parse(CORRIDOR)


def test_an_agent_reads_a_board_with_a_byte_order_mark(tmp_path):
    (tmp_path / "own.lay").write_text(CORRIDOR.strip(), "utf-8-sig")
    assert str(getLayout(str(tmp_path / "own"))) == Layout.parse(CORRIDOR).text


@pytest.mark.parametrize("name", ["nowhere", "../secret", "RANDOM", "RANDOMx", "RANDOM" + "9" * 30])
def test_an_unknown_layout_name_is_rejected(name):
    with pytest.raises(LayoutError):
        load_layout(name)


def test_a_maze_has_the_same_text_every_time():
    assert load_layout("RANDOM7").text == load_layout("RANDOM7").text
    assert load_layout("RANDOM7") != load_layout("RANDOM8")
