"""Discovery of the files that a submission's main file imports, directly or indirectly.

Imports are found with regular expressions instead of Python's parser, because this code runs in the
web server and must also handle files that do not compile. `loader.required_imports` does the exact
analysis inside the sandbox.
"""

from __future__ import annotations

import posixpath
import re
import sys
from collections import deque
from collections.abc import Collection, Iterator, Mapping

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_IMPORT = re.compile(
    r"(?:^|[;:])[ \t]*+(?:from[ \t]*+([\w.]++)[ \t]*+import\b[ \t]*+(\([^()]*+\)|[^\n;]*+)"
    r"|import[ \t]++([^\n;]*+))",
    re.MULTILINE,
)
_LOADS_BY_NAME = re.compile(r"\b(?:importlib|__import__|runpy|exec)\b")
_QUOTED_MODULE = re.compile(r"""(?<=["'])[\w./]{1,200}+(?=["'])""")
_MAX_MODULES = 1000  # per file
_MAX_SAME_NAME = 20
# Berkeley contest files that the engine does not provide. A student may use these names too.
_OTHER_CONTEST_FILES = frozenset(
    {"pacman", "ghostAgents", "pacmanAgents", "generateTournamentLayouts"}
    | {"ghost_agents", "pacman_agents", "generate_tournament_layouts"}
)
_CONTEST_CORE = ("game.py", "capture.py")
_CONTEST_CLASS = re.compile(rb"^class (?:ClassicGameRules|RandomGhost|LeftTurnAgent)\b", re.M)
OTHER_FRAMEWORKS = frozenset({"pacai", "pelita"})
"""Packages of other Pacman frameworks, whose agents cannot run here."""


def imported_files(files: Mapping[str, bytes], main: str) -> list[str]:
    """Return `main` and all files that it imports, directly or indirectly.

    Imports in copies of Pacman framework files (see `is_framework_file`) are not followed.
    """
    modules = _Modules(files, main)
    found, waiting = {main: None}, deque([main])
    while waiting:
        importer = waiting.popleft()
        for module in requested_modules(source_text(files[importer])):
            for path in modules.find(module, importer):
                if path not in found:
                    found[path] = None
                    if not is_framework_file(path, files):
                        waiting.append(path)
    return list(found)


def is_framework_file(path: str, files: Mapping[str, bytes]) -> bool:
    """Return True if the file is a copy from the Berkeley contest or another Pacman framework."""
    *folders, name = path.removesuffix(".py").split("/")
    if name in FLAT_NAMES or not OTHER_FRAMEWORKS.isdisjoint(folders):
        return True
    return name in _OTHER_CONTEST_FILES and (
        all("/".join([*folders, core]) in files for core in _CONTEST_CORE)
        or _CONTEST_CLASS.search(files[path]) is not None
    )


def imported_modules(text: str) -> Iterator[str]:
    """Yield the dotted names in import statements; `from a import b` gives `a.b`."""
    for source, names, modules in _IMPORT.findall(without_literals(text).replace("\\\n", " ")):
        for part in (names or modules).strip("()").split(","):
            if words := part.split():
                yield f"{source}.{words[0]}".strip(".*")


def requested_modules(text: str) -> Iterator[str]:
    """Yield each imported module and its parent packages, as paths without `.py`."""
    names = list(imported_modules(text))
    if _LOADS_BY_NAME.search(text):
        names += [name.removesuffix(".py") for name in _QUOTED_MODULE.findall(text)]
    for name in list(dict.fromkeys(names))[:_MAX_MODULES]:
        parts = re.findall(r"[^./]+", name[:200])
        yield from ("/".join(parts[:end]) for end in range(1, len(parts) + 1))


class _Modules:
    def __init__(self, paths: Collection[str], main: str) -> None:
        self._home = posixpath.dirname(main)
        self._files = {
            path.removesuffix(".py").removesuffix("/__init__"): path
            for path in sorted(paths)
            if path.endswith(".py")
        }
        self._by_name: dict[str, list[str]] = {}
        for module in self._files:
            self._by_name.setdefault(posixpath.basename(module), []).append(module)

    def find(self, module: str, importer: str) -> list[str]:
        """Return the files that `module` may refer to when the file `importer` imports it.

        Return the first match in the importer's folder, the main file's folder or the top level. If
        these have no match, return the matches in other folders, because the code may change
        `sys.path`. Other folders are not searched for standard library names.
        """
        for folder in (posixpath.dirname(importer), self._home, ""):
            if path := self._files.get(posixpath.join(folder, module)):
                return [path]
        if module.partition("/")[0] in sys.stdlib_module_names:
            return []
        return [
            self._files[other]
            for other in self._by_name.get(posixpath.basename(module), [])[:_MAX_SAME_NAME]
            if other.endswith(f"/{module}") or module.endswith(f"/{other}")
        ]
