"""Entry point of a team's jailed child process, used by the `native` and `process` backends."""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import Any

from pacman_engine.agent_api import debug_draw, importing
from pacman_engine.teams.diagnosis import tracebacks
from pacman_engine.teams.runners.rpc_server import TeamServer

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
    return TeamServer(folder).reply
