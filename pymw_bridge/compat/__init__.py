"""The legacy PyMW API (2008), so that old programs run after changing only their import.

    import pymw_bridge.compat as pymw

Start with `master.PyMW_Master`. Several bugs of the original are fixed: results can be retrieved
repeatedly and arrive in order of completion, errors identify their task, lists are accepted as well
as tuples, and only None means "no input". See `docs/pymw.md`.
"""

from __future__ import annotations

from pymw_bridge.compat import interfaces
from pymw_bridge.compat.interfaces import get_interface, parse_options
from pymw_bridge.compat.interfaces.boinc import BOINCInterface
from pymw_bridge.compat.interfaces.generic import GenericInterface
from pymw_bridge.compat.interfaces.multicore import MulticoreInterface
from pymw_bridge.compat.master import PyMW_MapReduce, PyMW_Master, PyMW_Task
from pymw_bridge.errors import InterfaceException, TaskException

__all__ = [
    "BOINCInterface",
    "GenericInterface",
    "InterfaceException",
    "MulticoreInterface",
    "PyMW_MapReduce",
    "PyMW_Master",
    "PyMW_Task",
    "TaskException",
    "get_interface",
    "interfaces",
    "parse_options",
]
