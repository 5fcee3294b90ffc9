"""Static analysis of which parts of a team's code can run during a match.

A function is unreachable if no reachable code mentions its name, with these exceptions:

- The game engine calls certain methods of an agent, such as `chooseAction`.
- A library may call any method of a class that inherits from one of the library's classes.
- Code that computes names, as in `getattr(self, "on_" + event)`, is assumed to call every function.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from importlib import import_module

from pacman_engine.agent_api.importing import FLAT_NAMES

Function = ast.FunctionDef | ast.AsyncFunctionDef
_WORD = re.compile(r"[^\W\d]\w*")
_LOOKS_UP_NAMES = frozenset({"globals", "locals", "vars", "__dict__"})


def strip(trees: Sequence[ast.Module]) -> None:
    """Remove unreachable code and type annotations from a team's syntax trees, in place."""
    for tree in trees:
        _strip_file(tree)
    calls = _CallGraph()
    for tree in trees:
        calls.read(tree)
    for node in calls.unreachable():
        if isinstance(node, ast.ClassDef):
            node.bases, node.keywords = [], []
        else:
            node.body = [_pass_statement(node)]


def _pass_statement(where: ast.stmt) -> ast.stmt:
    return ast.copy_location(ast.Pass(), where)


def _strip_file(tree: ast.Module) -> None:
    false = {"TYPE_CHECKING", *_false_constants(tree)}
    for node in ast.walk(tree):
        if isinstance(node, ast.If) and _is_always_false(node.test, false):
            node.body = [_pass_statement(node)]
        elif isinstance(node, Function):
            node.returns = None
        elif isinstance(node, ast.arg):
            node.annotation = None
        elif isinstance(node, ast.AnnAssign):
            node.annotation = ast.copy_location(ast.Constant(None), node.annotation)


def _false_constants(tree: ast.Module) -> Iterator[str]:
    """Yield the module-level names that are assigned only once, to a falsy constant."""
    stored = [
        node.id
        for node in ast.walk(tree)
        if isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load)
    ]
    for node in tree.body:
        match node:
            case ast.Assign(targets=[ast.Name(id=name)], value=ast.Constant(value=value)):
                if not value and stored.count(name) == 1:
                    yield name


def _is_always_false(test: ast.expr, false: set[str]) -> bool:
    match test:
        case ast.Constant(value=value):
            return not value
        case ast.Name(id=name):
            return name in false
        case ast.Attribute(attr=name):
            return name == "TYPE_CHECKING"
        case ast.BoolOp(op=ast.And(), values=values):
            return any(_is_always_false(value, false) for value in values)
        case ast.Compare(left=ast.Name(id="__name__"), ops=[ast.Eq()], comparators=[other]):
            return isinstance(other, ast.Constant) and other.value == "__main__"
    return False


@dataclass(eq=False)
class _Block:
    """A function or class definition. For a method, `owner` is the enclosing class."""

    node: Function | ast.ClassDef
    owner: _Block | None
    runs: bool = False


class _CallGraph:
    """A name-based call graph of the functions and classes that reachable code refers to."""

    def __init__(self) -> None:
        self._named: set[str] = set()
        self._any = False
        self._blocks: list[_Block] = []

    def read(self, tree: ast.Module) -> None:
        """Scan the code that runs when a file is imported."""
        self._scan(tree, None)

    def unreachable(self) -> list[Function | ast.ClassDef]:
        """Return the unreachable functions and classes, once `read` has seen every file."""
        while found := [block for block in self._blocks if not block.runs and self._runs(block)]:
            for block in found:
                block.runs = True
                if isinstance(block.node, Function):
                    for statement in block.node.body:
                        self._scan(statement, None)
        return [block.node for block in self._blocks if not block.runs]

    def _runs(self, block: _Block) -> bool:
        node, owner = block.node, block.owner
        if self._any or node.name in self._named or node.decorator_list:
            return owner is None or owner.runs
        if isinstance(node, ast.ClassDef):
            return any(isinstance(part, Function) and part.name in _hooks() for part in node.body)
        if owner is None:
            return node.name in ("createTeam", "create_team")
        special = node.name.startswith("__") or node.name in _hooks()
        return owner.runs and (special or self._derives_from_others(owner.node))

    def _derives_from_others(self, node: Function | ast.ClassDef) -> bool:
        own = {block.node.name for block in self._blocks} | _agents() | {"object"}
        bases = node.bases if isinstance(node, ast.ClassDef) else []
        return not all(
            (isinstance(base, ast.Name) and base.id in own)
            or (isinstance(base, ast.Attribute) and base.attr in own)
            for base in bases
        )

    def _scan(self, top: ast.AST, owner: _Block | None) -> None:
        waiting: list[tuple[ast.AST, _Block | None]] = [(top, owner)]
        while waiting:
            node, owner = waiting.pop()
            self._note_names(node)
            inside = list(ast.iter_child_nodes(node))
            if isinstance(node, Function | ast.ClassDef):
                block = _Block(node, owner)
                self._blocks.append(block)
                if isinstance(node, Function):  # The body runs only when it is called.
                    inside = [part for part in inside if part not in node.body]
                owner = block if isinstance(node, ast.ClassDef) else None
            waiting += [(part, owner) for part in inside]

    def _note_names(self, node: ast.AST) -> None:
        match node:
            case ast.Name(id=name) | ast.Attribute(attr=name):
                self._named.add(name)
                self._any |= name in _LOOKS_UP_NAMES
            case ast.alias(name=name, asname=str()):
                self._named.add(name)
            case ast.Constant(value=str(text)) if " " not in text:
                self._named.update(_WORD.findall(text))
            case ast.Call(func=ast.Name(id="getattr"), args=[_, name, *_]):
                self._any |= not isinstance(name, ast.Constant)


@cache
def _agents() -> frozenset[str]:
    """Return the names of the classes in `baselineTeam`, which students' agents derive from."""
    stock = vars(import_module(FLAT_NAMES["baselineTeam"]))
    return frozenset(name for name, value in stock.items() if isinstance(value, type))


@cache
def _hooks() -> frozenset[str]:
    """Return the names of the agent methods that the game may call, in camelCase and snake_case."""
    stock = vars(import_module(FLAT_NAMES["baselineTeam"]))
    return frozenset(
        name
        for agent in _agents()
        for name in dir(stock[agent])
        if not name.startswith("__") and callable(getattr(stock[agent], name))
    )
