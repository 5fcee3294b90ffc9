"""Import aliases for `tournament.LABEL.models`, the paths that operators' scripts use.

Each alias is the same module object as its target, so Django registers every model only once.
"""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType

_ROOT = "tournament."


def _package_of(alias: str) -> str:
    """Return the package of the installed app that the alias `tournament.LABEL` names, or "".

    This does not import Django: until Django is loaded, no model could be imported anyway.
    """
    registry = getattr(sys.modules.get("django.apps"), "apps", None)
    if registry is None or not alias.startswith(_ROOT):
        return ""
    app = registry.app_configs.get(alias.removeprefix(_ROOT))
    return str(app.name) if app and app.name.startswith(_ROOT) and app.name != alias else ""


class ModelAliasImporter:
    """Import hook that lets scripts import an app's models from a short path.

    For example, `tournament.accounts.models` resolves to `tournament.domain.accounts.models`.
    """

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        alias = name.removesuffix(".models")
        if not _package_of(alias):
            return None
        return ModuleSpec(name, self, is_package=name == alias)  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create an empty module."""

    def exec_module(self, module: ModuleType) -> None:
        name = module.__name__
        if name.endswith(".models"):
            package = _package_of(name.removesuffix(".models"))
            sys.modules[name] = import_module(f"{package}.models")


def install() -> None:
    """Install the import hook that provides the `tournament.APP.models` aliases.

    The hook goes ahead of Python's own finders. An upgraded checkout may still contain stale
    `tournament/APP/` folders, which Python would otherwise import instead of the aliases.
    """
    sys.meta_path.insert(0, ModelAliasImporter())
