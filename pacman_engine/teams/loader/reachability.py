"""Which code of a team can ever run in a match, told from its syntax.

A function that no running code names is called by nobody. The contest calls methods of agents by
their names, and libraries call those of classes that derive from theirs. Code that puts names of
functions together, as `getattr(self, "on_" + event)` does, is taken to call all of them.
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
    """Take out of all files of a team what never runs, and what only annotates."""
    for tree in trees:
        _strip_file(tree)
    calls = _Calls()
    for tree in trees:
        calls.read(tree)
    for node in calls.idle():
        if isinstance(node, ast.ClassDef):
            node.bases, node.keywords = [], []
        else:
            node.body = [_nothing(node)]


def _nothing(where: ast.stmt) -> ast.stmt:
    return ast.copy_location(ast.Pass(), where)


def _strip_file(tree: ast.Module) -> None:
    false = {"TYPE_CHECKING", *_switched_off(tree)}
    for node in ast.walk(tree):
        if isinstance(node, ast.If) and _never_holds(node.test, false):
            node.body = [_nothing(node)]
        elif isinstance(node, Function):
            node.returns = None
        elif isinstance(node, ast.arg):
            node.annotation = None
        elif isinstance(node, ast.AnnAssign):
            node.annotation = ast.copy_location(ast.Constant(None), node.annotation)


def _switched_off(tree: ast.Module) -> Iterator[str]:
    """The names that a file sets once and for all to something like False: `DEBUG = False`."""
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


def _never_holds(test: ast.expr, false: set[str]) -> bool:
    match test:
        case ast.Constant(value=value):
            return not value
        case ast.Name(id=name):
            return name in false
        case ast.Attribute(attr=name):
            return name == "TYPE_CHECKING"
        case ast.BoolOp(op=ast.And(), values=values):
            return any(_never_holds(value, false) for value in values)
        case ast.Compare(left=ast.Name(id="__name__"), ops=[ast.Eq()], comparators=[other]):
            return isinstance(other, ast.Constant) and other.value == "__main__"
    return False


@dataclass(eq=False)
class _Block:
    """A function, or a class with its methods; ``owner`` is the class that a method is in."""

    node: Function | ast.ClassDef
    owner: _Block | None
    runs: bool = False


class _Calls:
    """Follows the names in code that runs to the functions and classes that have them."""

    def __init__(self) -> None:
        self._named: set[str] = set()
        self._any = False
        self._blocks: list[_Block] = []

    def read(self, tree: ast.Module) -> None:
        """Take in what runs when a file is loaded."""
        self._take_in(tree, None)

    def idle(self) -> list[Function | ast.ClassDef]:
        """The functions and classes that are never called, once all files are read."""
        while found := [block for block in self._blocks if not block.runs and self._runs(block)]:
            for block in found:
                block.runs = True
                if isinstance(block.node, Function):
                    for statement in block.node.body:
                        self._take_in(statement, None)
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

    def _take_in(self, top: ast.AST, owner: _Block | None) -> None:
        waiting: list[tuple[ast.AST, _Block | None]] = [(top, owner)]
        while waiting:
            node, owner = waiting.pop()
            self._note_names(node)
            inside = list(ast.iter_child_nodes(node))
            if isinstance(node, Function | ast.ClassDef):
                block = _Block(node, owner)
                self._blocks.append(block)
                if isinstance(node, Function):  # its body runs when it is called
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
    """The agents of the contest that others derive from."""
    stock = vars(import_module(FLAT_NAMES["baselineTeam"]))
    return frozenset(name for name, value in stock.items() if isinstance(value, type))


@cache
def _hooks() -> frozenset[str]:
    """What the contest's own code calls of an agent, in both spellings."""
    stock = vars(import_module(FLAT_NAMES["baselineTeam"]))
    return frozenset(
        name
        for agent in _agents()
        for name in dir(stock[agent])
        if not name.startswith("__") and callable(getattr(stock[agent], name))
    )
