"""An `__import__` replacement that makes a team's imports work as on the student's computer.

A team's file may have the same name as a module of the standard library or the agent API. The
existing module normally takes precedence, so that an upload cannot change how the standard library
or the game engine behaves. The exception is when the team's code uses a function or other name that
only the team's file defines. Imports in the team's code then resolve to the team's file.

Relative imports such as `from .plans import x` also work in files outside a package.
"""

from __future__ import annotations

import builtins
import os
import re
import sys
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property, partial
from importlib import import_module
from importlib.util import find_spec, module_from_spec, spec_from_file_location
from types import ModuleType
from typing import Any

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.loader.large_literals import loader_of
from pacman_engine.teams.loader.team_folders import walk

_CONTEST = "contest."
_RELATIVE = re.compile(rb"^[ \t]*from[ \t]*\.", re.MULTILINE)
_IMPORT = re.compile(
    r"(?:^|[;:])[ \t]*"
    r"(?:from[ \t]+([\w.]+)[ \t]+import[ \t]*(\([^)]*\)|[^\n#;]*)|import[ \t]+([^\n#;]*))",
    re.MULTILINE,
)
_DEFINED = re.compile(
    r"^(?:(?:async[ \t]+)?def|class)[ \t]+(\w+)|^(\w+)[ \t]*(?::[^=\n]*)?=(?!=)", re.M
)
_METHOD = re.compile(r"^[ \t]+def[ \t]+([^\W_]\w*)", re.MULTILINE)


