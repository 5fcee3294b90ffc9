"""Bundling of a function and its dependencies into one self-contained piece of source code.

The bundle includes the globals that its functions and classes use, wherever possible. Functions and
classes are included as source code, anything that the worker can import as an import statement, and
other values as expressions for their current state.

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

from pymw_bridge.child.locks import LOCKS
from pymw_bridge.errors import BadExecutable
from pymw_bridge.shipping.free_names import names_in, names_now_and_later
from pymw_bridge.shipping.literals import MAKER, Unsendable, Writer
from pymw_bridge.shipping.modules import LOADER, OwnModules, resolved
from pymw_bridge.shipping.rng_streams import AS_IT_IS, reseed
from pymw_bridge.shipping.source import (
    definition_of,
    lambda_in,
    parsed,
    place_of,
    statement_of,
    text_around,
    text_of_module,
)

__all__ = ["Bundle", "seeding"]

_GONE = object()
_FUTURE = "from __future__ import annotations"
# Values whose types come from these modules are recreated by repeating their assignment.
_RECREATED_TYPE_MODULES = ("typing", "threading")
_MASTER_MODULES = ("pymw_bridge.master", "pymw_bridge.options", "pymw_bridge.compat.master")
_SEED_FUNCTION_SOURCE = """
def _pymw_seed(seeds):
    for key in seeds.keys() & _pymw_shared.keys():
        _pymw_reseed(_pymw_shared[key], seeds[key])
""".strip()


def seeding(seeds: Mapping[int, int | None]) -> str:
    """Return the statement that reseeds a bundle's random number generators for one task."""
    new = {key: seed for key, seed in seeds.items() if seed != AS_IT_IS}
    return f"_pymw_seed({new})\n" if new else ""


