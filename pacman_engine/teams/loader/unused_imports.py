"""Replacement of a missing module by a stub if the team never uses the module."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import TYPE_CHECKING

from pacman_engine.agent_api.importing import names_of
from pacman_engine.teams.interface import MissingModule
from pacman_engine.teams.loader.required_imports import RequiredImports
from pacman_engine.teams.loader.source_scan import Import
from pacman_engine.teams.loader.stub_module import StubModule

if TYPE_CHECKING:
    from importlib.abc import Loader
else:
    Loader = object  # Avoids the slow import of `importlib.abc`.

_MAX_REPORTED = 20
_NO_NAME = re.compile(r"^cannot import name '(\w+)'")


class UnusedImportFinder(Loader):
    """A finder and loader that supplies a `StubModule` for a missing, unused module."""

    def __init__(self, top: str, main: str) -> None:
        self._top = top
        self._needs = RequiredImports(top, main)
        self.tolerated: list[MissingModule] = []

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return a stub's spec if the team never uses the module or its parent is a stub.

        This finder runs only after all other finders have failed.
        """
        within = isinstance(sys.modules.get(fullname.rpartition(".")[0]), StubModule)
        if within or self._is_unused([fullname]):
            return ModuleSpec(fullname, self, is_package=True)
        return None

    def stub_missing_name(self, module: str, name: str) -> bool:
        """Stub out a name that `module` lacks if it is unused, and return True on success.

        The stub is stored in `sys.modules` as `module.name`, where `from module import name` looks
        as a fallback.
        """
        whole = f"{module}.{name}"
        written = [f"{each}.{name}" for each in names_of(module) or [module]]
        return self._replace(whole, written)

    def stub_broken_module(self, error: ImportError) -> bool:
        """Stub out an unused installed module whose own import failed, and return True on success.

        For example, `turtle` fails to import on a machine without `tkinter`.
        """
        own, step = os.path.join(os.path.realpath(self._top), ""), error.__traceback__
        while step is not None:
            code, name = step.tb_frame.f_code, step.tb_frame.f_globals.get("__name__", "")
            is_own = os.path.realpath(code.co_filename).startswith(own)
            if code.co_name == "<module>" and not is_own:
                return self._replace(name, [name])
            step = step.tb_next
        return False

    def _replace(self, name: str, written: list[str]) -> bool:
        if name in sys.modules or not self._is_unused(written):
            return False
        sys.modules[name] = self._make_stub(name)
        return True

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        return self._make_stub(spec.name)

    def _make_stub(self, name: str) -> StubModule:
        module = StubModule(name)
        # Mark the stub as a team file, so that other teams in this process do not see it.
        module.__file__ = os.path.join(self._top, name)
        return module

    def exec_module(self, module: ModuleType) -> None:
        """Do nothing, because a stub has no code to run."""

    def _is_unused(self, names: list[str]) -> bool:
        """Return True if the team imports at least one of `names` and uses none of them.

        The unused imports are then appended to `self.tolerated`. Return False if one of the imports
        is guarded by `try`, because the team then handles the failure itself.
        """
        try:
            found = [
                (n, each) for n in names for each in self._needs.imports if each.imports_module(n)
            ]
            if not found or any(each.guarded or self._needs.use_of(each) for _, each in found):
                return False
        except SyntaxError, ValueError, RecursionError:  # The code cannot be analysed or run.
            return False
        self.tolerated += [_missing(name, each) for name, each in found]
        return True

    def missing(self, module: str) -> list[MissingModule]:
        """Return all unavailable modules that the team needs, starting with `module`."""
        found: dict[str, MissingModule] = {}
        for each in sorted(self._needs.imports, key=lambda each: not each.imports_module(module)):
            name = missing_part(each.module)
            use = self._needs.use_of(each)
            if name and (
                each.imports_module(module) or (use and each.unconditional and not each.guarded)
            ):
                found.setdefault(name, _missing(name, each, use))
        return list(found.values())


def _missing(module: str, each: Import, use: tuple[str, int] | None = None) -> MissingModule:
    used_in, line = use or ("", 0)
    return MissingModule(
        module=module, file=each.file, line=each.line, used_in=used_in, used_line=line
    )


def missing_part(module: str) -> str:
    """Return the shortest prefix of a module name that is missing, or "". Nothing is imported."""
    path: Sequence[str] | None = None
    name = ""
    for part in module.split("."):
        if name and path is None:  # The parent is not a package.
            return f"{name}.{part}"
        name = f"{name}.{part}".lstrip(".")
        known = sys.modules.get(name)
        spec = _spec(name, path) if known is None else None
        if known is None and spec is None:
            return name
        path = spec.submodule_search_locations if spec else getattr(known, "__path__", None)
    return ""


def _spec(name: str, path: Sequence[str] | None) -> ModuleSpec | None:
    others = (finder for finder in sys.meta_path if not isinstance(finder, UnusedImportFinder))
    return next((spec for finder in others if (spec := finder.find_spec(name, path))), None)


def _finder() -> UnusedImportFinder | None:
    return next(
        (finder for finder in sys.meta_path if isinstance(finder, UnusedImportFinder)), None
    )


def tolerated_imports() -> list[MissingModule]:
    """Return the missing modules that have been replaced with stubs so far."""
    finder = _finder()
    return finder.tolerated[:_MAX_REPORTED] if finder else []


def stub_failed_import(error: ImportError) -> bool:
    """Try to stub out the cause of an `ImportError`. Return True if loading should be retried."""
    finder, found = _finder(), _NO_NAME.search(str(error))
    if finder is None or not error.name:
        return False
    if found is not None:
        return finder.stub_missing_name(error.name, found[1])
    # The modules in a runtime image have all their dependencies.
    return sys.platform != "wasi" and finder.stub_broken_module(error)


def missing(error: BaseException) -> list[MissingModule]:
    """Return the modules that the team needs but lacks, or [] for any other kind of error."""
    finder = _finder()
    try:
        if finder is None or not isinstance(error, ModuleNotFoundError) or not error.name:
            return []
        return finder.missing(error.name)[:_MAX_REPORTED]
    except Exception:  # The team's code may have changed anything by this point.
        return []