class LocalImporter:
    """Replacement for `__import__` that handles a team's name clashes and relative imports.

    `main` is the path of the main file, under the team's root directory `top`. Create the instance
    before adding the team to `sys.path`, so that it can determine which modules exist without the
    team.
    """

    def __init__(self, top: str, main: str) -> None:
        self._top = top + os.sep
        self._folders = list(dict.fromkeys((os.path.dirname(main), top)))
        self._main = main
        self._real = builtins.__import__
        self._loaded: dict[str, ModuleType] = {}
        self._sources = [path for folder, _ in walk(top) for path in _modules(folder)]
        self._namesakes = dict(self._find_namesakes())
        self._wanted = {
            name for name, path in self._namesakes.items() if self._needs_team_module(name, path)
        }
        self._packages = dict(self._find_packages())

    def install(self) -> None:
        """Replace `__import__`, but only if the team has name clashes or relative imports."""
        if (
            self._wanted
            or self._packages
            or any(_RELATIVE.search(_read(path)) for path in self._sources)
        ):
            builtins.__import__ = self

    def __call__(
        self,
        name: str,
        globals: Mapping[str, Any] | None = None,
        locals: Mapping[str, object] | None = None,
        fromlist: Sequence[str] | None = (),
        level: int = 0,
    ) -> Any:
        file = str((globals or {}).get("__file__") or "")
        if globals is not None and file.startswith(self._top):
            package = str(globals.get("__package__") or "")
            if level > (package.count(".") + 1 if package else 0):
                return self._import_relative(name, fromlist or ())
            whole = bool(fromlist) or "." not in name
            if not level and whole and name in self._wanted and file != self._namesakes[name]:
                return self._team_module(name)
            if not level and self._is_in_package(name, fromlist or ()):
                self._open_package(name.partition(".")[0])
                return self._real(f"team_{name}", globals, locals, fromlist or (), 0)
        return self._real(name, globals, locals, fromlist or (), level)

    def _import_relative(self, name: str, fromlist: Sequence[str]) -> ModuleType:
        """Resolve a relative import in a file that is not part of a package."""
        if name:
            known = name in self._namesakes
            found = (
                self._team_module(name)
                if known
                else self._real(name, None, None, fromlist or ("",))
            )
            return found
        folder = ModuleType("__init__")
        for each in fromlist:
            if any(_is_module(place, each) for place in self._folders):
                setattr(folder, each, self._import_relative(each, ()))
            else:
                init = vars(import_module("__init__"))
                vars(folder).update({n: v for n, v in init.items() if each in ("*", n)})
        return folder

    def _team_module(self, name: str) -> ModuleType:
        """Return the team's module that shadows the standard module `name`.

        Attributes that the team's module lacks fall back to the standard module.
        """
        if name not in self._loaded:
            known = _standard_module(name)
            try:
                self._loaded[name] = self._run(name, known)
            except Exception:  # Perhaps written for another Python version.
                self._loaded[name] = known
        return self._loaded[name]

    def _run(self, name: str, known: ModuleType) -> ModuleType:
        path, module_name = self._namesakes[name], f"team_{name.rpartition('.')[2]}"
        spec = spec_from_file_location(module_name, path, loader=loader_of(module_name, path))
        if spec is None or spec.loader is None:
            return known
        module = module_from_spec(spec)
        sys.modules[module_name] = module
        try:
            spec.loader.exec_module(module)
        except BaseException:
            del sys.modules[module_name]
            raise
        if name.removeprefix(_CONTEST) in FLAT_NAMES:  # The game's own definitions take priority.
            larger = self._extended_classes(_text(path), known)
            for each, value in vars(known).items():
                if not each.startswith("__") and each not in larger:
                    setattr(module, each, value)
        vars(module)["__getattr__"] = partial(getattr, known)
        return module

    def _is_in_package(self, name: str, fromlist: Sequence[str]) -> bool:
        """Return True if the import is from a team folder named like a standard module."""
        first, _, rest = name.partition(".")
        inside = [rest.partition(".")[0]] if rest else fromlist
        folder = self._packages.get(first)
        return folder is not None and any(_is_module(folder, each) for each in inside)

    def _open_package(self, name: str) -> None:
        """Import the team's folder `name` as the package `team_<name>`.

        Missing attributes fall back to the standard module of the same name.
        """
        module_name, folder = f"team_{name}", self._packages[name]
        if module_name in sys.modules:
            return
        init = os.path.join(folder, "__init__.py")
        spec = spec_from_file_location(module_name, init, submodule_search_locations=[folder])
        if spec is None or spec.loader is None:
            return
        module = sys.modules[module_name] = module_from_spec(spec)
        vars(module)["__getattr__"] = partial(getattr, _standard_module(name))
        if os.path.exists(init):
            spec.loader.exec_module(module)

    def _find_packages(self) -> Iterator[tuple[str, str]]:
        """Yield `(name, path)` for each folder of code that is named like a standard module."""
        for path in sorted({os.path.dirname(path) for path in self._sources}):
            folder, name = os.path.split(path)
            if folder in self._folders and f"{name}." != _CONTEST and self._is_known(name):
                yield name, path

    def _find_namesakes(self) -> Iterator[tuple[str, str]]:
        """Yield `(module name, path)` for each team file named like an existing module."""
        for folder in reversed(self._folders):
            for prefix in ("", _CONTEST):
                for path in _modules(os.path.join(folder, prefix.rstrip("."))):
                    name = prefix + os.path.basename(path)[:-3]
                    if path != self._main and self._is_known(name):
                        yield name, path

    def _is_known(self, name: str) -> bool:
        if name.removeprefix(_CONTEST) in FLAT_NAMES or name in sys.modules:
            return True
        spec = None if "." in name else find_spec(name)
        return spec is not None and not str(spec.origin).startswith(self._top)

    def _needs_team_module(self, name: str, path: str) -> bool:
        """Return True if importing `name` should give the team's file `path`.

        That is the case if the team's code uses a name that only the team's file defines. Only
        files that the main file imports, directly or indirectly, are searched.
        """
        asked = {each for file, text in self._imported_sources.items() if file != path
                 for each in names_used_from(name, text)}  # fmt: skip
        if not asked:
            return False
        text, known = _text(path), _standard_module(name)
        defined = {each for pair in _DEFINED.findall(text) for each in pair}
        return any(not hasattr(known, each) for each in asked & defined) or bool(
            asked & self._extended_classes(text, known)
        )

    def _extended_classes(self, text: str, known: ModuleType) -> set[str]:
        """Return the names of the classes in the source `text` that have an extra method.

        A method is extra if the team's code uses it and the class of the same name in the module
        `known` lacks it.
        """
        used = set(re.findall(r"\.(\w+)", "\n".join(self._imported_sources.values())))
        found = set()
        for block in re.split(r"^(?=class\b)", text, flags=re.MULTILINE)[1:]:
            name = re.findall(r"\w+", block)[1]
            body = re.split(r"^(?=[^\s#)\]}])", block, flags=re.MULTILINE)[1]
            methods = set(_METHOD.findall(body)) & used
            if any(not hasattr(getattr(known, name, None), each) for each in methods):
                found.add(name)
        return found

    @cached_property
    def _imported_sources(self) -> dict[str, str]:
        """The source text of the main file and every team file that it imports, keyed by path."""
        by_name = {os.path.basename(path)[:-3]: path for path in self._sources}
        found: dict[str, str] = {}
        waiting = [self._main]
        while waiting:
            path = waiting.pop()
            if path not in found:
                found[path] = _text(path)
                words = {word for each in _IMPORT.findall(found[path])
                         for word in re.findall(r"\w+", " ".join(each))}  # fmt: skip
                waiting += [p for n, p in by_name.items() if n in words and n not in FLAT_NAMES]
        return found


def names_used_from(module: str, text: str) -> set[str]:
    """Return the names that `text` imports from `module` or accesses as its attributes."""
    names: set[str] = set()
    called: set[str] = set()
    for source, what, modules in _IMPORT.findall(text):
        if source == module:
            names.update(re.findall(r"(\w+|\*)(?:\s+as\s+\w+)?", what))
        for part in modules.split(","):
            name, _, other = part.strip().partition(" as ")
            if name == module:
                called.add((other or name).strip())
    if "*" in names:
        names.update(re.findall(r"\w+", text))
    for name in called:
        names.update(re.findall(rf"(?<![\w.]){re.escape(name)}\s*\.\s*(\w+)", text))
    return names


def _is_module(folder: str, name: str) -> bool:
    path = os.path.join(folder, name)
    return os.path.isdir(path) or os.path.isfile(f"{path}.py")


def _modules(folder: str) -> list[str]:
    names = sorted(os.listdir(folder)) if os.path.isdir(folder) else []
    return [os.path.join(folder, name) for name in names if name.endswith(".py")]


def _standard_module(name: str) -> ModuleType:
    return import_module(FLAT_NAMES.get(name.removeprefix(_CONTEST), name))


def _text(path: str) -> str:
    return _read(path).decode("utf-8", "replace")


def _read(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()
