"""Execution of tasks inside the master's own process, with their output captured."""

from __future__ import annotations

import io
import secrets
import sys
import tempfile
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any, TextIO

from pymw_bridge.child.error_info import describe
from pymw_bridge.child.ring_buffer import HEADER_SIZE, RingBuffer
from pymw_bridge.child.run import perform, perform_function
from pymw_bridge.child.streams import text_stream
from pymw_bridge.child.wire import dumps
from pymw_bridge.child.workdir import FilesDirectory
from pymw_bridge.local.outcome import AttemptOutcome
from pymw_bridge.task import Task

__all__ = ["InProcessRunner"]

_PACKAGE_DIRECTORY = str(Path(__file__).resolve().parent)
# Tasks run one at a time, because the working directory is shared by the whole process.
_run_lock = threading.Lock()
# While a thread runs a task, `_in_task.turn` is the lock that serialises any nested tasks.
_in_task = threading.local()


class InProcessRunner:
    """Runs an interface's tasks in the current process, one at a time.

    A runner that is created inside a task uses a separate lock, so nested tasks do not wait for
    their parent task to finish.
    """

    def __init__(self, output_limit: int) -> None:
        self._output_limit = output_limit
        self._lock = getattr(_in_task, "turn", _run_lock)

    def run(self, task: Task, instead: Callable[[], Any] | None = None) -> AttemptOutcome:
        """Run a task in the current thread and return the outcome, which the caller must deliver.

        If `instead` is given, it is called in place of the task's function and supplies the result.
        """
        directory = Path(tempfile.gettempdir()) / f"pymw-task-{secrets.token_hex(8)}"
        capture = _OutputCapture(self._output_limit)
        with self._lock, capture:
            _in_task.turn = threading.Lock()
            try:
                with FilesDirectory(task.call.files, str(directory)):
                    reply = _perform(task) if instead is None else _perform_instead(instead)
            except Exception as error:  # For example, a data file was deleted.
                reply = describe(error)
            finally:
                del _in_task.turn
        return AttemptOutcome(task, reply, capture.texts())


def _perform(task: Task) -> tuple[Any, ...]:
    call = task.call
    if call.content[0] != "source" or call.shipment is None:
        return perform(call.content, call.body, task.set_progress)
    return perform_function(call.shipment.function(), call.body, task.set_progress)


def _perform_instead(call: Callable[[], Any]) -> tuple[Any, ...]:
    try:
        return ("ok", dumps(call()))
    except BaseException as error:
        return describe(error, _PACKAGE_DIRECTORY)


class _OutputCapture:
    """Context manager that captures the stdout and stderr of the current thread only."""

    def __init__(self, limit: int) -> None:
        self._tails = [RingBuffer(bytearray(HEADER_SIZE + limit), 0, limit) for _ in range(2)]
        self._original: tuple[TextIO, TextIO] = (sys.stdout, sys.stderr)
        self._captured: tuple[_PerThreadStream, _PerThreadStream]

    def __enter__(self) -> None:
        self._original = (sys.stdout, sys.stderr)
        out, err = self._tails
        self._captured = (
            _PerThreadStream(out, 1, sys.stdout),
            _PerThreadStream(err, 2, sys.stderr),
        )
        sys.stdout, sys.stderr = self._captured

    def __exit__(self, *_exc: object) -> None:
        # Other code may have replaced the streams in the meantime and may restore our wrappers
        # later. That is harmless, because the wrappers pass other threads' output through
        # unchanged.
        if sys.stdout is self._captured[0]:
            sys.stdout = self._original[0]
        if sys.stderr is self._captured[1]:
            sys.stderr = self._original[1]

    def texts(self) -> tuple[str, str]:
        return self._tails[0].text(), self._tails[1].text()


class _PerThreadStream(io.TextIOBase):
    """Captures the output of the thread that created it. Other threads write to `others`."""

    def __init__(self, tail: RingBuffer, descriptor: int, others: TextIO) -> None:
        self._thread = threading.get_ident()
        self._captured = text_stream(tail, descriptor)
        self._others = others

    def _stream(self) -> TextIO:
        return self._captured if threading.get_ident() == self._thread else self._others

    def write(self, text: str, /) -> int:
        return self._stream().write(text)

    def flush(self) -> None:
        self._stream().flush()

    def fileno(self) -> int:
        return self._stream().fileno()

    def isatty(self) -> bool:
        return self._stream().isatty()

    def writable(self) -> bool:
        return True

    @property
    def buffer(self) -> Any:
        return self._stream().buffer
