"""The legacy PyMW API's interfaces (backends that run tasks), under their original module names.

Most are thin wrappers around `pymw_bridge.interfaces`. Start with `get_interface`.
"""

from __future__ import annotations

from typing import Any

from pymw_bridge.compat.interfaces import boinc, generic, grid_simulator, inline, multicore
from pymw_bridge.options import get_interface as get_current_interface
from pymw_bridge.options import interface_options, parse_options

__all__ = [
    "boinc",
    "generic",
    "get_interface",
    "grid_simulator",
    "inline",
    "multicore",
    "parse_options",
]

_LEGACY_CLASSES = {
    "boinc": boinc.BOINCInterface,
    "grid_simulator": grid_simulator.GridSimulatorInterface,
}


def get_interface(name: Any, **options: Any) -> Any:
    """Create an interface (a backend that runs tasks), like `pymw_bridge.get_interface`.

    `name` is either the interface's name or the command-line options from `parse_options`. If
    command-line options select `boinc` or `grid_simulator`, the interface also has its legacy PyMW
    methods.
    """
    kind = None if isinstance(name, str) else _LEGACY_CLASSES.get(name.interface)
    if kind is None:
        return get_current_interface(name, **options)
    return kind(**{**interface_options(name), **options})
