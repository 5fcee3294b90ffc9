"""Bundling of a function and its dependencies into one self-contained piece of source code.

The bundle includes the globals that its functions and classes use, wherever possible:

- Functions and classes are included as source code.
- An object that the worker can import is included as an import statement.
- Any other value is included as an expression that recreates its current state.

On the worker, all of this code shares one module. A name must therefore refer to the same object in
every module that contributes to the bundle.
"""

from __future__ import annotations

import ast
import inspect
import sys
import types
from collections.abc import Callable, Collection, Mapping
from functools import lru_cache
from typing import Any

from pymw_bridge.child.lock_pickling import LOCKS
from pymw_bridge.errors import BadExecutable
from pymw_bridge.shipping.free_names import global_names, global_names_by_phase
from pymw_bridge.shipping.literals import REBUILD_HELPER_SOURCE, ExpressionWriter, Unsendable
from pymw_bridge.shipping.own_modules import LOADER_SOURCE, OwnModules, resolve_import
from pymw_bridge.shipping.rng_streams import KEEP_STATE, reseed
from pymw_bridge.shipping.source import (
    definition_of,
    definition_site,
    enclosing_source,
    find_lambda,
    module_source,
    parse_source,
    statement_of,
)

__all__ = ["Bundle", "reseed_statement"]

_MISSING = object()
_FUTURE = "from __future__ import annotations"
# Values whose types come from these modules are recreated by repeating their assignment.
_RECREATED_TYPE_MODULES = ("typing", "threading")
_MASTER_MODULES = ("pymw_bridge.master", "pymw_bridge.options", "pymw_bridge.compat.master")
_SEED_FUNCTION_SOURCE = """
def _pymw_seed(seeds):
    for key in seeds.keys() & _pymw_shared.keys():
        _pymw_reseed(_pymw_shared[key], seeds[key])
""".strip()


def reseed_statement(seeds: Mapping[int, int | None]) -> str:
    """Return a statement that reseeds the random number generators in a task's source code."""
    new = {key: seed for key, seed in seeds.items() if seed != KEEP_STATE}
    return f"_pymw_seed({new})\n" if new else ""


