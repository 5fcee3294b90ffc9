"""The classes, functions and constants of a source file, found by indentation in linear time."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_DEFINITION = re.compile(r"(def|class)[ \t]++(\w++)")
_CONSTANT = re.compile(r"([A-Z][A-Z0-9_]++)[ \t]*+(?::[^=]*+)?([-+*/]?)=(?!=)(.*)")
_STATEMENT = re.compile(r"[\w@]")


@dataclass(frozen=True)
class Outline:
    """A file without its comments and strings.

    The names in `classes`, and the names and code in `functions`, are normalised with `folded`. A
    function's code includes its nested functions. `constants` has the source of each top-level
    constant's value.
    """

    classes: set[str]
    functions: dict[str, str]
    constants: dict[str, str]


def folded(text: str) -> str:
    """Lower-case `text` and remove underscores, so that camelCase and snake_case names match."""
    return text.lower().replace("_", "")


def outline_of(data: bytes) -> Outline:
    with suppress(ArchiveError):  # An undeclared encoding affects only comments and strings.
        data = normalise_source("", data)[0]
    classes, constants = set(), {}
    bodies: dict[str, tuple[str, list[str]]] = {}
    owner, body, body_indent = "", None, 0
    for indent, line in _statements(without_literals(source_text(data))):
        if body is not None and indent > body_indent:
            body.append(line)
            continue
        body = None
        owner = owner if indent else ""
        if definition := _DEFINITION.match(line):
            name = folded(definition[2])
            if definition[1] == "class":
                classes.add(owner := name)
                continue
            body, body_indent = [line[definition.end() :]], indent
            # A definition replaces one in the same class. An override in a later class does not.
            if name not in bodies or bodies[name][0] == owner:
                bodies[name] = owner, body
        elif not indent:
            for constant in filter(None, map(_CONSTANT.match, map(str.strip, line.split(";")))):
                name, operator, value = constant.groups()
                constants[name] = f"{name} {operator}{value}" if operator else value.strip()
    functions = {name: folded("\n".join(lines)) for name, (_, lines) in bodies.items()}
    return Outline(classes, functions, constants)


def _statements(text: str) -> Iterator[tuple[int, str]]:
    """Yield the indentation and text of each statement, joined with its continuation lines."""
    parts: list[str] = []
    indent, depth, is_continued = 0, 0, False
    for line in text.replace("\f", "").split("\n"):
        if not (code := line.strip()):
            continue
        # A line that starts with punctuation may be the rest of a line after a long string.
        is_first = depth <= 0 and not is_continued and _STATEMENT.match(code)
        if is_first or _DEFINITION.match(code):
            if parts:
                yield indent, " ".join(parts)
            parts, depth = [], 0
            indent = len(line[: len(line) - len(line.lstrip())].expandtabs())
        elif depth <= 0 and not is_continued and code.endswith('""'):
            continue  # a docstring, or old code that was turned into a string
        depth += sum(map(code.count, "([{")) - sum(map(code.count, ")]}"))
        is_continued = code.endswith("\\")
        parts.append(code.removesuffix("\\"))
    if parts:
        yield indent, " ".join(parts)
