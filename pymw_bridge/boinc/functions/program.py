"""Main program of the WebAssembly sandbox that runs functions sent as source code.

The BOINC app on a volunteer's computer runs each job in two sandbox instances:

- The first instance reads the task from the job's working directory (BOINC's "slot") and starts the
  second instance. Only the first instance may call the app's functions for these two steps, which
  `world.wit` declares.
- The second instance runs the submitted function, using the `guest` module.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.boinc.functions import guest
from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.boinc.task_documents import TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.codec import Limits
from pymw_bridge.errors import CodecError
from pymw_bridge.interpreter.errors import InterpreterError
from pymw_bridge.interpreter.images import Image

_FOLDER = Path("/files")
_LIMITS = Limits(size=32_000_000)
_files: list[Any] = []

rehearse = guest.rehearse


def prepare(machine: Any) -> None:
    """Store the virtual file system. Runs once in the image's build, before stdlib is patched."""
    guest.prepare(machine)
    _files.append(machine.files)


def answer(request: str) -> str:
    """Run the BOINC job's task if `request` is "task". Pass any other request to `guest.answer`."""
    return _task() if request == TASK_NAME else guest.answer(request)


def _task() -> str:
    """Run the job's task, and return a status word, a newline and a payload.

    - "done" is followed by the content of the output file.
    - "refused" is followed by the reason why this app can never run the task.
    - "later" is followed by the reason why this machine cannot run the task at the moment.
    """
    try:
        document = WorkunitDocument.load(_read(TASK_NAME), _LIMITS)
        if not document.source:
            return f"refused\nThis app does not provide the function {document.function}."
        return f"done\n{_result(document).decode('latin-1')}"
    except CodecError as error:
        return f"refused\nThe task cannot be read: {error}."
    except (InterpreterError, OSError, MemoryError) as error:
        return f"later\n{type(error).__name__}: {error}"


def _result(document: WorkunitDocument) -> bytes:
    paths = {name: _FOLDER / name for name in document.files.values()}
    for open_name, name in document.files.items():
        _files[0].mount(str(paths[name]), _read(open_name))
    image = Image(document.image, Path(document.image))
    return pack_output(run_function(image, document, paths, progress=wit_world.job_progress))


def _read(name: str) -> bytes:
    """Read a file from the BOINC job's working directory.

    Raises OSError if the file cannot be read.

    The sandbox runtime replies either with "ok", a newline and the content, or with "no".
    """
    status, _, content = wit_world.file_read(name).partition("\n")
    if status != "ok":
        raise OSError(f"{name} cannot be read")
    return str(content).encode("latin-1")
