"""Code that runs jobs inside the WebAssembly image, on volunteers' computers and in browsers.

Start with `job_main`, the image's entry point. This module holds the checks shared by all programs
that play jobs for volunteers.
"""

from __future__ import annotations

from typing import Any

from pacman_engine.teams.interface import BackendUnavailable, HostFault


def rejection_reason(args: list[Any], kwargs: dict[str, Any]) -> str:
    """Return the reason to reject a job with these arguments, or an empty string to accept it.

    Only jobs for the sandbox backend are accepted, because the teams' code is untrusted.
    """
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


def is_host_error(error: Exception) -> bool:
    """Return True if the error was caused by this machine rather than by the job."""
    return isinstance(error, HostFault | BackendUnavailable)
