"""Test imports of a course's library where teams run, to find errors before the teams do."""

from __future__ import annotations

import keyword
import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, NamedTuple

from pacman_engine.layout import DEFAULT_LAYOUT, load_layout
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import DEFAULT, opener
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.interface import (
    BackendUnavailable,
    HostFault,
    MissingModule,
    TeamFault,
    TeamSetup,
)
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_uses import module_sources, with_indirect
from pymw_bridge.interpreter.guest_thread import in_guest_thread

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

MIN_IMPORT_SECONDS = 5.0
_MAX_RESTARTS, _TIMEOUT_COST = 20, 10  # These end a trial after twenty errors or two timeouts.
_NEEDS_A_MODULE = "A library needs a module that can be imported, even an empty one beside data."
_MAIN = "library-trial.py"  # No module can have this name.
_MARK = "library-trial imports"
_COMPILE_SECONDS = 30.0
_COMPILER = b"with open('source', 'rb') as file:\n    compile(file.read(), 'source', 'exec')\n"
_PROBE = """\
import importlib, io, sys
marks, sys.stdout = sys.stdout, io.StringIO()
for name in {names!r}:
    try:
        first, *rest = name.split(".")
        found = importlib.import_module(first)
        for part in rest:
            if not isinstance(found, type(sys)):
                break
            if not hasattr(found, part):
                importlib.import_module(found.__name__ + "." + part)
            found = getattr(found, part)
        works = True
    except BaseException as error:
        works = isinstance(error, ModuleNotFoundError) and error.name in {elsewhere!r}
    print(int(works), end="", file=marks, flush=True)
"""
_MAX_PROBED, _MAX_PROBES = 2000, 3


def try_imports(
    library: Library,
    image: Image | None,
    *,
    startup: float = 0.0,
    elsewhere: Collection[str] = (),
    previous: Library | None = None,
    uses: Mapping[str, str] | None = None,
    backend: str = DEFAULT,
) -> list[str]:
    """Import each top-level module once, and return notes for staff.

    A module that fails may be a script or a test that no team imports. This raises `ArchiveError`
    only if nothing can be imported, if the module worked in the `previous` library, or if a team
    needs it. `uses` is the result of `uses_of`. `startup` is the game's start-up time limit.
    `elsewhere` names packages that teams will have, although `image` may lack them.
    """
    trial = _Trial(library, image, max(MIN_IMPORT_SECONDS, startup), elsewhere, backend)
    names = [name for name in library.modules if not keyword.iskeyword(name)]
    failures = trial.run(names)
    others = [name for name in names if name not in failures]
    # A folder without `__init__.py` can always be imported, so its modules decide.
    if failures and not any(_is_module(library, name) for name in others):
        inner = [module for name in others for module in _modules_in(library, name)]
        if len(trial.run(inner)) == len(inner):
            first = next(iter(failures.values()))
            raise ArchiveError("import", f"{first} {_NEEDS_A_MODULE}")
    _refuse_harm(trial, failures, previous, with_indirect(dict(uses or {}), library))
    unused = "No active submission imports it."
    return [*(f"{failure} {unused}" for failure in failures.values()), *trial.notes]


def _refuse_harm(
    trial: _Trial, failures: dict[str, str], previous: Library | None, uses: dict[str, str]
) -> None:
    """Raise `ArchiveError` if a team's module fails, or if something that worked no longer does."""
    sources = module_sources(trial.library)
    old = module_sources(previous) if previous else {}
    edited = [name for name in sources if old.get(name, sources[name]) != sources[name]]
    names = [one for one in sorted({*uses, *edited}) if one.partition(".")[0] not in failures]
    broken = [*failures, *(name for name, works in trial.probe(names).items() if not works)]
    before = replace(trial, library=previous).probe(broken) if previous else {}
    for name in sorted(broken, key=lambda one: one not in uses):
        exists = name in sources or name in failures
        if before.get(name) or (exists and name in uses):
            error = failures.get(name) or (exists and trial.run([name]).get(name))
            what = error or f"`{name}` is missing from the new library, or cannot be imported."
            who = f"{uses[name]} needs it." if name in uses else "It worked in the last library."
            raise ArchiveError("import", f"{what} {who} Fix the library, and try again.")


