"""Tests for reading layout files in the encodings that editors, shells and web pages produce."""

from __future__ import annotations

import pytest

from pacman_engine.layout import LayoutError
from pacman_engine.layouts.files import MAX_BYTES, read_layout, read_layout_file
from tests.pacman_engine.random_games import CORRIDOR, corridor


@pytest.mark.parametrize(
    "encoding", ["ascii", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "cp1252"]
)
def test_layout_files_are_read_in_common_encodings(encoding, tmp_path):
    (tmp_path / "own.lay").write_text(CORRIDOR.strip(), encoding, newline="\r\n")
    assert read_layout_file(tmp_path / "own.lay") == corridor()


def test_a_file_that_is_not_unicode_is_rejected_with_the_remedy():
    with pytest.raises(LayoutError, match="UTF-8"):
        read_layout(CORRIDOR.replace(" ", "\N{NO-BREAK SPACE}").encode("cp1252"))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_typographic_characters_are_converted_back_to_ascii(encoding):
    nice = CORRIDOR.replace(" ", "\N{NO-BREAK SPACE}")
    assert read_layout(nice.encode(encoding)) == corridor()
    dots = "%%%%%%%%%%\n%3...   4%\n%1   ...2%\n%%%%%%%%%%"
    nice = dots.replace("...", "\N{HORIZONTAL ELLIPSIS}")
    assert read_layout(nice.encode(encoding)).text == dots


@pytest.mark.parametrize(
    ("data", "expected"),
    [
        (b"%" * (MAX_BYTES + 1), "too large"),
        (b"PK\3\4 a document", "must be plain text"),
        (b"GIF89a\0\0\0", "must be plain text"),
        (b"", "is empty"),
    ],
)
def test_binary_empty_and_oversized_files_are_rejected(data, expected):
    with pytest.raises(LayoutError, match=expected):
        read_layout(data)


def test_start_positions_for_more_agents_are_empty_cells():
    text = "%%%%%%%%\n%35..64%\n%1 .. 2%\n%%%%%%%%"
    assert read_layout(text).text == text.replace("5", " ").replace("6", " ")
