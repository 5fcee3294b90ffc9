"""Removes comments and docstrings from Python source code.

`tokenize` and `ast.unparse` give different results in different versions of Python, and the result
must be the same for all. The scanner here therefore knows only strings, comments and brackets,
which is enough unless an f-string nests its own kind of quotes.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

_STRING = r"""(?P<quote>"{3}|'{3}|"|')(?:\\.|[^\\])*?(?P=quote)"""
_PIECE = re.compile(rf"""{_STRING}|#[^\n]*|\\\n|[^'"#\\\n()\[\]{{}}]+|.""", re.DOTALL)
_DOCSTRING = re.compile(r' *r?"""(?:\\.|(?!""")[^\\])*"""', re.DOTALL)


def without_comments(source: str) -> str:
    """Remove the comments, and keep the docstrings and the line numbers."""
    return "".join(f"{line}\n" for line in _logical_lines(source, keep_blank_lines=True))


def without_documentation(source: str) -> str:
    """Remove comments, docstrings and blank lines. Column numbers stay, but line numbers change."""
    lines = [line for line in _logical_lines(source, keep_blank_lines=False) if line]
    kept: list[str] = []
    for line, following in zip(lines, [*lines[1:], ""], strict=False):
        if not _DOCSTRING.fullmatch(line):
            kept.append(line)
        elif (
            kept and _indent(kept[-1]) < _indent(line) > _indent(following) and kept[-1][-1] == ":"
        ):
            kept.append(" " * _indent(line) + "pass")  # The docstring was the whole body.
    return "".join(f"{line}\n" for line in kept)


def _indent(line: str) -> int:
    return len(line) - len(line.lstrip(" "))


def _logical_lines(source: str, *, keep_blank_lines: bool) -> Iterator[str]:
    """Yield each statement's text, which may span several lines, without its comments."""
    line, depth = "", 0
    for found in _PIECE.finditer(source.replace("\r\n", "\n").removesuffix("\n") + "\n"):
        piece = found[0]
        if piece == "\n":
            line = line.rstrip(" ")
            if not depth:
                yield line
                line = ""
            elif keep_blank_lines or not line.endswith("\n"):
                line += piece
        elif not piece.startswith("#"):
            depth += (piece in "([{") - (piece in ")]}")
            line += piece
    if line:  # A bracket is unbalanced, which the compiler must see in order to report it.
        yield line
