"""Import hook that provides the Berkeley contest's modules (`util`, `game`, `capture`, …).

The hook is installed permanently in a team's child process and temporarily elsewhere. All names for
a module resolve to the same module object, so classes imported under different names are identical.
These modules take precedence over a team's own files with the same names.
"""

from __future__ import annotations

import importlib
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from importlib.abc import Loader
else:
    Loader = object  # `importlib.abc` takes 15 ms to import, and subclassing is optional.

_MODULES = {
    "util": ["util"],
    "game": ["game"],
    "layout": ["layout"],
    "capture": ["capture"],
    "capture_agents": ["captureAgents"],
    "distance_calculator": ["distanceCalculator"],
    "baseline_team": ["baselineTeam"],
    "keyboard_agents": ["keyboardAgents"],
    "text_display": ["textDisplay"],
    "graphics_display": ["captureGraphicsDisplay", "capture_graphics_display", "graphicsDisplay"],
    "graphics_utils": ["graphicsUtils"],
    "maze_generator": ["mazeGenerator"],
}
_PACKAGE = "contest"
STUBS_PACKAGE = "pacman_engine.agent_api.stubs"
"""The package from which the files in students' folders import the API. Its name is permanent."""
_PACKAGES = (_PACKAGE, STUBS_PACKAGE)
_MODULES_PACKAGE = f"{__name__.rpartition('.')[0]}.modules"

FLAT_NAMES: dict[str, str] = {
    name: f"{_MODULES_PACKAGE}.{module}"
    for module, names in _MODULES.items()
    for name in [module, *names]
}
"""Map from the name that a student imports to the full name of the module that implements it."""


def names_of(module: str) -> list[str]:
    """Return the names under which students can import `module`, with the `contest.` names first.

    The list is empty if `module` is not an agent API module.
    """
    flat = [name for name, home in FLAT_NAMES.items() if home == module]
    return [*(f"{_PACKAGE}.{name}" for name in flat), *flat]


_SOURCES = {
    **FLAT_NAMES,
    **{f"{package}.{name}": home for package in _PACKAGES for name, home in FLAT_NAMES.items()},
}
_ALL_NAMES = [*_PACKAGES, *_SOURCES]


class AgentApiFinder(Loader):
    """Finder and loader for the agent API modules, at top level and in the `contest` package."""

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return a spec for an agent API module, or None to leave the name to the other finders."""
        if fullname in _PACKAGES:
            return ModuleSpec(fullname, self, is_package=True)
        if fullname in _SOURCES:
            return ModuleSpec(fullname, self)
        return None

    def create_module(self, spec: ModuleSpec) -> ModuleType | None:
        """Return a placeholder that `exec_module` replaces with the real agent API module.

        For a package such as `contest`, return None so that Python creates an empty package.
        """
        if spec.name in _PACKAGES:
            return None
        return _PlaceholderModule(spec.name, _SOURCES[spec.name])

    def exec_module(self, module: ModuleType) -> None:
        """Replace `module` in `sys.modules` with the real agent API module, if `module` is a
        placeholder made by `create_module`.
        """
        if isinstance(module, _PlaceholderModule):
            sys.modules[module.__name__] = importlib.import_module(module.source)


class _PlaceholderModule(ModuleType):
    """A temporary module that is replaced in `sys.modules` by the real module,
    `source`, on import.
    """

    def __init__(self, name: str, source: str) -> None:
        super().__init__(name)
        self.source = source


def install(*, first: bool = True) -> None:
    """Make the agent API modules importable in this process. Idempotent.

    Unless `first` is true, files with the same names take precedence over the API.
    """
    if not any(isinstance(finder, AgentApiFinder) for finder in sys.meta_path):
        sys.meta_path.insert(0 if first else len(sys.meta_path), AgentApiFinder())


def uninstall() -> None:
    """Remove the import hook, and remove the agent API's module names from `sys.modules`."""
    sys.meta_path[:] = [f for f in sys.meta_path if not isinstance(f, AgentApiFinder)]
    _pop_modules()


def _pop_modules() -> dict[str, ModuleType]:
    """Remove the agent API's module names from `sys.modules` and return the removed entries."""
    return {name: sys.modules.pop(name) for name in _ALL_NAMES if name in sys.modules}


@contextmanager
def installed() -> Iterator[None]:
    """Make the agent API modules importable in a `with` block, then restore any
    shadowed modules.
    """
    already_installed = any(isinstance(finder, AgentApiFinder) for finder in sys.meta_path)
    hidden = {} if already_installed else _pop_modules()
    install()
    try:
        yield
    finally:
        if not already_installed:
            uninstall()
            sys.modules.update(hidden)
