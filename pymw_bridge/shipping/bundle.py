"""What a function needs of its program, found and put into one text that needs only itself.

Whatever functions and classes use of their modules travels along, if it can: functions and classes
as source, modules and parts of modules that are there already as imports, values as they are now.
Over there all of it shares one module, so a name must mean the same wherever it came from.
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
_MADE_BY_STATEMENT = ("typing", "threading")  # homes of types whose values are better made again
_OF_MASTERS = ("pymw_bridge.master", "pymw_bridge.options", "pymw_bridge.compat.master")
_SEEDER = """
def _pymw_seed(seeds):
    for key in seeds.keys() & _pymw_shared.keys():
        _pymw_reseed(_pymw_shared[key], seeds[key])
""".strip()


def seeding(seeds: Mapping[int, int | None]) -> str:
    """The statement that gives the `generators` of a bundle the streams of one task."""
    new = {key: seed for key, seed in seeds.items() if seed != AS_IT_IS}
    return f"_pymw_seed({new})\n" if new else ""


class Bundle:
    """`imports` and `texts`, each after what it needs; `missing`: by name, why it cannot travel.

    `is_there` says whether a module can be imported where the bundle goes. `keep` may take a value
    in hand that is better not written out, and gives the text that stands for it. `used` are the
    names that were looked up, as (names of a module, name, value).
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
        self._values = Writer(self._refer, lambda thing: self._origin(thing, "") is not None)
        self.generators = self._values.generators

    def head(self, module: str) -> None:
        """Import a module under its own name."""
        self._import(module.partition(".")[0], f"import {module}")

    def add(self, thing: Any, place: tuple[str, dict[str, Any]] | None = None) -> None:
        """A function or class with what it uses. Raises BadExecutable if it has no text.

        `place`: see `text.place_of`.
        """
        thing = inspect.unwrap(thing)  # decorators stand in its text
        if id(thing) in self._begun:
            return
        name, around = place or place_of(thing)
        text = definition_of(thing, (name, around))
        self._begun.add(id(thing))
        self._claim(name, thing)
        self._add_text(name, text, around, text_around(thing) or text_of_module(around))

    def definitions(self) -> str:
        """All but the imports."""
        maker = [MAKER] if any("_pymw_made(" in text for text in self.texts) else []
        if self.generators:
            maker = [MAKER, definition_of(reseed).replace("def ", "def _pymw_", 1), _SEEDER]
        loads = self._own.loads()
        loader = [LOADER] if loads else []
        return "\n\n".join([*maker, *loader, *loads, *self.texts]) + "\n"

    def text(self) -> str:
        """All of it."""
        return "\n".join([_FUTURE, *self.imports]) + "\n\n" + self.definitions()

    def _add_text(self, name: str, text: str, around: dict[str, Any], module: str) -> None:
        """A statement after what it needs at once, and before what it needs when it is called."""
        imports = _imports(module, around.get("__package__") or "")
        now, later = names_now_and_later(text)
        for needed in sorted((now & around.keys()) - {name}):
            self._use(needed, around, imports)
        self.texts.append(text.strip("\n"))
        self._own.need_parts(text, around)
        for needed in sorted((later & around.keys()) - {name}):
            self._use(needed, around, imports)

    def _use(self, name: str, around: dict[str, Any], imports: dict[str, tuple[str, str]]) -> None:
        if (id(around), name) in self._begun:
            return
        self._begun.add((id(around), name))
        self.used.append((around, name, around[name]))
        try:
            self._bring(name, around[name], around, imports.get(name))
        except _Clash:
            raise
        except (Unsendable, BadExecutable, RecursionError) as error:
            self.missing[name] = str(error)

    def _bring(
        self, name: str, value: Any, around: dict[str, Any], origin: tuple[str, str] | None
    ) -> None:
        """Give a name its meaning over there."""
        if isinstance(value, types.ModuleType):
            self._bring_module(name, value.__name__)
            return
        if origin is None or not self._is_there(origin[0]) or _part(*origin) is not value:
            origin = self._origin(value, name)
        if origin is not None and "." not in origin[1]:
            self._import(name, f"from {origin[0]} import {origin[1]} as {name}")
        elif isinstance(value, types.FunctionType | type) or hasattr(value, "__wrapped__"):
            self._bring_definition(name, value, around)
        elif (
            type(value).__module__ in _MADE_BY_STATEMENT
            and type(value) not in LOCKS
            and (text := statement_of(name, text_of_module(around)))
        ):
            self._claim(name, text)
            self._add_text(name, text, around, text_of_module(around))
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

    def _bring_definition(self, name: str, value: Any, around: dict[str, Any]) -> None:
        thing = inspect.unwrap(value)
        if thing.__module__ in _OF_MASTERS:
            raise Unsendable("only tasks that run on the master's own machine can submit tasks")
        if thing.__name__ == "<lambda>":
            self._assign(name, self._lambda(thing))
        elif "<locals>" in thing.__qualname__ and statement_of(name, text_of_module(around)):
            self.add(thing, (name, around))  # what a decorator made of it
        else:
            self.add(thing)
            if name != thing.__name__:
                self._assign(name, thing.__name__)

    def _assign(self, name: str, text: str) -> None:
        self._claim(name, text)
        self.texts.append(f"{name} = {text}")

    def _refer(self, thing: Any) -> str:
        """Text that stands for a function, class or module inside an expression."""
        if getattr(thing, "__name__", "") == "<lambda>":
            return self._lambda(thing)
        if isinstance(thing, types.ModuleType):
            return self._module(thing.__name__)
        origin = self._origin(thing, "")
        if origin is not None:
            return f"{self._module(origin[0])}.{origin[1]}"
        name, around = place_of(thing)
        path: str = inspect.unwrap(thing).__qualname__
        owner = path.partition(".")[0]
        if owner == path or owner not in around or "<locals>" in path:
            self.add(thing)
            return name
        self.add(around[owner])  # a class inside another comes with it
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
        around, text = function.__globals__, ast.unparse(node)
        imports = _imports(text_around(function), around.get("__package__") or "")
        self._own.need_parts(text, around)
        for name in sorted(names_in(text) & around.keys()):
            self._use(name, around, imports)
        return f"({text})"

    def _import(self, name: str, line: str) -> None:
        package = line.startswith(f"import {name}.")  # other lines may bring other parts of it
        self._claim(name, f"import {name}" if package else line)
        self.imports[line] = None

    def _claim(self, name: str, meaning: Any) -> None:
        if self._meanings.setdefault(name, meaning) != meaning:
            raise _Clash(
                f"the name {name!r} refers to different objects in the modules that this task"
                " uses; rename one of them, because the code is sent to the worker as a single"
                " module"
            )

    def _origin(self, value: Any, name: str) -> tuple[str, str] | None:
        """Module and name under which a thing is there already."""
        own = (getattr(value, "__qualname__", None), getattr(value, "__name__", None), name)
        if not isinstance(own[1], str) or own[1] == "<lambda>":
            return None
        parts = [part for part in own if part]
        for module in _homes(value, parts):
            for part in parts:
                if self._is_there(module) and _part(module, part) is value:
                    return module, part
        return None


