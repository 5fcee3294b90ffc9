"""Extraction of source code from the program's own modules, for workers that cannot import them."""

from __future__ import annotations

import ast
import contextlib
import importlib.util
import symtable
import sys
import sysconfig
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from types import ModuleType
from typing import Any

from pymw_bridge.shipping.free_names import global_names
from pymw_bridge.shipping.literals import Unsendable
from pymw_bridge.shipping.source import parse_source

__all__ = ["LOADER_SOURCE", "OwnModules", "resolve_import"]

LOADER_SOURCE = '''
def _pymw_load(name, text, is_package):
    """Create one of the program's modules from its source, so that later imports find it."""
    import sys
    from types import ModuleType
    if name in sys.modules:
        return
    module = sys.modules[name] = ModuleType(name)
    parent, _, own = name.rpartition(".")
    module.__package__ = name if is_package else parent
    if is_package:
        module.__path__ = []
    exec(compile(text, name + ".py", "exec", dont_inherit=True), module.__dict__)
    if parent:
        setattr(sys.modules[parent], own, module)
'''.strip()
"""Source code of the function that turns a module's source into an entry in the worker's
`sys.modules`.
"""

_INSTALL_DIRECTORIES = [Path(sysconfig.get_path(name)) for name in ("stdlib", "purelib", "platlib")]


class OwnModules:
    """Collects only those statements of the program's own modules that a task uses.

    The collected code may be sent to a volunteer's computer. The rest is left out, because a module
    may contain secrets next to the one function that the task needs. The callback `is_importable`
    returns True if the worker can import a module itself.
    """

    def __init__(self, is_importable: Callable[[str], bool]) -> None:
        self._is_importable = is_importable
        self._kept: dict[str, dict[ast.stmt, None]] = {}
        self._dependencies: dict[str, dict[str, None]] = {}  # The modules that each module imports.

    def include(self, module: str, names: Iterable[str] = ()) -> None:
        """Include the statements that define `names` in a module, and their dependencies.

        Raise Unsendable if the module is not one of the program's own.
        """
        body = parse_source(_read_own_module(module)).body
        package = _package_of(module)
        if module not in self._kept:
            self._kept[module], self._dependencies[module] = {}, {}
            if "." in module:
                self._include_dependency(module, module.rpartition(".")[0], ())
        wanted = list(names)
        for name in wanted:
            for statement in body:
                if statement not in self._kept[module] and name in _bound_by(statement):
                    self._kept[module][statement] = None
                    wanted += sorted(global_names(ast.unparse(statement)) - set(wanted))
                    self._follow(module, package, statement)

    def include_attributes(self, text: str, namespace: dict[str, Any]) -> None:
        """Add the definition of each `module.name` in `text` to the code for the worker.

        `namespace` holds the globals in which `module` is looked up. Attributes that cannot be sent
        are skipped, and will be missing on the worker.
        """
        for root, *parts in _attribute_chains(text):
            if isinstance(namespace.get(root), ModuleType):
                with contextlib.suppress(Unsendable):
                    self._include_attribute(namespace[root].__name__, parts)

    def load_statements(self) -> list[str]:
        """Return the statements that load the collected modules, in dependency order."""
        done: dict[str, None] = {}

        def load(module: str, above: tuple[str, ...]) -> None:
            for needed in self._dependencies[module]:
                if needed not in (*done, *above):
                    load(needed, (*above, module))
            done.setdefault(module)

        for module in self._kept:
            load(module, ())
        return [self._load(module) for module in done]

    def _load(self, module: str) -> str:
        kept = self._kept[module]
        body = [node for node in parse_source(_read_own_module(module)).body if node in kept]
        text = "\n".join(["from __future__ import annotations", *map(ast.unparse, body)])
        return f"_pymw_load({module!r}, {text!r}, {_package_of(module) == module})"

    def _include_attribute(self, module: str, parts: list[str]) -> None:
        while parts and f"{module}.{parts[0]}" in sys.modules:
            module, parts = f"{module}.{parts[0]}", parts[1:]
        if not self._is_importable(module):
            self.include(module, parts[:1])

    def _include_dependency(self, module: str, needed: str, names: Iterable[str]) -> None:
        if needed in sys.modules and not self._is_importable(needed):
            # If the worker reaches this import, it will raise an ImportError.
            with contextlib.suppress(Unsendable):
                self.include(needed, names)
                self._dependencies[module][needed] = None

    def _follow(self, module: str, package: str, statement: ast.stmt) -> None:
        """Add the code that `statement` uses from other modules to the code sent to workers."""
        self.include_attributes(ast.unparse(statement), vars(sys.modules[module]))
        for node in ast.walk(statement):
            if isinstance(node, ast.Import):
                for alias in node.names:
                    self._include_dependency(module, alias.name, ())
            elif isinstance(node, ast.ImportFrom):
                imported = resolve_import(node, package)
                self._include_dependency(module, imported, [alias.name for alias in node.names])
                for alias in node.names:
                    self._include_dependency(module, f"{imported}.{alias.name}", ())


def _read_own_module(name: str) -> str:
    origin = getattr(getattr(sys.modules.get(name), "__spec__", None), "origin", None) or ""
    if name == "__main__" or not origin.endswith(".py"):
        raise Unsendable(f"the source of the module {name} cannot be found")
    if any(Path(origin).is_relative_to(folder) for folder in _INSTALL_DIRECTORIES):
        raise Unsendable(
            f"the module {name} is an installed package, and installed packages are not sent to"
            " workers"
        )
    return Path(origin).read_text("utf-8")


def _package_of(module: str) -> str:
    return module if hasattr(sys.modules[module], "__path__") else module.rpartition(".")[0]


def _bound_by(statement: ast.stmt) -> set[str]:
    """Return the names that a top-level statement assigns or imports."""
    table = symtable.symtable(ast.unparse(statement), "<text>", "exec")
    return {s.get_name() for s in table.get_symbols() if s.is_assigned() or s.is_imported()}


def _attribute_chains(text: str) -> Iterator[list[str]]:
    """Yield each attribute chain in the source as a list, such as ["a", "b", "c"] for `a.b.c`."""
    for node in ast.walk(parse_source(text)):
        parts: list[str] = []
        part: ast.AST = node
        while isinstance(part, ast.Attribute):
            parts.insert(0, part.attr)
            part = part.value
        if parts and isinstance(part, ast.Name):
            yield [part.id, *parts]


def resolve_import(node: ast.ImportFrom, package: str) -> str:
    """Return the absolute name of the module in a `from ... import` statement inside `package`."""
    name = "." * node.level + (node.module or "")
    try:
        return importlib.util.resolve_name(name, package) if node.level else name
    except ImportError:
        return name
