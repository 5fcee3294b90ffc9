"""Errors that come from a machine's environment, such as a full disk or a database outage.

Such an error would hit every retry and every similar task. It is recognised by its class or its
code, never by its message, which a team could write.
"""

from __future__ import annotations

from enum import StrEnum
from typing import NamedTuple

from django.db import InterfaceError, OperationalError

from pymw_bridge.child.error_info import error_code
from pymw_bridge.child.workdir import DIRECTORY_REMOVED
from pymw_bridge.errors import TaskError


class Kind(StrEnum):
    """The kind of outage. The values are stored in the database and used as metric labels."""

    DATABASE = "database"
    DISK = "disk"
    RESOURCES = "resources"
    SANDBOX = "sandbox"
    BROKER = "broker"
    WORKERS = "workers"
    LAB_MACHINE = "lab-machine"
    BUG = "bug"


class Cause(NamedTuple):
    kind: Kind
    sentence: str


class SiteError(Exception):
    """Wraps an error that a site problem caused, although the error's class does not show that."""

    def __init__(self, cause: Cause) -> None:
        super().__init__(cause.sentence)
        self.cause = cause


NOT_MOUNTED = Cause(Kind.DISK, "A disk may not be mounted.")
_NO_PERMISSION = Cause(Kind.DISK, "The site does not have permission to write its files.")
_NO_DESCRIPTORS = Cause(Kind.RESOURCES, "Too many files are open.")
_BY_CODE = {
    "ENOSPC": Cause(Kind.DISK, "The disk is full."),
    "EDQUOT": Cause(Kind.DISK, "The disk quota has been exceeded."),
    "EROFS": Cause(Kind.DISK, "The disk is read-only."),
    "EACCES": _NO_PERMISSION,
    "EPERM": _NO_PERMISSION,
    "EIO": Cause(Kind.DISK, "The disk reported an I/O error."),
    "ESTALE": Cause(Kind.DISK, "The network file system is unavailable."),
    "ENODEV": NOT_MOUNTED,
    DIRECTORY_REMOVED: Cause(Kind.DISK, "A temporary folder was removed while it was in use."),
    "EMFILE": _NO_DESCRIPTORS,
    "ENFILE": _NO_DESCRIPTORS,
    "EAGAIN": Cause(Kind.RESOURCES, "No more processes can be started."),
    "ENOMEM": Cause(Kind.RESOURCES, "The machine is out of memory."),
}

DATABASE_UNREACHABLE = "The database server cannot be reached."
_DATABASE_STATES: dict[str, tuple[int | str, ...]] = {  # MySQL's numbers and SQLite's names
    DATABASE_UNREACHABLE: (1053, 1927, 2002, 2003, 2005, 2006, 2013, 2026, 2055, 4031),
    "The database server has no free connections.": (1040, 1203, 1226),
    "The database server refuses the site's user or database name.": (1044, 1045, 1049, 1698),
    "The database cannot write to its disk, which may be full.": (
        *(3, 14, 1021, 1026, 1030, 1114, 1180, 3675),
        *("SQLITE_FULL", "SQLITE_IOERR", "SQLITE_CANTOPEN"),
    ),
    "The database is read-only.": (1036, 1290, 1792, 1836, "SQLITE_READONLY"),
}


def cause_of(error: BaseException | None) -> Cause | None:
    """Return the environmental cause of `error`, such as a full disk, or None if it has none.

    Chained exceptions are examined too. `error` may come from a PyMW task.
    """
    while error is not None:
        if found := _cause(error):
            return found
        error = error.__cause__ or error.__context__
    return None


def _cause(error: BaseException) -> Cause | None:
    from pacman_engine.runtime.pinned import RuntimeMissing  # only workers load the engine
    from pacman_engine.teams.interface import BackendUnavailable

    if isinstance(error, SiteError):
        return error.cause
    if isinstance(error, TaskError):
        code = error.code or ""
        is_sandbox = code == BackendUnavailable.task_error_code
        return Cause(Kind.SANDBOX, error.message) if is_sandbox else _BY_CODE.get(code)
    if isinstance(error, (BackendUnavailable, RuntimeMissing)):
        return Cause(Kind.SANDBOX, str(error))
    if isinstance(error, MemoryError):
        return _BY_CODE["ENOMEM"]
    if isinstance(error, (OperationalError, InterfaceError)):
        return Cause(Kind.DATABASE, database_outage(error) or f"Database error: {error}")
    return _BY_CODE.get(error_code(error)) if isinstance(error, OSError) else None


def is_missing_file(error: BaseException) -> bool:
    code = error.code if isinstance(error, TaskError) else error_code(error)
    return code == "ENOENT"


def database_outage(error: BaseException | None) -> str:
    """Describe why the database is out of service, or return "" if only one statement failed."""
    while error is not None:
        code: object = "_".join(getattr(error, "sqlite_errorname", "").split("_")[:2])
        if isinstance(error, OperationalError) and error.args:
            code = error.args[0]
        for sentence, codes in _DATABASE_STATES.items():
            if code in codes:
                return sentence
        error = error.__cause__ or error.__context__
    return ""
