"""One file of a team, told from its syntax: what it imports, and which of its names it reads."""

from __future__ import annotations

import ast
import dis
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from types import CodeType

Scope = ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef
STAR = "*"


@dataclass(frozen=True)
class Import:
    """One name that a line imports: ``name`` from ``module``, or the ``module`` itself.

    ``bound`` is what the code calls it, in ``scope`` if not in the whole file. If it stands in a
    `try`, the agent ``expects`` that it may fail; under an `if` it is not ``certain``.
    """

    file: str
    line: int
    module: str
    name: str
    bound: str
    scope: Scope | None
    expects: bool
    certain: bool

    def brings(self, module: str) -> bool:
        """Whether it imports this module, or something out of it."""
        path = (f"{self.module}.{self.name}" if self.name else self.module).lstrip(".")
        return f"{path}.".startswith(f"{module}.")


class Source:
    """A file, of which `live_code.strip` has left what can run."""

    def __init__(self, file: str, tree: ast.Module) -> None:
        self.file = file
        self.tree = tree
        self.imports = sorted(_imports(file, tree), key=lambda each: each.line)

    @cached_property
    def _code(self) -> CodeType:
        return compile(self.tree, self.file, "exec", dont_inherit=True)

    @cached_property
    def reads(self) -> dict[str, int]:
        """Each name of the whole file that code reads, and the first line that does."""
        lines: dict[str, int] = {}
        for name, line in _names(self._code, "LOAD_"):
            lines[name] = min(line, lines.get(name, line))
        return lines

    @cached_property
    def sets(self) -> set[str]:
        """Each name of the whole file, but for those that it has by `import *`."""
        return {name for name, _ in _names(self._code, "STORE_")}

    def use_of(self, each: Import) -> int:
        """The first line that uses a name that this file imports; 0 if none does."""
        if each.scope is None:
            return self.reads.get(each.bound, 0)
        return min(_lines_inside(each.scope, each.bound), default=0)


def _lines_inside(scope: Scope, name: str) -> Iterator[int]:
    """The lines of a function or class that read a name, or share it with others."""
    for node in ast.walk(scope):
        match node:
            case ast.Name(id=found, ctx=ast.Load()) | ast.Attribute(attr=found):
                if found == name:
                    yield node.lineno
            case ast.Global(names=names) if name in names:
                yield node.lineno


def _names(code: CodeType, what: str) -> Iterator[tuple[str, int]]:
    """The names that are no variables of a function, and the lines, where code does ``what``."""
    wanted = {f"{what}{kind}" for kind in ("NAME", "GLOBAL", "FROM_DICT_OR_GLOBALS")}
    for instruction in dis.get_instructions(code):
        if instruction.opname in wanted:
            place = instruction.positions
            yield instruction.argval, (place and place.lineno) or code.co_firstlineno
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _names(constant, what)


def _imports(file: str, tree: ast.Module) -> Iterator[Import]:
    waiting: list[tuple[ast.AST, Scope | None, bool, bool]] = [(tree, None, False, True)]
    while waiting:
        node, scope, expects, certain = waiting.pop()
        if isinstance(node, ast.Import | ast.ImportFrom):
            for alias in node.names:
                bound = alias.asname or alias.name.partition(".")[0]
                module, name = _parts(node, alias)
                yield Import(file, node.lineno, module, name, bound, scope, expects, certain)
        if isinstance(node, Scope):
            scope = node
        expects |= _catches(node)
        certain &= not isinstance(node, ast.If)
        waiting += [(part, scope, expects, certain) for part in ast.iter_child_nodes(node)]


def _parts(node: ast.Import | ast.ImportFrom, alias: ast.alias) -> tuple[str, str]:
    if isinstance(node, ast.Import):
        return alias.name, ""
    return "." * node.level + (node.module or ""), alias.name


def _catches(node: ast.AST) -> bool:
    match node:
        case ast.Try(handlers=handlers):
            return bool(handlers)
        case ast.With(items=items):
            return any("suppress" in ast.dump(item.context_expr) for item in items)
    return False
