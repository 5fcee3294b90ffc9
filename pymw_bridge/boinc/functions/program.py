"""The image of shipped functions as the program of a job: runs the slot's task in another guest.

For a host that gives the first guest of a job more functions than others (`world.wit`). For any
other request this is the function's side, as in each guest.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.boinc.documents import TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.boinc.functions import guest
from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.codec import Limits
from pymw_bridge.errors import CodecError
from pymw_bridge.interpreter.errors import InterpreterError
from pymw_bridge.interpreter.images import Image

_FOLDER = Path("/files")
_LIMITS = Limits(size=32_000_000)
_files: list[Any] = []

rehearse = guest.rehearse


def prepare(machine: Any) -> None:
    """Called while the image is built, before there is a machine."""
    guest.prepare(machine)
    _files.append(machine.files)


def answer(request: str) -> str:
    """Run the task of the slot if that is the request, else answer as a function's guest."""
    return _task() if request == TASK_NAME else guest.answer(request)


def _task() -> str:
    """A word, a line feed, and what belongs to it.

    "done": the content of the output file. "refused": why this program can never run it. "later":
    why this machine cannot run it now.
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
    """A file of the slot; the host answers "ok", a line feed, its content, or "no"."""
    word, _, content = wit_world.file_read(name).partition("\n")
    if word != "ok":
        raise OSError(f"{name} cannot be read")
    return str(content).encode("latin-1")
