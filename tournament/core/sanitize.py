"""Sanitising of text produced by agents, so that it is safe to store and display.

Templates take care of HTML escaping. This module handles characters that would break a database or
a terminal: control characters, text direction overrides and lone surrogates.
"""

from __future__ import annotations

from typing import Any

MAX_TEXT_LENGTH = 200_000

_REPLACEMENTS = {code: 0x2400 + code for code in range(32) if chr(code) not in "\t\n"}
_REPLACEMENTS[0x7F] = 0x2421
_CONTROLS_AND_BIDI = [
    *range(0x80, 0xA0),
    *range(0x202A, 0x202F),
    *range(0x2066, 0x206A),
    0x200E,
    0x200F,
]
_REPLACEMENTS.update(dict.fromkeys([*_CONTROLS_AND_BIDI, *range(0xD800, 0xE000)], 0xFFFD))


def plain_text(text: str) -> str:
    """Replace control characters, direction overrides and surrogates with visible characters."""
    return text.replace("\r\n", "\n").translate(_REPLACEMENTS)


def plain_document(value: Any) -> Any:
    """Sanitise every string value in a JSON document and truncate it to `MAX_TEXT_LENGTH`."""
    if isinstance(value, dict):
        return {str(key): plain_document(inner) for key, inner in value.items()}
    if isinstance(value, list | tuple):
        return [plain_document(inner) for inner in value]
    if isinstance(value, str):
        return plain_text(value[:MAX_TEXT_LENGTH])
    return value
