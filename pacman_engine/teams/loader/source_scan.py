"""Static analysis of one Python file of a team: its imports and the global names that it uses."""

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
    """One imported name: `name` from `module`, or `module` itself if `name` is empty.

    `bound` is the name that the import binds. `scope` is the enclosing function or class, or None
    at module level. `guarded` is True if the import is inside `try` or `suppress`, so the agent
    allows for its failure. `unconditional` is False if the import is under an `if`.
    """

    file: str
    line: int
    module: str
    name: str
    bound: str
    scope: Scope | None
    guarded: bool
    unconditional: bool

    def imports_module(self, module: str) -> bool:
        """Return True if this statement imports `module` or something inside that module."""
        path = (f"{self.module}.{self.name}" if self.name else self.module).lstrip(".")
        return f"{path}.".startswith(f"{module}.")


class Source:
    """The syntax tree of one file, usually after `reachability.strip`."""

    def __init__(self, file: str, tree: ast.Module) -> None:
        self.file = file
        self.tree = tree
        self.imports = sorted(_imports(file, tree), key=lambda each: each.line)

    @cached_property
    def _code(self) -> CodeType:
        return compile(self.tree, self.file, "exec", dont_inherit=True)

    @cached_property
    def reads(self) -> dict[str, int]:
        """Each global name that the file reads, mapped to the first line that reads it."""
        lines: dict[str, int] = {}
        for name, line in _names(self._code, "LOAD_"):
            lines[name] = min(line, lines.get(name, line))
        return lines

    @cached_property
    def sets(self) -> set[str]:
        """The global names that the file assigns, excluding names from `import *`."""
        return {name for name, _ in _names(self._code, "STORE_")}

    def use_of(self, each: Import) -> int:
        """Return the first line in this file that uses an imported name, or 0 if it is unused."""
        if each.scope is None:
            return self.reads.get(each.bound, 0)
        return min(_lines_inside(each.scope, each.bound), default=0)


def _lines_inside(scope: Scope, name: str) -> Iterator[int]:
    """Yield the lines in a function or class that read `name` or declare it `global`."""
    for node in ast.walk(scope):
        match node:
            case ast.Name(id=found, ctx=ast.Load()) | ast.Attribute(attr=found):
                if found == name:
                    yield node.lineno
            case ast.Global(names=names) if name in names:
                yield node.lineno


def _names(code: CodeType, opcode_prefix: str) -> Iterator[tuple[str, int]]:
    """Yield `(name, line)` for each access to a non-local name in `code` and nested code.

    `opcode_prefix` is "LOAD_" for reads or "STORE_" for assignments.
    """
    wanted = {f"{opcode_prefix}{kind}" for kind in ("NAME", "GLOBAL", "FROM_DICT_OR_GLOBALS")}
    for instruction in dis.get_instructions(code):
        if instruction.opname in wanted:
            position = instruction.positions
            yield instruction.argval, (position and position.lineno) or code.co_firstlineno
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _names(constant, opcode_prefix)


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
