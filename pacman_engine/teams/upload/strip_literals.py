"""Removal of comments and string contents from source text, so that patterns match only code.

This runs in the web server on untrusted files, so it takes linear time and never parses.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

_LITERAL = re.compile(
    r"#[^\n]*"
    r'|"""(?:[^"\\]++|\\.|"(?!""))*+(?:""")?'
    r"|'''(?:[^'\\]++|\\.|'(?!''))*+(?:''')?"
    r'|"(?:[^"\\\n]++|\\.)*+"?'
    r"|'(?:[^'\\\n]++|\\.)*+'?",
    re.DOTALL,
)


def source_text(data: bytes) -> str:
    """Decode a source file as UTF-8 and normalise its line endings, as Python does."""
    text = data.decode("utf-8", "replace").removeprefix("\ufeff")
    return text.replace("\r\n", "\n").replace("\r", "\n")


def without_literals(text: str) -> str:
    """Remove comments and replace every string by `""`, without changing line numbers."""
    return _LITERAL.sub(_placeholder, text)


def string_literals(text: str) -> Iterator[str]:
    """Yield the contents of each string in the text, with its escapes as written."""
    for literal in _LITERAL.finditer(text):
        if (quote := literal[0][0]) != "#":
            yield literal[0].strip(quote)


def _placeholder(literal: re.Match[str]) -> str:
    return "" if literal[0][0] == "#" else '""' + "\n" * literal[0].count("\n")
