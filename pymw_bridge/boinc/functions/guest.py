"""The program of the image: takes files and a function as source, calls it, tells what came of it.

Requests and replies are JSON. `["file", name, piece]` adds base64 to a data file;
`["run", {source, function, args, kwargs}]` answers `{"ok": value}`, or `{"error": {...}}` as in a
`ResultDocument`. One guest runs one function.
"""

from __future__ import annotations

import base64
import json
import os
import sys
from collections.abc import Callable
from types import ModuleType
from typing import Any, Protocol

from pymw_bridge.child.error_info import describe
from pymw_bridge.child.progress import call_with_progress
from pymw_bridge.plain_json import check_plain

HOME = "/home"
SOURCE = "/source/task.py"
MODULE = "task"
PROGRESS = 3
"""The stream on which a function's progress leaves the guest, beside output and errors."""
_OWN = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
_REHEARSAL = "def rehearse(*, progress):\n    progress(0.5)\n    return len('a')\n"


class _Files(Protocol):
    def mount(self, path: str, data: bytes) -> None: ...

    def remove(self, path: str) -> None: ...


class _Machine(Protocol):
    files: _Files


_files: list[_Files] = []
_pieces: dict[str, bytearray] = {}


def prepare(machine: _Machine) -> None:
    """Called while the image is built, before there is a machine."""
    _files.append(machine.files)


def rehearse(machine: _Machine) -> None:
    """Run something on the machine that is now installed."""
    _run(_REHEARSAL, "rehearse", [], {}, lambda share: None)
    del sys.modules[MODULE]
    machine.files.remove(SOURCE)


def answer(request: str) -> str:
    """Carry out one request."""
    try:
        kind, *content = json.loads(request)
        if kind == "file":
            return _take(*content)
        return _told(content[0])
    except MemoryError:
        return '{"error":{"type":"MemoryError","message":"","traceback":""}}'


def _take(name: str, piece: str) -> str:
    _pieces.setdefault(name, bytearray()).extend(base64.b64decode(piece))
    return '{"ok":null}'


def _told(task: dict[str, Any]) -> str:
    for name in list(_pieces):
        _files[0].mount(f"{HOME}/{name}", bytes(_pieces.pop(name)))
    try:
        reply = {"ok": _run(task["source"], task["function"], task["args"], task["kwargs"], _tell)}
        text = json.dumps(reply, allow_nan=False)
    except BaseException as error:
        text = json.dumps({"error": _error(error)})
    for stream in (sys.stdout, sys.stderr):
        stream.flush()
    return text


def _error(error: BaseException) -> dict[str, str]:
    _, name, message, trace = describe(error, _OWN)
    return {"type": name, "message": message, "traceback": trace}


def _run(
    source: str, name: str, args: list[Any], kwargs: dict[str, Any], tell: Callable[[float], None]
) -> Any:
    _files[0].mount(SOURCE, source.encode())
    module = sys.modules[MODULE] = ModuleType(MODULE)
    module.__file__ = SOURCE
    exec(compile(source, SOURCE, "exec"), module.__dict__)  # noqa: S102 - what the image is for
    value = call_with_progress(getattr(module, name), args, kwargs, tell)
    try:
        check_plain(value)
    except TypeError as error:
        raise TypeError(f"the result cannot be sent back to the master: {error}") from None
    return value


def _tell(share: float) -> None:
    from wit_world import host_write  # type: ignore[import-not-found]

    host_write(PROGRESS, f"{float(share):.6f}\n")
