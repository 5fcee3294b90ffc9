"""Messages between a master and its local worker processes, one datagram per message.

Both processes belong to the same user on the same machine, so messages are pickled. A payload that
is too large for a datagram is written to a file. The message then contains the path, and the
receiver deletes the file.
"""

from __future__ import annotations

import os
from _pickle import dumps, loads  # Importing `pickle` would double a worker's start-up time.

from pymw_bridge.child.workdir import ensure_directory

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, TypeAlias

    # ("ref", "module:name") | ("source", path of a bundle) | ("pickle", "") | ("script", path)
    Code: TypeAlias = tuple[str, str]
    # (task number, code, pickled (args, kwargs), data files as (path, name), directory to copy the
    # data files to)
    TaskMessage: TypeAlias = tuple[int, Code, "bytes | str", tuple[tuple[str, str], ...], str]
    # (task number, ("ok", body) | ("error", type, message, traceback, code), stdout, stderr,
    # seconds)
    Reply: TypeAlias = tuple[int, tuple[Any, ...], str, str, float]

__all__ = [
    "MAX_DATAGRAM",
    "PROGRESS",
    "READY",
    "SPILL_ABOVE",
    "dump_result",
    "dumps",
    "loads",
    "pack",
    "read_body",
    "spill",
    "unpack",
]

SPILL_ABOVE = 32 << 10  # A payload of more bytes than this is sent in a file.
MAX_DATAGRAM = 160 << 10  # Fits into a socket's send buffer on every Linux system.
_SPILL_MESSAGE_ABOVE = 128 << 10

READY = 0  # Used in place of the task number in a worker's first message.
PROGRESS = "progress"
_SPILLED = -1  # Used in place of the task number when the message is in a file.


def dump_result(value: Any) -> bytes:
    """Pickle a task's result, which may contain locks."""
    try:
        return dumps(value)
    except TypeError:
        from pymw_bridge.child.lock_pickling import (
            dumps_with_locks,  # slow to import and rarely needed
        )

        return dumps_with_locks(value, (value,))


def spill(body: bytes, path: str) -> bytes | str:
    """Return `body` if it fits into a datagram. Otherwise write it to `path` and return `path`."""
    if len(body) <= SPILL_ABOVE:
        return body
    _write(body, path)
    return path


def _write(data: bytes, path: str) -> None:
    ensure_directory(os.path.dirname(path))
    with open(path, "xb") as file:
        file.write(data)


def read_body(body: bytes | str) -> bytes:
    """Return a payload's bytes. If `body` is a path, read the file and then delete it."""
    if isinstance(body, bytes):
        return body
    with open(body, "rb") as file:
        data = file.read()
    os.unlink(body)
    return data


def pack(message: tuple[Any, ...], path: str) -> bytes:
    """Pickle a message as one datagram, which refers to the file `path` if it is too large."""
    data = dumps(message)
    if len(data) <= _SPILL_MESSAGE_ABOVE:
        return data
    _write(data, path)
    return dumps((_SPILLED, path))


def unpack(data: bytes | memoryview) -> Any:
    """Return the message in a datagram from `pack`, and delete its file if it has one."""
    message = loads(data)
    if isinstance(message, tuple) and message[0] == _SPILLED:
        return loads(read_body(message[1]))
    return message
