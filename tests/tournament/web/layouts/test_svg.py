"""Tests for rendering a layout as SVG paths."""

from __future__ import annotations

from tournament.web.layouts.svg import Drawing


def test_walls_are_drawn_as_lines_blocks_and_single_squares():
    assert Drawing("%%%\n%  \n% %").walls == "M5 5H25M25 25m-2-2h4v4h-4zM5 5V25"
    assert Drawing("%%\n%%").walls == "M5 5H15M5 15H15M5 5V15M15 5V15M5 5H15v10H5z"


def test_an_incomplete_layout_can_be_rendered():
    half = Drawing("%%%%\n%1x\n%.")
    assert (half.width, half.height) == (40, 30)
    assert half.red == "M15 15h0"
    assert half.unknown.startswith("M25 15")
    assert Drawing("").walls == ""
