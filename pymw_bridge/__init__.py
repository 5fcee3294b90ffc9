"""PyMW (Python Master-Worker): run function calls on local processes, lab machines or BOINC hosts.

Start with `master.Master`, which accepts tasks, and `interfaces.base`, which describes how tasks
reach workers. The user guide is `docs/pymw.md`.

The public names are imported lazily, because worker processes import parts of this package and must
start quickly.
"""

from __future__ import annotations

# Type checkers treat this as True. Importing `typing` would slow down every worker's start.
TYPE_CHECKING = False

if TYPE_CHECKING:
    from typing import Any

    from pymw_bridge.errors import (
        BadExecutable,
        CodecError,
        InterfaceException,
        JournalError,
        PymwError,
        TaskError,
        TaskException,
        TaskTimeout,
        WorkerDied,
        WorkunitFailed,
    )
    from pymw_bridge.journal import FileJournal, Journal
    from pymw_bridge.mapreduce import MapReduce
    from pymw_bridge.master import Master
    from pymw_bridge.options import add_options, get_interface, parse_options
    from pymw_bridge.task import Task, TaskState, Times

_EXPORTS = {
    "errors": (
        "BadExecutable",
        "CodecError",
        "InterfaceException",
        "JournalError",
        "PymwError",
        "TaskError",
        "TaskException",
        "TaskTimeout",
        "WorkerDied",
        "WorkunitFailed",
    ),
    "journal": ("FileJournal", "Journal"),
    "mapreduce": ("MapReduce",),
    "master": ("Master",),
    "options": ("add_options", "get_interface", "parse_options"),
    "task": ("Task", "TaskState", "Times"),
}
_MODULE_OF = {name: module for module, names in _EXPORTS.items() for name in names}

__all__ = [
    "BadExecutable",
    "CodecError",
    "FileJournal",
    "InterfaceException",
    "Journal",
    "JournalError",
    "MapReduce",
    "Master",
    "PymwError",
    "Task",
    "TaskError",
    "TaskException",
    "TaskState",
    "TaskTimeout",
    "Times",
    "WorkerDied",
    "WorkunitFailed",
    "add_options",
    "get_interface",
    "parse_options",
]


def __getattr__(name: str) -> Any:
    from importlib import import_module

    module = _MODULE_OF.get(name)
    if module is None:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(f"{__name__}.{module}"), name)


def __dir__() -> list[str]:
    return sorted([*globals(), *_MODULE_OF])
