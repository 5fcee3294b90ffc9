"""Import aliases for `tournament.APP.models`, the paths that operators' scripts use.

Each alias is the same module object as its target, so Django registers every model only once.
"""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType

APP_PACKAGES = {
    "tournament.accounts": "tournament.domain.accounts",
    "tournament.agents": "tournament.domain.agents",
    "tournament.contests": "tournament.classroom.disputes",
    "tournament.courses": "tournament.domain.courses",
    "tournament.grades": "tournament.classroom.grades",
    "tournament.layouts": "tournament.domain.layouts",
    "tournament.notices": "tournament.results.notices",
    "tournament.practice": "tournament.classroom.practice",
    "tournament.ratings": "tournament.results.ratings",
    "tournament.replays": "tournament.results.replays",
    "tournament.series": "tournament.classroom.series",
    "tournament.standings": "tournament.results.standings",
    "tournament.tournaments": "tournament.domain.tournaments",
}
"""Maps each app's public import path to its package. `tournament.volunteers` needs no alias."""


class ModelAliasImporter:
    """Import hook that lets scripts import an app's models from a short path.

    For example, `tournament.accounts.models` resolves to `tournament.domain.accounts.models`.
    """

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if name.removesuffix(".models") not in APP_PACKAGES:
            return None
        return ModuleSpec(name, self, is_package=name in APP_PACKAGES)  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create an empty module."""

    def exec_module(self, module: ModuleType) -> None:
        name = module.__name__
        if name not in APP_PACKAGES:
            package = APP_PACKAGES[name.removesuffix(".models")]
            sys.modules[name] = import_module(f"{package}.models")


def install() -> None:
    """Install the import hook that provides the `tournament.APP.models` aliases.

    The hook goes ahead of Python's own finders. An upgraded checkout may still contain stale
    `tournament/APP/` folders, which Python would otherwise import instead of the aliases.
    """
    sys.meta_path.insert(0, ModelAliasImporter())
