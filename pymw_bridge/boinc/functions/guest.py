"""Code inside the sandbox that receives data files and a function's source, and calls it.

Requests and replies are JSON. `["file", name, chunk]` appends a base64 chunk to a data file.
`["run", {source, function, args, kwargs}]` calls the function. The reply is `{"ok":
value}`, or `{"error": {...}}` in the format of a `ResultDocument`. Each guest runs only one
function.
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
from pymw_bridge.child.task_keywords import call_with_progress
from pymw_bridge.plain_json import check_plain

HOME = "/home"
SOURCE = "/source/task.py"
MODULE = "task"
PROGRESS = 3
"""Number of the output stream for progress reports. Streams 1 and 2 are stdout and stderr."""
_PACKAGE_DIR = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
_WARM_UP_SOURCE = "def rehearse(*, progress):\n    progress(0.5)\n    return len('a')\n"


class _Files(Protocol):
    def mount(self, path: str, data: bytes) -> None: ...

    def remove(self, path: str) -> None: ...


class _Machine(Protocol):
    files: _Files


_files: list[_Files] = []
_file_contents: dict[str, bytearray] = {}


def prepare(machine: _Machine) -> None:
    """Keep `machine.files`, the virtual file system. Called once during the image's build.

    The standard library is not yet patched for the sandbox at that point.
    """
    _files.append(machine.files)


def rehearse(machine: _Machine) -> None:
    """Warm up the runtime image during its build by running a trivial function.

    Called after `machine.install()` has patched the standard library for the sandbox.
    """
    _run(_WARM_UP_SOURCE, "rehearse", [], {}, lambda share: None)
    del sys.modules[MODULE]
    machine.files.remove(SOURCE)


def answer(request: str) -> str:
    try:
        kind, *content = json.loads(request)
        if kind == "file":
            return _append_chunk(*content)
        return _run_task(content[0])
    except MemoryError:
        return '{"error":{"type":"MemoryError","message":"","traceback":""}}'


def _append_chunk(name: str, chunk: str) -> str:
    _file_contents.setdefault(name, bytearray()).extend(base64.b64decode(chunk))
    return '{"ok":null}'


def _run_task(task: dict[str, Any]) -> str:
    for name in list(_file_contents):
        _files[0].mount(f"{HOME}/{name}", bytes(_file_contents.pop(name)))
    try:
        reply = {
            "ok": _run(
                task["source"], task["function"], task["args"], task["kwargs"], _report_progress
            )
        }
        text = json.dumps(reply, allow_nan=False)
    except BaseException as error:
        text = json.dumps({"error": _error(error)})
    for stream in (sys.stdout, sys.stderr):
        stream.flush()
    return text


def _error(error: BaseException) -> dict[str, str]:
    _, name, message, trace, _ = describe(error, _PACKAGE_DIR)
    return {"type": name, "message": message, "traceback": trace}


def _run(
    source: str, name: str, args: list[Any], kwargs: dict[str, Any], report: Callable[[float], None]
) -> Any:
    _files[0].mount(SOURCE, source.encode())
    module = sys.modules[MODULE] = ModuleType(MODULE)
    module.__file__ = SOURCE
    exec(compile(source, SOURCE, "exec"), module.__dict__)  # noqa: S102 - sandboxed
    value = call_with_progress(getattr(module, name), args, kwargs, report)
    try:
        check_plain(value)
    except TypeError as error:
        raise TypeError(f"the result cannot be sent back to the master: {error}") from None
    return value


def _report_progress(share: float) -> None:
    from wit_world import host_write  # type: ignore[import-not-found]

    host_write(PROGRESS, f"{float(share):.6f}\n")
