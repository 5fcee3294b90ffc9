"""The line of a team's code that returned an illegal action.

The agent's method has already returned, and tracing it would cost fuel on every move. The line is
therefore deduced from the source: it is the only `return` that fits the action, or else the
method's `def`.
"""

from __future__ import annotations

import ast
import linecache
import warnings
from collections.abc import Iterator
from types import CodeType, FunctionType

from pacman_engine.agent_api.agent_adapter import AgentAdapter
from pacman_engine.teams.diagnosis.static_attributes import class_attribute
from pacman_engine.teams.diagnosis.tracebacks import MAX_CODE_LENGTH, frame_at
from pacman_engine.teams.interface import Frame

_MAX_PARSED_LENGTH = 300_000
_NONE = "None (NoneType)"
_SCOPES = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)


def action_origin(adapter: AgentAdapter, action: str, folder: str) -> list[Frame]:
    """Return the line that returned `action` as a traceback, or [] if it is not the team's code."""
    for name in ("getAction", "chooseAction"):
        method = class_attribute(type(adapter.agent), adapter.spelling.name_of(name))
        if type(method) is not FunctionType:
            continue
        code = method.__code__
        frame = frame_at(code.co_filename, code.co_firstlineno, code.co_name, folder)
        if frame["own"]:
            frame["line"] = _returning_line(code, action)
            text = linecache.getline(code.co_filename, frame["line"])
            frame["code"] = text.strip()[:MAX_CODE_LENGTH]
            return [frame]
    return []


def _returning_line(code: CodeType, action: str) -> int:
    function = _definition(code)
    if function is None:
        return code.co_firstlineno
    if action == _NONE and not isinstance(function.body[-1], ast.Return):
        return function.lineno  # It may have ended without a `return`.
    lines = [node.lineno for node in _returns(function) if _may_be(node.value, action)]
    return lines[0] if len(lines) == 1 else function.lineno


def _definition(code: CodeType) -> ast.FunctionDef | None:
    source = "".join(linecache.getlines(code.co_filename))
    if len(source) > _MAX_PARSED_LENGTH:
        return None
    with warnings.catch_warnings(action="ignore"):
        tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef) and node.name == code.co_name:
            first = node.decorator_list[0] if node.decorator_list else node
            if first.lineno == code.co_firstlineno:
                return node
    return None


def _returns(parent: ast.AST) -> Iterator[ast.Return]:
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, ast.Return):
            yield node
        elif not isinstance(node, (*_SCOPES, ast.expr)):
            yield from _returns(node)


def _may_be(value: ast.expr | None, action: str) -> bool:
    match value:
        case None | ast.Constant(value=None):
            return action == _NONE
        case ast.Constant(value=str(text)):
            return text.startswith(action)  # A long action is shortened.
        case ast.Attribute(value=ast.Name(id="Directions"), attr=name):
            return name not in ("NORTH", "SOUTH", "EAST", "WEST", "STOP") or name.title() == action
    return True
