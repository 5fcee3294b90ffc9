"""Entry point of the runtime image, which plays a job, answers a browser or runs a team.

To play a job, the sandbox runtime starts a first guest (an instance of the image) with extra host
functions, listed in `world.wit`. That guest acts as referee and runs the teams in further guests.
All other requests are passed on to the code that runs a team.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from importlib import import_module
from time import monotonic
from typing import Any

import wit_world  # type: ignore[import-not-found]

from pacman_engine.in_image import browser_api, is_host_error, rejection_reason
from pacman_engine.job import play_job
from pacman_engine.runtime.lazy_imports import LAZY_IMPORTS
from pacman_engine.teams.runners import wasm_guest
from pymw_bridge.boinc.task_documents import TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.codec import Limits, ResultDocument
from pymw_bridge.errors import CodecError
from pymw_bridge.interpreter.errors import InterpreterError

FUNCTION = "pacman_engine.job:play_job"
BROWSER_REQUEST = "question"
"""The request string that marks a request from a web page.

It is also the name of the file with the details.
"""
_LIMITS = Limits(size=32_000_000)
_files: list[Any] = []

rehearse = wasm_guest.rehearse


def prepare(machine: Any) -> None:
    """Import everything that a job needs, and prepare this sandbox instance to run a team."""
    for module in LAZY_IMPORTS:
        import_module(module)
    wasm_guest.prepare(machine)
    _files.append(machine.files)


def answer(request: str) -> str:
    """Handle a request sent to this sandbox instance, and return the response."""
    if request == BROWSER_REQUEST:
        return _run_with_status(_handle_browser_request)
    return _run_task() if request == TASK_NAME else wasm_guest.answer(request)


class _Checkpoint:
    """A job checkpoint that is stored outside the sandbox, by the program that runs this image."""

    def load(self) -> Any:
        text = wit_world.checkpoint_load()
        try:
            return json.loads(text) if text else None
        except ValueError, RecursionError:
            return None

    def save(self, value: Any) -> None:
        wit_world.checkpoint_save(json.dumps(value, separators=(",", ":")))


def _run_task() -> str:
    """Play the job in the task file. Return a status word, a newline and the details.

    - "done": the details are the content of the output file.
    - "refused": the details explain why this program can never play the job.
    - "later": the details explain why this machine cannot play the job at the moment.
    - "failed": the details are the error raised by the job.
    """
    try:
        document = WorkunitDocument.load(_read(TASK_NAME), _LIMITS)
    except CodecError as error:
        return f"refused\nThe task cannot be read: {error}."
    if document.function != FUNCTION:
        return f"refused\nThis program does not support the function {document.function}."
    refused = rejection_reason(document.args, document.kwargs)
    if refused:
        return f"refused\n{refused}"
    return _run_with_status(lambda: _play_workunit(document).decode("latin-1"))


def _handle_browser_request() -> str:
    slot = browser_api.RequestIO(_read, _Checkpoint().save, wit_world.job_progress)
    return json.dumps(browser_api.handle_request(json.loads(_read(BROWSER_REQUEST)), slot))


def _run_with_status(work: Callable[[], str]) -> str:
    try:
        return f"done\n{work()}"
    except (InterpreterError, OSError, MemoryError) as error:
        return f"later\n{type(error).__name__}: {error}"
    except Exception as error:
        word = "later" if is_host_error(error) else "failed"
        return f"{word}\n{type(error).__name__}: {error}"


def _play_workunit(document: WorkunitDocument) -> bytes:
    for open_name, name in document.files.items():
        _files[0].mount(f"{wasm_guest.HOME}/{name}", _read(open_name))
    began = monotonic()
    value = play_job(*document.args, progress=wit_world.job_progress, checkpoint=_Checkpoint())
    return pack_output(ResultDocument(ok=True, value=value, seconds=round(monotonic() - began, 3)))


def _read(name: str) -> bytes:
    """Return the content of one of the task's input files. Raises `OSError` if it cannot be read.

    `file_read` is implemented outside the sandbox. On success it returns "ok", a newline and the
    content. On failure it returns "no".
    """
    word, _, content = wit_world.file_read(name).partition("\n")
    if word != "ok":
        raise OSError(f"{name} cannot be read")
    return str(content).encode("latin-1")
