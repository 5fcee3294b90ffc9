"""The encoding in which `open` reads a file if the caller names none."""

from __future__ import annotations

import codecs

_BYTE_ORDER_MARKS = (
    (codecs.BOM_UTF8, "utf-8-sig"),
    (codecs.BOM_UTF16_LE, "utf-16"),
    (codecs.BOM_UTF16_BE, "utf-16"),
)


def is_guessed(mode: str, encoding: str | None, errors: str | None) -> bool:
    """Return True if `open` should guess the encoding. Never for `pathlib`, which passes one."""
    return encoding is errors is None and mode.strip("t") == "r"


def guess_encoding(data: bytes | bytearray) -> str:
    """Guess the text encoding from a byte order mark, or else choose UTF-8 or Windows-1252."""
    for mark, name in _BYTE_ORDER_MARKS:
        if data.startswith(mark):
            return name
    try:
        _ = data.isascii() or str(data, "utf-8")
    except UnicodeDecodeError:
        return "cp1252"
    return "utf-8"
