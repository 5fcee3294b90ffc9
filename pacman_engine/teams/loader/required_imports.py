"""Static analysis of which imports a team really uses. In doubt, an import is required."""

from __future__ import annotations

import ast
import builtins
import os
import sys
from collections.abc import Iterator
from functools import cached_property
from importlib import import_module

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.loader.reachability import strip
from pacman_engine.teams.loader.source_scan import STAR, Import, Source
from pacman_engine.teams.loader.team_folders import walk


class RequiredImports:
    """A team's imports and their uses. `main` is its main file, relative to its folder `top`."""

    def __init__(self, top: str, main: str) -> None:
        self._top = top
        self._main = main

    @cached_property
    def imports(self) -> list[Import]:
        """All imports in reachable code, starting with the main file's imports."""
        return [each for source in self._sources.values() for each in source.imports]

    def use_of(self, each: Import) -> tuple[str, int] | None:
        """Return the `(file, line)` where an imported name is used, or None if it is unused."""
        home = self._sources[each.file]
        line = self._use_of_star_import(home) if each.name == STAR else home.use_of(each)
        if line:
            return home.file, line
        for file, taken in self._cross_file_uses.items():
            if file != each.file and each.bound in taken:
                return file, taken[each.bound]
        return None

    def _use_of_star_import(self, source: Source) -> int:
        """Return the number of the first line that reads a name of unknown origin, or 0.

        Such a name may come from an `import *` of a missing module. A name's origin is known if the
        name is built in, defined in the file, or exported by an available module that the file
        imports with `*`.
        """
        known = source.sets | set(dir(builtins)) | {"__file__", "__path__"}
        for each in source.imports:
            if each.name == STAR:
                known |= self._exported_names(each)
        return min((line for name, line in source.reads.items() if name not in known), default=0)

    def _exported_names(self, each: Import) -> set[str]:
        own = [self._sources[file].sets for file in self._files_of(each)]
        name = each.module.removeprefix("contest.")
        if name in FLAT_NAMES or name in sys.modules:
            return set(dir(import_module(FLAT_NAMES.get(name, name))))
        return set().union(*own)

    @cached_property
    def _cross_file_uses(self) -> dict[str, dict[str, int]]:
        """For each file, the names that it uses from the team's other files, with their lines."""
        return {file: self._cross_file_uses_in(source) for file, source in self._sources.items()}

    def _cross_file_uses_in(self, source: Source) -> dict[str, int]:
        own = [each for each in source.imports if self._files_of(each)]
        taken = {each.name: each.line for each in own}
        if STAR in taken:
            taken |= {n: line for n, line in source.reads.items() if n not in source.sets}
        modules = {each.bound for each in own}
        for node in ast.walk(source.tree):
            match node:
                case ast.Attribute(value=ast.Name(id=module), attr=name) if module in modules:
                    taken.setdefault(name, node.lineno)
        return taken

    @cached_property
    def _sources(self) -> dict[str, Source]:
        """The main file and every team file that it imports, even indirectly, by path."""
        trees: dict[str, ast.Module] = {}
        waiting = [self._main]
        while waiting:
            file = waiting.pop(0)
            if file not in trees:
                trees[file] = self._parsed(file)
                for each in Source(file, trees[file]).imports:
                    waiting += self._files_of(each)
        strip(list(trees.values()))
        return {file: Source(file, tree) for file, tree in trees.items()}

    def _parsed(self, file: str) -> ast.Module:
        with open(os.path.join(self._top, file), "rb") as opened:
            source = opened.read()
        try:
            return ast.parse(source)
        except SyntaxError, ValueError:  # The error is reported when the file is imported.
            return ast.Module([], [])

    @cached_property
    def _modules(self) -> dict[str, str]:
        """A map from module path (`dir/name`) to relative file path, for all the team's modules."""
        found = {}
        for folder, names in walk(self._top):
            for name in sorted(names):
                if name.endswith(".py"):
                    file = os.path.relpath(os.path.join(folder, name), self._top)
                    path = file.replace(os.sep, "/").removesuffix(".py")
                    found[path.removesuffix("/__init__")] = file
        return found

    def _files_of(self, each: Import) -> list[str]:
        """Return the team's own files that an import statement executes."""
        name = each.module.removeprefix("contest.")
        if name in FLAT_NAMES or name.partition(".")[0] in sys.stdlib_module_names:
            return []
        parts = f"{each.module.lstrip('.')}.{each.name}".strip(".").split(".")
        paths = ["/".join(parts[:length]) for length in range(1, len(parts) + 1)]
        return [file for path in paths for file in self._files_at(path, each.file)]

    def _files_at(self, path: str, importer: str) -> Iterator[str]:
        """Yield the team's files to which an import of the module `path` (`dir/name`) may refer.

        Look in the folder of the importing file `importer`, then in the main file's folder, then in
        the team's root, and yield only the first match. If there is none, yield every file whose
        module path differs from `path` only by extra or missing leading folders.
        """
        for folder in (os.path.dirname(importer), os.path.dirname(self._main), ""):
            file = self._modules.get(f"{folder}/{path}".lstrip("/"))
            if file is not None:
                yield file
                return
        for module, file in self._modules.items():
            if module.endswith(f"/{path}") or path.endswith(f"/{module}"):
                yield file
