"""Importing source files that contain very large literals, such as an agent's learned weights.

Compiling a literal takes about a hundred times its size in memory, so large literals are compiled
in chunks.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import decode_source
from itertools import pairwise
from types import CodeType, ModuleType
from typing import Any

LARGE_SOURCE_SIZE = 200_000
_CHUNK_SIZE = 50_000
_NAME = "__tables__"
# Matches `Q = {` or `Q = Counter({` at the start of a line, so any names in the literal are global.
_TABLE = re.compile(r"^[\w.]+[ \t]*(?::[^=\n]*)?=[ \t]*(?:[\w.]+\([ \t]*)*(?=[\[({])", re.MULTILINE)
_TOKEN = re.compile(
    r"#[^\n]*|'''.*?'''|\"\"\".*?\"\"\"|'(?:[^'\\\n]|\\.)*'|\"(?:[^\"\\\n]|\\.)*\"|[\[\](){},]",
    re.DOTALL,
)


class Table:
    """A large literal in separately compiled chunks. Calling the object builds the value."""

    def __init__(self, bracket: str, pieces: list[CodeType]) -> None:
        self._bracket = bracket
        self._pieces = pieces

    def __call__(self, names: dict[str, Any]) -> Any:
        """Build the value. `names` is the global namespace of the literal's module."""
        first, *others = self._pieces
        whole = eval(first, names)  # noqa: S307 - the team's own code, in its own module
        add = whole.extend if isinstance(whole, list) else whole.update
        for piece in others:
            add(eval(piece, names))  # noqa: S307
        return tuple(whole) if self._bracket == "(" else whole


def extract_large_literals(source: str) -> tuple[str, list[tuple[str, list[str]]]]:
    """Replace each large literal in `source` with a call, preserving line numbers.

    Return the new source and a list of `(opening bracket, chunks of source text)`, one per literal.
    """
    kept: list[str] = []
    found: list[tuple[str, list[str]]] = []
    end = 0
    for match in _TABLE.finditer(source) if len(source) > LARGE_SOURCE_SIZE else ():
        begin = match.end()
        cuts = _split_offsets(source, begin) if begin >= end else []
        if len(cuts) < 3 or cuts[-1] - begin < LARGE_SOURCE_SIZE:
            continue
        lines = "\n" * source.count("\n", begin, cuts[-1])
        kept += [source[end:begin], f"{_NAME}[{len(found)}](globals(){lines})"]
        pairs = pairwise(cuts)
        found.append((source[begin], [source[start + 1 : stop] for start, stop in pairs]))
        end = cuts[-1] + 1
    return "".join([*kept, source[end:]]), found


def _split_offsets(source: str, begin: int) -> list[int]:
    """Return the offsets at which to split the literal at `begin`, or [] if it never closes.

    The offsets are the opening bracket, some top-level commas and the closing bracket.
    """
    cuts, depth = [begin], 0
    for token in _TOKEN.finditer(source, begin):
        mark = token[0]
        if mark in "[({":
            depth += 1
        elif mark in "])}":
            depth -= 1
            if not depth:
                return [*cuts, token.start()]
        elif mark == "," and depth == 1 and token.start() - cuts[-1] > _CHUNK_SIZE:
            cuts.append(token.start())
    return []


class TableLoader(SourceFileLoader):
    """A source file loader that compiles large literals in chunks."""

    def exec_module(self, module: ModuleType) -> None:
        source = decode_source(self.get_data(self.path))
        try:
            short, found = extract_large_literals(source)
            tables = [self._table(*each) for each in found]
        except SyntaxError:  # Split at a bad comma, as in `lambda a, b:`.
            short, tables = source, []
        vars(module)[_NAME] = tables
        exec(compile(short, self.path, "exec", dont_inherit=True), vars(module))  # noqa: S102

    def _table(self, bracket: str, pieces: list[str]) -> Table:
        ends = "{}" if bracket == "{" else "[]"
        texts = (f"{ends[0]}{piece}\n{ends[1]}" for piece in pieces)
        return Table(bracket, [compile(t, self.path, "eval", dont_inherit=True) for t in texts])


class TableFinder:
    """A finder that works like `PathFinder` but assigns `TableLoader` to the team's large files."""

    def __init__(self, top: str) -> None:
        self._top = top + os.sep

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(fullname, path, target)
        if spec is not None and (spec.origin or "").startswith(self._top):
            spec.loader = loader_of(fullname, str(spec.origin)) or spec.loader
        return spec


def loader_of(name: str, path: str) -> TableLoader | None:
    large = path.endswith(".py") and os.path.getsize(path) > LARGE_SOURCE_SIZE
    return TableLoader(name, path) if large else None


def install(top: str) -> None:
    """Add a `TableFinder` to `sys.meta_path` if `top` contains a large Python file."""
    found = (os.path.join(folder, name) for folder, _, names in os.walk(top) for name in names)
    if any(loader_of("", path) for path in found):
        finders = sys.meta_path
        index = finders.index(PathFinder) if PathFinder in finders else len(finders)
        finders.insert(index, TableFinder(top))