class _Clash(BadExecutable):
    """Two meanings of one name: nothing can be left out to heal that."""


def _homes(value: Any, names: Collection[str]) -> list[str]:
    """Modules that may hold a thing under one of these names.

    What it says itself is no use for a part of a private module: that of `hashlib.sha256` is
    `_hashlib`, which not every Python has, and `random.random` has none.
    """
    home = getattr(value, "__module__", None)
    if home and not home.startswith("_"):
        return [home]
    found = [
        module
        for module, loaded in sorted(sys.modules.items())
        if any(getattr(loaded, "__dict__", {}).get(name) is value for name in names)
    ]
    return sorted(found, key=lambda module: module.startswith("_"))


def _part(module: str, name: str) -> Any:
    found: Any = sys.modules.get(module, _GONE)
    for part in name.split("."):
        found = getattr(found, part, _GONE)
    return found


@lru_cache
def _imports(text: str, package: str) -> dict[str, tuple[str, str]]:
    """By name, from which module and as what a text imports it."""
    found: dict[str, tuple[str, str]] = {}
    for node in ast.walk(parsed(text)):
        if isinstance(node, ast.ImportFrom) and node.module != "__future__":
            module = resolved(node, package)
            found |= {part.asname or part.name: (module, part.name) for part in node.names}
    return found