class Bundle:
    """Builder that collects the source code of functions, classes and their dependencies.

    `is_importable` returns True if the worker can import a module. `store_value` may store a value
    separately instead of writing it as source code. It then returns the expression that loads the
    value, and otherwise returns "".

    - `imports`, `texts`: the import lines and the other statements, in dependency order.
    - `missing`: the reason why each omitted name could not be sent.
    - `used`: a `(module globals, name, value)` tuple for every global that was looked up.
    """

    def __init__(
        self, is_there: Callable[[str], bool], keep: Callable[[Any], str] = lambda value: ""
    ) -> None:
        self.imports: dict[str, None] = {}
        self.texts: list[str] = []
        self.missing: dict[str, str] = {}
        self.used: list[tuple[dict[str, Any], str, Any]] = []
        self._is_there = is_there
        self._keep = keep
        self._own = OwnModules(is_there)
        self._meanings: dict[str, Any] = {}
        self._begun: set[Any] = set()
        self._values = Writer(self._refer, lambda obj: self._origin(obj, "") is not None)
        self.generators = self._values.generators

    def head(self, module: str) -> None:
        """Add an `import module` statement to the bundle."""
        self._import(module.partition(".")[0], f"import {module}")

    def add(self, thing: Any, place: tuple[str, dict[str, Any]] | None = None) -> None:
        """Add a function or class with its dependencies. Raise BadExecutable if it has no source.

        `site` is the `(name, module globals)` pair. It defaults to `source.definition_site(obj)`.
        """
        thing = inspect.unwrap(thing)  # The decorators are part of the source text.
        if id(thing) in self._begun:
            return
        name, namespace = place or place_of(thing)
        text = definition_of(thing, (name, namespace))
        self._begun.add(id(thing))
        self._claim(name, thing)
        self._add_text(name, text, namespace, text_around(thing) or text_of_module(namespace))

    def definitions(self) -> str:
        """Return the bundle's source code without the imports."""
        maker = [MAKER] if any("_pymw_made(" in text for text in self.texts) else []
        if self.generators:
            maker = [
                MAKER,
                definition_of(reseed).replace("def ", "def _pymw_", 1),
                _SEED_FUNCTION_SOURCE,
            ]
        loads = self._own.loads()
        loader = [LOADER] if loads else []
        return "\n\n".join([*maker, *loader, *loads, *self.texts]) + "\n"

    def text(self) -> str:
        """Return the bundle's complete source code, including the imports."""
        return "\n".join([_FUTURE, *self.imports]) + "\n\n" + self.definitions()

    def _add_text(self, name: str, text: str, namespace: dict[str, Any], module: str) -> None:
        """Add a statement together with the globals that it uses.

        Globals that are needed to execute the statement go before it. Globals that are needed only
        when its functions are called go after it.
        """
        imports = _from_imports(module, namespace.get("__package__") or "")
        now, later = names_now_and_later(text)
        for needed in sorted((now & namespace.keys()) - {name}):
            self._use(needed, namespace, imports)
        self.texts.append(text.strip("\n"))
        self._own.need_parts(text, namespace)
        for needed in sorted((later & namespace.keys()) - {name}):
            self._use(needed, namespace, imports)

    def _use(
        self, name: str, namespace: dict[str, Any], imports: dict[str, tuple[str, str]]
    ) -> None:
        if (id(namespace), name) in self._begun:
            return
        self._begun.add((id(namespace), name))
        self.used.append((namespace, name, namespace[name]))
        try:
            self._bring(name, namespace[name], namespace, imports.get(name))
        except _NameClash:
            raise
        except (Unsendable, BadExecutable, RecursionError) as error:
            self.missing[name] = str(error)

    def _bring(
        self, name: str, value: Any, namespace: dict[str, Any], origin: tuple[str, str] | None
    ) -> None:
        """Add the import, definition or assignment that binds `name` to `value` on the worker."""
        if isinstance(value, types.ModuleType):
            self._bring_module(name, value.__name__)
            return
        if (
            origin is None
            or not self._is_there(origin[0])
            or _lookup_attribute(*origin) is not value
        ):
            origin = self._origin(value, name)
        if origin is not None and "." not in origin[1]:
            self._import(name, f"from {origin[0]} import {origin[1]} as {name}")
        elif isinstance(value, types.FunctionType | type) or hasattr(value, "__wrapped__"):
            self._bring_definition(name, value, namespace)
        elif (
            type(value).__module__ in _RECREATED_TYPE_MODULES
            and type(value) not in LOCKS
            and (text := statement_of(name, text_of_module(namespace)))
        ):
            self._claim(name, text)
            self._add_text(name, text, namespace, text_of_module(namespace))
        else:
            self._assign(name, self._keep(value) or self._values.expression(value))

    def _bring_module(self, name: str, module: str) -> None:
        line = f"import {module}" if name == module else f"import {module} as {name}"
        if self._is_there(module):
            self._import(name, line)
            return
        self._own.need(module)
        self._claim(name, line)
        self.texts.append(line)

    def _bring_definition(self, name: str, value: Any, namespace: dict[str, Any]) -> None:
        obj = inspect.unwrap(value)
        if obj.__module__ in _MASTER_MODULES:
            raise Unsendable("only tasks that run on the master's own machine can submit tasks")
        if obj.__name__ == "<lambda>":
            self._assign(name, self._lambda(obj))
        elif "<locals>" in obj.__qualname__ and statement_of(name, text_of_module(namespace)):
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
        name, namespace = place_of(obj)
        path: str = inspect.unwrap(obj).__qualname__
        owner = path.partition(".")[0]
        if owner == path or owner not in namespace or "<locals>" in path:
            self.add(obj)
            return name
        self.add(namespace[owner])  # A nested class is sent as part of its outer class.
        return path

    def _module(self, name: str) -> str:
        alias = f"_pymw_{name.replace('.', '_')}"
        self._bring_module(alias, name)
        return alias

    def _lambda(self, function: types.FunctionType) -> str:
        node = lambda_in(function)
        if node is None or function.__code__.co_freevars or function.__defaults__:
            raise Unsendable(
                "it is a lambda that depends on its enclosing scope; define a function with def"
            )
        namespace, text = function.__globals__, ast.unparse(node)
        imports = _from_imports(text_around(function), namespace.get("__package__") or "")
        self._own.need_parts(text, namespace)
        for name in sorted(names_in(text) & namespace.keys()):
            self._use(name, namespace, imports)
        return f"({text})"

    def _import(self, name: str, line: str) -> None:
        # Several `import package.x` lines may bind the same name.
        package = line.startswith(f"import {name}.")
        self._claim(name, f"import {name}" if package else line)
        self.imports[line] = None

    def _claim(self, name: str, definition: Any) -> None:
        if self._meanings.setdefault(name, definition) != definition:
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
                if self._is_there(module) and _lookup_attribute(module, part) is value:
                    return module, part
        return None


class _NameClash(BadExecutable):
    """One name refers to two different objects. Omitting a value cannot fix this conflict."""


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
    found: Any = sys.modules.get(module, _GONE)
    for part in name.split("."):
        found = getattr(found, part, _GONE)
    return found


@lru_cache
def _from_imports(text: str, package: str) -> dict[str, tuple[str, str]]:
    """Map each name that the source binds with `from ... import` to `(module, original name)`."""
    found: dict[str, tuple[str, str]] = {}
    for node in ast.walk(parsed(text)):
        if isinstance(node, ast.ImportFrom) and node.module != "__future__":
            module = resolved(node, package)
            found |= {part.asname or part.name: (module, part.name) for part in node.names}
    return found
