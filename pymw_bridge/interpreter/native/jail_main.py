"""Main program of a jailed process: isolates itself, then serves requests until the pipe closes.

The program to run in the jail is a module with these members:

- `prepare(folder, note)` returns the request handler, which takes a request and returns a reply,
  both plain JSON values. `folder` is the process's working directory. `note(text)` sends text to
  the parent process on a side channel.
- `OUT_OF_MEMORY` is the reply to send when a request runs out of memory.

`prepare` is called before the process isolates itself, so that imports still work. It must
therefore not run untrusted code.
"""

from __future__ import annotations

import base64
import json
import os
import sys
from collections.abc import Callable
from importlib import import_module
from itertools import count
from typing import Any

from pymw_bridge.interpreter.native.frames import pack, read_frame, write_all
from pymw_bridge.interpreter.native.limits import ProcessLimits
from pymw_bridge.interpreter.native.lockdown import JailError, Lockdown, enter, finish


def main() -> None:
    """Run the jailed process with the arguments from `JailedProcess`. Never returns."""
    requests, replies, notes = (int(sys.argv[index]) for index in (1, 2, 6))
    settings, program = json.loads(sys.argv[3]), import_module(sys.argv[4])
    lockdown = Lockdown(**{**settings, "limits": ProcessLimits(**settings["limits"])})
    try:
        answer = program.prepare(lockdown.folder, lambda text: write_all(notes, text.encode()))
        _reset_environment(lockdown.packages)
        enter(lockdown)
        write_all(replies, pack("isolated"))
        while "import" in (message := read_frame(requests)):
            write_all(replies, pack(_import(message["import"])))
        finish(lockdown, message["rlimits"])
        _write_files(message.pop("files"))
    except (JailError, OSError) as error:
        write_all(replies, pack({"unavailable": str(error)}))
        os._exit(1)
    write_all(replies, pack("ready"))
    _serve(answer, program.OUT_OF_MEMORY, requests, replies)


def _reset_environment(packages: str | None) -> None:
    paths = sys.argv[5].split(":")
    sys.argv[:] = ["agent"]
    os.environ.pop("LD_LIBRARY_PATH", None)
    sys.path[:] = [entry for entry in sys.path if entry not in paths]
    if packages:
        sys.path.append(packages)
    for stream in (sys.stdout, sys.stderr):
        stream.reconfigure(line_buffering=True, errors="backslashreplace")  # type: ignore[union-attr]


def _import(module: str) -> bool:
    """Import a module. Return False on failure, which may leave its package half initialised.

    A missing module is not a failure, because the `b` in `from a import b` may be a function.
    """
    try:
        import_module(module)
    except ModuleNotFoundError as error:
        return f"{module}.".startswith(f"{error.name}.")
    except BaseException:
        return False
    return True


def _serve(
    answer: Callable[[Any], Any], out_of_memory: object, requests: int, replies: int
) -> None:
    for number in count(1):
        reply = pack([number, out_of_memory])  # Encode it now, while memory is available.
        try:
            _, request = read_frame(requests)
            reply = pack([number, answer(request)])
        except EOFError:
            os._exit(0)
        except MemoryError:
            pass
        write_all(replies, reply)


def _write_files(files: dict[str, str]) -> None:
    for name, content in files.items():
        folder = os.path.dirname(name)
        if folder:
            os.makedirs(folder, exist_ok=True)
        with open(name, "wb") as file:
            file.write(base64.b64decode(content))
