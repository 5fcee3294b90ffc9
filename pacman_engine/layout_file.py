"""Boards as people bring them: files of any editor, and text out of a form.

What they mean is read by `Layout.parse`. Documents have canonical text, which needs none of this.
"""

from __future__ import annotations

import codecs
import unicodedata
from pathlib import Path

from pacman_engine.layout import MAX_SIDE, Layout, LayoutError

MAX_BYTES = 10 * MAX_SIDE**2
_OLD = "cp1252"
"""Boards are ASCII but for spaces and dots that an editor has made nicer."""
_UTF16 = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)


def layout_file(path: Path, name: str = "") -> Layout:
    """The board in a file; raises `LayoutError` with what to change, OSError if it is not there."""
    with path.open("rb") as file:
        return read_layout(file.read(MAX_BYTES + 1), name)


def read_layout(data: bytes | str, name: str = "") -> Layout:
    """The board that somebody wrote; raises `LayoutError` with what to change."""
    return Layout.parse(layout_text(data), name)


def layout_text(data: bytes | str) -> str:
    """The text in a file, with plain characters for those that editors and web pages put there.

    Raises `LayoutError` if it is no text or too large.
    """
    if len(data) > MAX_BYTES:
        raise LayoutError(
            f"This is too large to be a layout. A layout can have at most {MAX_SIDE} lines of "
            f"{MAX_SIDE} characters."
        )
    text = data if isinstance(data, str) else _decoded(data)
    # The compatible form of a no-break space is a space, that of an ellipsis three dots.
    text = unicodedata.normalize("NFKC", text.removeprefix("\ufeff"))
    if "\0" in text or text.startswith("PK\3\4"):
        raise LayoutError("A layout must be plain text. Save it as a .txt or .lay file.")
    return text


def _decoded(data: bytes) -> str:
    try:
        return data.decode("utf-16" if data.startswith(_UTF16) else _without_mark(data))
    except UnicodeDecodeError:
        return data.decode(_OLD, errors="replace")


def _without_mark(data: bytes) -> str:
    """The encoding of a file that does not say it; every other byte of UTF-16 is zero here."""
    if data[1:2] == b"\0":
        return "utf-16-le"
    return "utf-16-be" if data[:1] == b"\0" else "utf-8"
