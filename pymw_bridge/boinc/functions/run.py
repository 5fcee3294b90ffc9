"""Execution of a submitted function in a guest. Every outcome becomes a `ResultDocument`."""

from __future__ import annotations

import base64
import hashlib
import json
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from time import monotonic
from typing import Any

from pymw_bridge.boinc.functions.guest import PROGRESS
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.codec import ResultDocument
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND
from pymw_bridge.interpreter.errors import Interrupted, OutOfFuel
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.output_buffer import OutputBuffer
from pymw_bridge.interpreter.wasm import Guest
from pymw_bridge.plain_json import check_plain

__all__ = ["DEFAULT_FUEL", "run_function"]

DEFAULT_FUEL = 600 * FUEL_PER_SECOND
"""Instruction (fuel) limit for a function whose task document sets none: 600 reference seconds of
CPU time.
"""
MAX_REPLY_LENGTH = 32_000_000
"""Maximum length of a result's JSON, in characters."""
_CAPTURED_BYTES = 32_000  # bytes kept from the start and from the end of each stream
_CHUNK_SIZE = 3 << 20
_FUEL_PER_CHUNK = 60 * FUEL_PER_SECOND
Report = Callable[[float], None]


def run_function(
    image: Image,
    document: WorkunitDocument,
    files: Mapping[str, Path],
    *,
    progress: Report | None = None,
) -> ResultDocument:
    """Run the document's function in a new sandboxed guest and return the result.

    `files` maps each data file's name in the task's working directory to its path on this machine.

    Any behaviour of the function produces a result, which is identical on every machine except for
    `seconds`. The error type is the name of the function's exception, or one of `OutOfFuel`,
    `OutOfMemory`, `StackExhausted`, `Trapped` and `BadReply`. Raises `InterpreterError` or OSError
    if this machine fails.
    """
    return in_guest_thread(lambda: _Call(image, document, files, progress or _ignore).perform())


def _ignore(share: float) -> None:
    """Discard a progress report."""


class _Call:
    """One call of a function in a separate guest, with its captured stdout and stderr."""

    def __init__(
        self, image: Image, document: WorkunitDocument, files: Mapping[str, Path], report: Report
    ) -> None:
        self._document = document
        self._files = files
        self._report = report
        self._streams = {1: OutputBuffer(_CAPTURED_BYTES), 2: OutputBuffer(_CAPTURED_BYTES)}
        self._guest = Guest(image, seed=_seed(document), write=self._on_write)

    def _on_write(self, stream: int, data: bytes) -> None:
        if stream in self._streams:
            self._streams[stream].feed(data)
        elif stream == PROGRESS:
            self._report_progress(data)

    def _report_progress(self, data: bytes) -> None:
        try:
            share = float(data)
        except ValueError:  # untrusted code can write anything to this stream
            return
        if 0 <= share <= 1:
            self._report(share)

    def perform(self) -> ResultDocument:
        started = monotonic()
        try:
            outcome = self._run()
        finally:
            self._guest.close()
        stdout, stderr = (_clean(self._streams[number].text()) for number in (1, 2))
        seconds = round(monotonic() - started, 3)
        return ResultDocument(**outcome, stdout=stdout, stderr=stderr, seconds=seconds)

    def _run(self) -> dict[str, Any]:
        for request in self._file_requests():
            outcome = self._send(request, _FUEL_PER_CHUNK)
            if not outcome["ok"]:
                return outcome
        return self._send(self._run_request(), self._document.fuel or DEFAULT_FUEL)

    def _send(self, request: str, fuel: int) -> dict[str, Any]:
        try:
            return _parse_reply(self._guest.call(request, fuel))
        except OutOfFuel:
            seconds = fuel / FUEL_PER_SECOND
            return _failure(
                "OutOfFuel", f"The function took more than {seconds:g} reference seconds."
            )
        except Interrupted as error:
            return _failure(type(error).__name__, str(error))

    def _file_requests(self) -> Iterator[str]:
        for name, path in sorted(self._files.items()):
            for chunk in _chunks(path):
                yield json.dumps(["file", name, base64.b64encode(chunk).decode()])

    def _run_request(self) -> str:
        fields = ("source", "function", "args", "kwargs")
        return json.dumps(["run", {name: getattr(self._document, name) for name in fields}])


def _seed(document: WorkunitDocument) -> bytes:
    """Return the random seed for the sandbox that runs the task.

    If the task document has no seed, the document's hash is used, so that all hosts get the same
    result.
    """
    text = document.seed or hashlib.sha256(document.dump()).hexdigest()
    return f"function:{text}".encode()


def _chunks(path: Path) -> Iterator[bytes]:
    with path.open("rb") as file:
        chunk = file.read(_CHUNK_SIZE)
        yield chunk
        while chunk := file.read(_CHUNK_SIZE):
            yield chunk


def _parse_reply(reply: str) -> dict[str, Any]:
    """Parse the guest's untrusted reply into a `ResultDocument`'s `ok`, `value` and `error`."""
    if len(reply) > MAX_REPLY_LENGTH:
        return _failure(
            "BadReply", f"The function's result is longer than {MAX_REPLY_LENGTH} characters."
        )
    try:
        content = json.loads(reply)
        check_plain(content)
    except (ValueError, RecursionError, TypeError) as error:
        return _failure("BadReply", f"The sandbox returned an invalid result: {error}")
    if isinstance(content, dict) and content.keys() == {"ok"}:
        return {"ok": True, "value": content["ok"]}
    try:
        details = content["error"]
        return _failure(details["type"], details["message"], details["traceback"])
    except TypeError, LookupError, AttributeError:
        return _failure("BadReply", "The sandbox returned an invalid result.")


def _failure(kind: str, message: str, traceback: str = "") -> dict[str, Any]:
    texts = {"type": kind, "message": message, "traceback": traceback}
    return {"ok": False, "error": {name: _clean(text) for name, text in texts.items()}}


def _clean(text: str) -> str:
    """Replace lone surrogates, which cannot be stored or displayed."""
    return text.encode("utf-8", "replace").decode("utf-8")
