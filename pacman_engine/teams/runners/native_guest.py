"""Entry point of a team's jailed child process, used by the `native` and `process` backends."""

from __future__ import annotations

import io
import mmap
import os
import sys
from collections.abc import Callable
from importlib import import_module, machinery
from types import ModuleType
from typing import Any

from pacman_engine.agent_api import debug_draw, importing
from pacman_engine.teams.diagnosis import tracebacks
from pacman_engine.teams.diagnosis.common_packages import NEED_THREADS
from pacman_engine.teams.runners.rpc_server import TeamServer
from pacman_engine.teams.runners.text_files import AS_IN_SANDBOX

OUT_OF_MEMORY = {"fault": tracebacks.OUT_OF_MEMORY}


def prepare(folder: str, note: Callable[[str], None]) -> Callable[[list[Any]], dict[str, Any]]:
    """Import the agent API and return the function that handles the referee's requests.

    This runs before the process restricts its own file access, while the engine's files are still
    readable.
    """
    debug_draw.note = note
    importing.install()
    for module in set(importing.FLAT_NAMES.values()):
        import_module(module)
    _hide_unsupported_packages(folder)
    mmap.mmap = _Mapping  # type: ignore[misc]
    AS_IN_SANDBOX._replace(wrapper=io.TextIOWrapper).install()  # The jail's locale is UTF-8.
    server = TeamServer(folder)

    def reply(request: list[Any]) -> dict[str, Any]:
        if request[0] == "load":
            _keep_keras_on_one_thread()
        return server.reply(request)

    return reply


def _keep_keras_on_one_thread() -> None:
    """Stop Keras from running callbacks in a thread. It has no public option for this."""
    if backend := sys.modules.get("keras.src.backend"):
        vars(backend)["IS_THREAD_SAFE"] = False


class _SupportedPackages(machinery.FileFinder):
    def find_spec(
        self, fullname: str, target: ModuleType | None = None
    ) -> machinery.ModuleSpec | None:
        return None if fullname in NEED_THREADS else super().find_spec(fullname, target)


def _hide_unsupported_packages(folder: str) -> None:
    """Make unsupported packages look missing, so that Keras and teams can do without them."""
    finder_for = _SupportedPackages.path_hook(
        (machinery.ExtensionFileLoader, machinery.EXTENSION_SUFFIXES),
        (machinery.SourceFileLoader, machinery.SOURCE_SUFFIXES),
        (machinery.SourcelessFileLoader, machinery.BYTECODE_SUFFIXES),
    )

    def hook(path: str) -> Any:
        if f"{os.path.abspath(path)}/".startswith(f"{folder}/"):
            raise ImportError("the team's own folder")
        return finder_for(path)

    sys.path_hooks.insert(0, hook)


class _Mapping(mmap.mmap):
    """An `mmap` that makes anonymous memory private, because the jail forbids shared memory."""

    def __new__(cls, fileno: int, length: int, *args: Any, **options: Any) -> Any:
        if fileno == -1:
            args, options = (mmap.MAP_PRIVATE,), {}
        return super().__new__(cls, fileno, length, *args, **options)
