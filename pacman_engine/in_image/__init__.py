"""Jobs on volunteers' computers: what any program for them keeps to.

`program` is one that runs in a runtime image, with the teams in guests of the same host.
"""

from __future__ import annotations

from typing import Any

from pacman_engine.teams.interface import BackendUnavailable, HostFault

IMPORTED_LATE = ("pacman_engine.runtime", "pacman_engine.teams.runners.wasm")
"""Modules that are imported only when a job is played, and which an image must have before."""


def refusal(args: list[Any], kwargs: dict[str, Any]) -> str:
    """A job is played in the sandbox or not at all: the code of its teams is anybody's."""
    if len(args) != 1 or kwargs or not isinstance(args[0], dict):
        return "A job takes exactly one argument, its spec."
    backend = args[0].get("backend")
    return (
        ""
        if backend == "wasm"
        else (
            "This host runs teams only with the wasm backend, but the job asks for "
            f"{backend!r:.40}."
        )
    )


def is_of_machine(error: Exception) -> bool:
    """Whether it is this machine that cannot play."""
    return isinstance(error, HostFault | BackendUnavailable)