@dataclass
class _Trial:
    library: Library
    image: Image | None
    seconds: float
    elsewhere: Collection[str]
    backend: str
    notes: list[str] = field(default_factory=list)
    _restarts: int = 0

    def run(self, waiting: list[str]) -> dict[str, str]:
        """Import the modules and return errors by module. After an error, use a new sandbox."""
        failures: dict[str, str] = {}
        while waiting and self._restarts < _MAX_RESTARTS:
            at, fault = self._first_fault(waiting)
            if fault is None:
                return failures
            is_slow = fault.seconds >= self.seconds
            self._restarts += _TIMEOUT_COST if is_slow else 1
            if (package := fault.module.partition(".")[0]) in self.elsewhere:
                self.notes.append(f"{waiting[at]} could not be tried, because it needs {package}.")
            else:
                failures[waiting[at]] = _explained(self.library, waiting[at], fault, self.seconds)
            waiting = waiting[at + 1 :]
        if waiting:
            self.notes.append(f"The modules from {waiting[0]} on were not tried.")
        return failures

    def probe(self, names: list[str]) -> dict[str, bool]:
        """Return whether each dotted name can be imported. Those without an answer are left out."""
        answers: dict[str, bool] = {}
        waiting = names[:_MAX_PROBED]
        for _ in range(_MAX_PROBES):
            if waiting:
                source = _PROBE.format(names=waiting, elsewhere=list(self.elsewhere))
                marks = re.sub("[^01]", "", self._load(source).printed)
                answers |= zip(waiting, (mark == "1" for mark in marks), strict=False)
                waiting = waiting[len(marks) + 1 :]  # The next one has stopped the process.
        return answers

    def _load(self, source: str) -> _Loaded:
        archive = TeamArchive({_MAIN: source.encode()}, _MAIN)
        return _load(archive, self.image, self.seconds, self.library, self.backend)

    def _first_fault(self, modules: list[str]) -> tuple[int, TeamFault | None]:
        lines = (
            f"print({_MARK!r}, {at}, flush=True)\nimport {one}\n" for at, one in enumerate(modules)
        )
        loaded = self._load("".join(lines))
        unused = {one["module"].partition(".")[0] for one in loaded.tolerated}
        if lacking := sorted(unused - {*self.elsewhere}):
            self.notes.append(
                f"The library imports {', '.join(lacking)}, which the sandbox does not have. A "
                "team forfeits if it uses code that needs them."
            )
        if loaded.seconds > self.seconds / 3:
            self.notes.append(
                f"The library takes {loaded.seconds:.1f} reference seconds to import, which count "
                "towards a team's start-up limit."
            )
        marks = map(int, re.findall(rf"{_MARK} (\d{{1,4}})$", loaded.printed, re.MULTILINE))
        return min(max(marks, default=0), len(modules) - 1), loaded.fault


def _is_module(library: Library, name: str) -> bool:
    return f"{name}.py" in library.files or f"{name}/__init__.py" in library.files


def _modules_in(library: Library, folder: str) -> list[str]:
    """Return the dotted names of the outermost modules and packages in a non-package folder."""
    found = set()
    for path in library.files:
        parts = path.removesuffix(".py").split("/")
        if parts[0] == folder and path.endswith(".py"):
            outer = (parts[:end] for end in range(2, len(parts) + 1))
            names = next(one for one in outer if _is_module(library, "/".join(one)))
            if all(one.isidentifier() and not keyword.iskeyword(one) for one in names):
                found.add(".".join(names))
    return sorted(found)


def compiles_in_sandbox(source: bytes) -> bool | None:
    """Return whether `source` compiles in the sandbox, or None if no sandbox is available.

    The sandbox has limited memory, and its Python may be newer than this one.
    """
    from pacman_engine.runtime import ImageError, current_image

    archive = TeamArchive({_MAIN: _COMPILER, "source": source}, _MAIN)
    try:
        return _load(archive, current_image(build=False), _COMPILE_SECONDS).fault is None
    except HostFault, BackendUnavailable, ImageError:
        return None


class _Loaded(NamedTuple):
    """The result of loading code. `tolerated` lists its imports of unused, missing modules."""

    fault: TeamFault | None = None
    printed: str = ""
    tolerated: tuple[MissingModule, ...] = ()
    seconds: float = 0.0


def _load(
    archive: TeamArchive,
    image: Image | None,
    seconds: float,
    library: Library | None = None,
    backend: str = DEFAULT,
) -> _Loaded:
    setup = TeamSetup(True, load_layout(DEFAULT_LAYOUT), MODERN, 1, "library", library=library)
    open_team = opener(backend, archive, image)

    def load() -> _Loaded:
        team = open_team(setup)
        try:
            taken = team.load(seconds)
        except TeamFault as fault:
            return _Loaded(fault, team.output().stdout)
        else:
            return _Loaded(None, team.output().stdout, team.tolerated, taken)
        finally:
            team.close()

    return in_guest_thread(load)


def _explained(library: Library, module: str, fault: TeamFault, seconds: float) -> str:
    if fault.seconds >= seconds:
        return (
            f"The library took over {seconds:g} reference seconds to import, and stopped in "
            f'{module}. If that is a script, put its code under `if __name__ == "__main__":`.'
        )
    frames = [one for one in fault.traceback if one["file"] in library.files]
    where = f" ({frames[-1]['file']}, line {frames[-1]['line']})" if frames else ""
    reason = " ".join(readable_message(fault.message).split())[:300].rstrip(".")
    is_missing = fault.error == "ModuleNotFoundError"
    advice = " Add that package too, if it is pure Python." if is_missing else ""
    return f"`import {module}` fails in the sandbox{where}: {reason}.{advice}"