class Bundle:
    """Collects the source code of functions, classes and their dependencies for a worker.

    The constructor takes two callbacks:

    - `is_importable(module)` returns True if the worker can import the module.
    - `store_value(value)` may store the value outside the source code, and return an expression
      that loads it. If the callback returns "", the value is written as source code.

    The results are in these attributes:

    - `imports`, `texts`: the import lines and the other statements, in dependency order.
    - `missing`: the reason why each omitted name could not be sent.
    - `used`: a `(module globals, name, value)` tuple for every global that was looked up.
    """

    def __init__(
        self,
        is_importable: Callable[[str], bool],
        store_value: Callable[[Any], str] = lambda value: "",
    ) -> None:
        self.imports: dict[str, None] = {}
        self.texts: list[str] = []
        self.missing: dict[str, str] = {}
        self.used: list[tuple[dict[str, Any], str, Any]] = []
        self._is_importable = is_importable
        self._store_value = store_value
        self._own_modules = OwnModules(is_importable)
        self._bindings: dict[str, Any] = {}
        self._visited: set[Any] = set()
        self._values = ExpressionWriter(self._refer, lambda obj: self._origin(obj, "") is not None)
        self.generators = self._values.generators

    def add_import(self, module: str) -> None:
        self._import(module.partition(".")[0], f"import {module}")

    def add(self, obj: Any, site: tuple[str, dict[str, Any]] | None = None) -> None:
        """Add the source code of a function or class and its dependencies.

        Raise BadExecutable if it has no source.

        `site` is the object's name and the globals of its module. It defaults to
        `source.definition_site(obj)`.
        """
        obj = inspect.unwrap(obj)  # The decorators are part of the source text.
        if id(obj) in self._visited:
            return
        name, namespace = site or definition_site(obj)
        text = definition_of(obj, (name, namespace))
        self._visited.add(id(obj))
        self._claim(name, obj)
        self._add_text(name, text, namespace, enclosing_source(obj) or module_source(namespace))

    def definitions(self) -> str:
        """Return the bundle's source code without the imports."""
        maker = [REBUILD_HELPER_SOURCE] if any("_pymw_made(" in text for text in self.texts) else []
        if self.generators:
            maker = [
                REBUILD_HELPER_SOURCE,
                definition_of(reseed).replace("def ", "def _pymw_", 1),
                _SEED_FUNCTION_SOURCE,
            ]
        loads = self._own_modules.load_statements()
        loader = [LOADER_SOURCE] if loads else []
        return "\n\n".join([*maker, *loader, *loads, *self.texts]) + "\n"

    def text(self) -> str:
        return "\n".join([_FUTURE, *self.imports]) + "\n\n" + self.definitions()

    def _add_text(self, name: str, text: str, namespace: dict[str, Any], module: str) -> None:
        """Add a statement together with the globals that it uses.

        Globals that are needed to execute the statement go before it. Globals that are needed only
        when its functions are called go after it.
        """
        imports = _from_imports(module, namespace.get("__package__") or "")
        now, later = global_names_by_phase(text)
        for needed in sorted((now & namespace.keys()) - {name}):
            self._use(needed, namespace, imports)
        self.texts.append(text.strip("\n"))
        self._own_modules.include_attributes(text, namespace)
        for needed in sorted((later & namespace.keys()) - {name}):
            self._use(needed, namespace, imports)

    def _use(
        self, name: str, namespace: dict[str, Any], imports: dict[str, tuple[str, str]]
    ) -> None:
        if (id(namespace), name) in self._visited:
            return
        self._visited.add((id(namespace), name))
        self.used.append((namespace, name, namespace[name]))
        try:
            self._bind(name, namespace[name], namespace, imports.get(name))
        except _NameClash:
            raise
        except (Unsendable, BadExecutable, RecursionError) as error:
            self.missing[name] = str(error)

    def _bind(
        self, name: str, value: Any, namespace: dict[str, Any], origin: tuple[str, str] | None
    ) -> None:
        """Add the import, definition or assignment that binds `name` to `value` on the worker."""
        if isinstance(value, types.ModuleType):
            self._bind_module(name, value.__name__)
            return
        if (
            origin is None
            or not self._is_importable(origin[0])
            or _lookup_attribute(*origin) is not value
        ):
            origin = self._origin(value, name)
        if origin is not None and "." not in origin[1]:
            self._import(name, f"from {origin[0]} import {origin[1]} as {name}")
        elif isinstance(value, types.FunctionType | type) or hasattr(value, "__wrapped__"):
            self._bind_definition(name, value, namespace)
        elif (
            type(value).__module__ in _RECREATED_TYPE_MODULES
            and type(value) not in LOCKS
            and (text := statement_of(name, module_source(namespace)))
        ):
            self._claim(name, text)
            self._add_text(name, text, namespace, module_source(namespace))
        else:
            self._assign(name, self._store_value(value) or self._values.expression(value))

    def _bind_module(self, name: str, module: str) -> None:
        line = f"import {module}" if name == module else f"import {module} as {name}"
        if self._is_importable(module):
            self._import(name, line)
            return
        self._own_modules.include(module)
        self._claim(name, line)
        self.texts.append(line)

    def _bind_definition(self, name: str, value: Any, namespace: dict[str, Any]) -> None:
        obj = inspect.unwrap(value)
        if obj.__module__ in _MASTER_MODULES:
            raise Unsendable("only tasks that run on the master's own machine can submit tasks")
        if obj.__name__ == "<lambda>":
            self._assign(name, self._lambda(obj))
        elif "<locals>" in obj.__qualname__ and statement_of(name, module_source(namespace)):
            self.add(obj, (name, namespace))  # A wrapper that a decorator created.
        else:
            self.add(obj)
            if name != obj.__name__:
                self._assign(name, obj.__name__)

    def _assign(self, name: str, text: str) -> None:
        self._claim(name, text)
        self.texts.append(f"{name} = {text}")

    def _refer(self, obj: Any) -> str:
        """Add a function, class or module to the bundle, and return an expression for it."""
        if getattr(obj, "__name__", "") == "<lambda>":
            return self._lambda(obj)
        if isinstance(obj, types.ModuleType):
            return self._module(obj.__name__)
        origin = self._origin(obj, "")
        if origin is not None:
            return f"{self._module(origin[0])}.{origin[1]}"
        name, namespace = definition_site(obj)
        path: str = inspect.unwrap(obj).__qualname__
        owner = path.partition(".")[0]
        if owner == path or owner not in namespace or "<locals>" in path:
            self.add(obj)
            return name
        self.add(namespace[owner])  # A nested class is sent as part of its outer class.
        return path

    def _module(self, name: str) -> str:
        alias = f"_pymw_{name.replace('.', '_')}"
        self._bind_module(alias, name)
        return alias

    def _lambda(self, function: types.FunctionType) -> str:
        node = find_lambda(function)
        if node is None or function.__code__.co_freevars or function.__defaults__:
            raise Unsendable(
                "it is a lambda that depends on its enclosing scope; define a function with def"
            )
        namespace, text = function.__globals__, ast.unparse(node)
        imports = _from_imports(enclosing_source(function), namespace.get("__package__") or "")
        self._own_modules.include_attributes(text, namespace)
        for name in sorted(global_names(text) & namespace.keys()):
            self._use(name, namespace, imports)
        return f"({text})"

    def _import(self, name: str, line: str) -> None:
        # Several `import package.x` lines may bind the same name.
        package = line.startswith(f"import {name}.")
        self._claim(name, f"import {name}" if package else line)
        self.imports[line] = None

    def _claim(self, name: str, definition: Any) -> None:
        if self._bindings.setdefault(name, definition) != definition:
            raise _NameClash(
                f"the name {name!r} refers to different objects in the modules that this task"
                " uses; rename one of them, because the code is sent to the worker as a single"
                " module"
            )

    def _origin(self, value: Any, name: str) -> tuple[str, str] | None:
        """Return the `(module, name)` from which the worker can import the value, or None."""
        own = (getattr(value, "__qualname__", None), getattr(value, "__name__", None), name)
        if not isinstance(own[1], str) or own[1] == "<lambda>":
            return None
        parts = [part for part in own if part]
        for module in _candidate_modules(value, parts):
            for part in parts:
                if self._is_importable(module) and _lookup_attribute(module, part) is value:
                    return module, part
        return None


