"""Reading layouts from users' files and form fields.

This module only decodes and normalises the text, which `Layout.parse` then interprets. Layouts in
replays and job specs are already canonical and do not need this step.
"""

from __future__ import annotations

import re
import unicodedata
from pathlib import Path

from pacman_engine.layout import MAX_SIDE, Layout, LayoutError
from pacman_engine.text_decoding import NotUnicode, decode_text

MAX_BYTES = 10 * MAX_SIDE**2
TOO_LARGE = (
    f"This is too large to be a layout. A layout can have at most {MAX_SIDE} lines of "
    f"{MAX_SIDE} characters."
)
_EXTRA_STARTS = re.compile("[5-9]")
"""Start positions for more than four agents, which the original contest reads as empty cells."""
_MEANINGLESS = re.compile(r"[^%.oO1-4PG \r\n]")
_NOT_TEXT = "A layout must be plain text. Save it as a .txt or .lay file, in the UTF-8 encoding."


def read_layout_file(path: Path, name: str = "") -> Layout:
    """Read a layout file. Raises `LayoutError` if it is invalid, or `OSError` if unreadable."""
    with path.open("rb") as file:
        return read_layout(file.read(MAX_BYTES + 1), name)


def read_layout(data: bytes | str, name: str = "") -> Layout:
    """Decode and parse a layout supplied by a user. Raises `LayoutError` if it is invalid."""
    return Layout.parse(_EXTRA_STARTS.sub(" ", layout_text(data)), name)


def read_like_original(data: bytes) -> tuple[Layout, list[str]]:
    """Parse a layout, treating unknown characters as floor. Return it and those characters.

    The original contest ignores unknown characters too. If the layout is still invalid,
    `read_layout` raises a `LayoutError` that names the unknown character, if any.
    """
    text = "\n".join(line.strip() for line in layout_text(data).splitlines())
    try:
        return Layout.parse(_MEANINGLESS.sub(" ", text)), sorted(set(_MEANINGLESS.findall(text)))
    except LayoutError:
        return read_layout(data), []


def layout_text(data: bytes | str) -> str:
    """Decode a layout and replace typographic characters with their plain equivalents.

    Raises `LayoutError` if the data is too large or is not Unicode text.
    """
    if len(data) > MAX_BYTES:
        raise LayoutError(TOO_LARGE)
    try:
        text = data if isinstance(data, str) else decode_text(data)
    except NotUnicode as error:
        raise LayoutError(_NOT_TEXT) from error
    # NFKC turns a no-break space into a space and an ellipsis into three dots.
    text = unicodedata.normalize("NFKC", text.removeprefix("\ufeff"))
    if "\0" in text or text.startswith("PK\3\4"):
        raise LayoutError(_NOT_TEXT)
    return text
