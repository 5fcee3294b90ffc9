"""The values of the names and attribute chains in the line at which a team's code failed."""

from __future__ import annotations

import inspect
import linecache
import re
from collections.abc import Iterator
from types import BuiltinFunctionType, FrameType, FunctionType, ModuleType
from typing import Any

from pacman_engine.agent_api.game_state import GameState
from pacman_engine.teams.diagnosis.safe_repr import safe_repr
from pacman_engine.teams.diagnosis.static_attributes import MISSING, stored_attribute
from pacman_engine.teams.interface import MAX_VARIABLE_NAME, MAX_VARIABLES, Variable

_MAX_LINES = 5
_MAX_LINE_LENGTH = 300
_LITERAL = re.compile(r"""(\w*)("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')|#.*""")
_PLACEHOLDER = re.compile(r"\{([^{}:!]*)")
_CHAIN = re.compile(r"(?<![\w.])([^\W\d]\w*(?:\.[^\W\d]\w*)*)(\s*=(?!=))?")
_INNER_NAMES = re.compile(r"\blambda\b([^:]*):|\S\s+for\b(.*?)\bin\b")
_UNINFORMATIVE = (type, ModuleType, FunctionType, BuiltinFunctionType, GameState)


def variables_at(frame: FrameType, line: int) -> list[Variable]:
    """Return the variables that `line` of `frame` reads, in the order in which they are written."""
    code = _statement(frame.f_code.co_filename, line)
    # These names are local to a lambda or a comprehension, so an outer value would mislead.
    inner = set(re.findall(r"\w+", " ".join(map(" ".join, _INNER_NAMES.findall(code)))))
    if frame.f_code.co_name in ("<lambda>", "<genexpr>", "<listcomp>", "<setcomp>", "<dictcomp>"):
        inner -= {*frame.f_code.co_varnames, *frame.f_code.co_cellvars, *frame.f_code.co_freevars}
    found: dict[str, Any] = {}
    for first, *attributes in _chains(code):
        value = MISSING if first in inner else _look_up(frame, first)
        name, value = _follow(first, value, attributes)
        is_informative = value is not MISSING and not issubclass(type(value), _UNINFORMATIVE)
        if is_informative and name != "self" and len(name) <= MAX_VARIABLE_NAME:
            found.setdefault(name, value)
    return [Variable(name=name, value=safe_repr(found[name])) for name in [*found][:MAX_VARIABLES]]


def _statement(filename: str, line: int) -> str:
    """Return a line without its strings and comment, continued while a bracket is open."""
    code = ""
    for number in range(line, line + _MAX_LINES):
        text = linecache.getline(filename, number)[:_MAX_LINE_LENGTH].strip()
        code += " " + _LITERAL.sub(_code_in_literal, text)
        if sum(map(code.count, "([{")) <= sum(map(code.count, ")]}")):
            break
    return code


def _code_in_literal(found: re.Match[str]) -> str:
    is_formatted = "f" in (found[1] or "").lower()
    return f"({', '.join(_PLACEHOLDER.findall(found[2]) if is_formatted else ())})"


def _chains(code: str) -> Iterator[list[str]]:
    for chain, is_assigned in _CHAIN.findall(code):
        # The line does not read an assignment's target or the name of a keyword argument.
        if names := chain.split(".")[: -1 if is_assigned else None]:
            yield names


def _look_up(frame: FrameType, name: str) -> Any:
    code, scope = frame.f_code, frame.f_locals
    if name in (*code.co_varnames, *code.co_cellvars, *code.co_freevars):
        return scope.get(name, MISSING) if code.co_flags & inspect.CO_OPTIMIZED else MISSING
    if name not in code.co_names:
        return MISSING
    if type(scope) is dict and name in scope:  # a module or the body of a class
        return scope[name]
    return dict.get(frame.f_globals, name, MISSING)


def _follow(name: str, value: Any, attributes: list[str]) -> tuple[str, Any]:
    """Follow `name.a.b` as far as no code has to run. Return the dotted name and its value."""
    for attribute in attributes if value is not MISSING else ():
        inner = stored_attribute(value, attribute)
        if inner is MISSING:
            break
        name, value = f"{name}.{attribute}", inner
    return name, value