class _NameClash(BadExecutable):
    """One name would refer to two objects on the worker. Omitting a value cannot fix this."""


def _candidate_modules(value: Any, names: Collection[str]) -> list[str]:
    """Return the modules that may export the value under one of the given names.

    `__module__` is not enough for objects from private modules. For `hashlib.sha256` it is
    `_hashlib`, which not every Python build has, and for `random.random` it is not set.
    """
    module_name = getattr(value, "__module__", None)
    if module_name and not module_name.startswith("_"):
        return [module_name]
    found = [
        module
        for module, loaded in sorted(sys.modules.items())
        if any(getattr(loaded, "__dict__", {}).get(name) is value for name in names)
    ]
    return sorted(found, key=lambda module: module.startswith("_"))


def _lookup_attribute(module: str, name: str) -> Any:
    found: Any = sys.modules.get(module, _MISSING)
    for part in name.split("."):
        found = getattr(found, part, _MISSING)
    return found


@lru_cache
def _from_imports(text: str, package: str) -> dict[str, tuple[str, str]]:
    """Map each name that the source binds with `from ... import` to `(module, original name)`."""
    found: dict[str, tuple[str, str]] = {}
    for node in ast.walk(parse_source(text)):
        if isinstance(node, ast.ImportFrom) and node.module != "__future__":
            module = resolve_import(node, package)
            found |= {part.asname or part.name: (module, part.name) for part in node.names}
    return found
