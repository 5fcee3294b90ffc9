"""Support for unpickling classes that a student's training script defined in `__main__`.

A script that is run directly pickles its own classes under names like `__main__.QTable`. In a
match, that script is not `__main__`.
"""

from __future__ import annotations

import os
import re
import sys
from importlib import import_module
from types import ModuleType
from typing import Any

from pacman_engine.teams.loader.root_package import contents


class MainModuleProxy(ModuleType):
    """A replacement for the `__main__` module that looks up missing names in the team's files."""

    def __init__(self, top: str) -> None:
        super().__init__("__main__")
        real = vars(sys.modules["__main__"])
        vars(self).update({name: real[name] for name in real if name.startswith("__")})
        self._top = top

    def __getattr__(self, name: str) -> Any:
        if not name.startswith("_"):
            for module in list(sys.modules.values()):
                found = getattr(module, "__dict__", {})
                if f"{found.get('__file__')}".startswith(self._top + os.sep) and name in found:
                    return found[name]
            defined = re.compile(rb"^(?:class|def)\s+%s\b" % re.escape(name.encode()), re.MULTILINE)
            for path, source in contents(self._top, ".py"):
                if defined.search(source):
                    module = import_module(path.removesuffix(".py").replace(os.sep, "."))
                    return getattr(module, name)
        raise AttributeError(f"module '__main__' has no attribute {name!r}")
