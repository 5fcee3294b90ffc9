"""Large tables in a source, such as what an agent has learnt, written down as Python.

To compile a literal takes a hundred times its size in memory, so it is compiled piece by piece.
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

LARGE = 200_000
_PIECE = 50_000
_NAME = "__tables__"
# `Q = {` or `Q = Counter({` at the beginning of a line: whatever it names is global.
_TABLE = re.compile(r"^[\w.]+[ \t]*(?::[^=\n]*)?=[ \t]*(?:[\w.]+\([ \t]*)*(?=[\[({])", re.MULTILINE)
_TOKEN = re.compile(
    r"#[^\n]*|'''.*?'''|\"\"\".*?\"\"\"|'(?:[^'\\\n]|\\.)*'|\"(?:[^\"\\\n]|\\.)*\"|[\[\](){},]",
    re.DOTALL,
)


class Table:
    """A literal in pieces, each of which is a smaller one; called where the literal stood."""

    def __init__(self, bracket: str, pieces: list[CodeType]) -> None:
        self._bracket = bracket
        self._pieces = pieces

    def __call__(self, names: dict[str, Any]) -> Any:
        """The whole value, made with the names of the file."""
        first, *others = self._pieces
        whole = eval(first, names)  # noqa: S307 - it is the team's own code, in its own place
        add = whole.extend if isinstance(whole, list) else whole.update
        for piece in others:
            add(eval(piece, names))  # noqa: S307
        return tuple(whole) if self._bracket == "(" else whole


def without_tables(source: str) -> tuple[str, list[tuple[str, list[str]]]]:
    """The source, line for line, with a call in the place of each large literal.

    Beside it these literals: the bracket that each began with, and its pieces.
    """
    kept: list[str] = []
    found: list[tuple[str, list[str]]] = []
    end = 0
    for match in _TABLE.finditer(source) if len(source) > LARGE else ():
        begin = match.end()
        cuts = _cuts(source, begin) if begin >= end else []
        if len(cuts) < 3 or cuts[-1] - begin < LARGE:
            continue
        lines = "\n" * source.count("\n", begin, cuts[-1])
        kept += [source[end:begin], f"{_NAME}[{len(found)}](globals(){lines})"]
        pairs = pairwise(cuts)
        found.append((source[begin], [source[start + 1 : stop] for start, stop in pairs]))
        end = cuts[-1] + 1
    return "".join([*kept, source[end:]]), found


def _cuts(source: str, begin: int) -> list[int]:
    """The bracket at ``begin``, some of the commas directly in it, and the one that closes it."""
    cuts, depth = [begin], 0
    for token in _TOKEN.finditer(source, begin):
        mark = token[0]
        if mark in "[({":
            depth += 1
        elif mark in "])}":
            depth -= 1
            if not depth:
                return [*cuts, token.start()]
        elif mark == "," and depth == 1 and token.start() - cuts[-1] > _PIECE:
            cuts.append(token.start())
    return []


class TableLoader(SourceFileLoader):
    """Runs a file whose large literals are compiled in pieces."""

    def exec_module(self, module: ModuleType) -> None:
        """As everywhere, but for the memory that it takes."""
        source = decode_source(self.get_data(self.path))
        try:
            short, found = without_tables(source)
            tables = [self._table(*each) for each in found]
        except SyntaxError:  # a comma inside, as in `lambda a, b:`, is no place to cut
            short, tables = source, []
        vars(module)[_NAME] = tables
        exec(compile(short, self.path, "exec", dont_inherit=True), vars(module))  # noqa: S102

    def _table(self, bracket: str, pieces: list[str]) -> Table:
        ends = "{}" if bracket == "{" else "[]"
        texts = (f"{ends[0]}{piece}\n{ends[1]}" for piece in pieces)
        return Table(bracket, [compile(t, self.path, "eval", dont_inherit=True) for t in texts])


class TableFinder:
    """Finds modules as `PathFinder` does, and has `TableLoader` run large sources of the team."""

    def __init__(self, top: str) -> None:
        self._top = top + os.sep

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """The module, if it is a file."""
        spec = PathFinder.find_spec(fullname, path, target)
        if spec is not None and (spec.origin or "").startswith(self._top):
            spec.loader = loader_of(fullname, str(spec.origin)) or spec.loader
        return spec


def loader_of(name: str, path: str) -> TableLoader | None:
    """A loader for a source, if it is so large that it needs one."""
    large = path.endswith(".py") and os.path.getsize(path) > LARGE
    return TableLoader(name, path) if large else None


def install(top: str) -> None:
    """Let the large sources below ``top`` be imported, if there are any."""
    found = (os.path.join(folder, name) for folder, _, names in os.walk(top) for name in names)
    if any(loader_of("", path) for path in found):
        finders = sys.meta_path
        place = finders.index(PathFinder) if PathFinder in finders else len(finders)
        finders.insert(place, TableFinder(top))
