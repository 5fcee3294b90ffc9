"""What a master hands to a worker, and how the worker's own task there becomes a result."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from pymw_bridge.boinc.documents import WorkunitDocument
from pymw_bridge.celery.messages import PIECE, packed, unpacked
from pymw_bridge.codec import Limits, ResultDocument
from pymw_bridge.errors import CodecError, TaskError
from pymw_bridge.task import Task

__all__ = ["Job", "failure", "result_of", "too_large"]

_MOST_DOCUMENT = Limits().size
_SHA256 = re.compile(r"[0-9a-f]{64}")


@dataclass(frozen=True, slots=True)
class Job:
    """A task on its way; `files` has the SHA-256 of each data file by its name."""

    document: WorkunitDocument
    files: dict[str, str]
    timeout: float | None

    def content(self) -> tuple[dict[str, Any], bytes]:
        """What stands in the message, and the document if that is too long for it."""
        text, rest = self.document.dump(), {"files": self.files, "timeout": self.timeout}
        if len(text) <= PIECE:
            return {"document": packed(text), **rest}, b""
        if len(text) > _MOST_DOCUMENT:
            raise CodecError(too_large("the function and its arguments", len(text), _MOST_DOCUMENT))
        return {"sha256": hashlib.sha256(text).hexdigest(), **rest}, text

    @classmethod
    def read(cls, content: dict[str, Any], fetch: Callable[[str], bytes]) -> Job:
        """Read and check it; `fetch` brings a long document. CodecError says what is wrong."""
        long = content.get("sha256")
        text = fetch(long) if long else unpacked(content.get("document"), _MOST_DOCUMENT)
        document = WorkunitDocument.load(text)
        files, timeout = content.get("files"), content.get("timeout")
        if not isinstance(files, dict) or set(files) != set(document.files.values()):
            raise CodecError("files: must match the files listed in the task")
        if not all(isinstance(one, str) and _SHA256.fullmatch(one) for one in files.values()):
            raise CodecError("files: every file must have a full SHA-256")
        if not isinstance(timeout, int | float | None):
            raise CodecError("timeout: must be a number of seconds or null")
        return cls(document, files, timeout)


def result_of(task: Task) -> ResultDocument:
    """What became of a task of `server_task.compute`."""
    error = task.exception()
    if error is None:
        document: ResultDocument = task.result()
        printed = document.stdout or document.stderr
        return document if printed else replace(document, stdout=task.stdout, stderr=task.stderr)
    if not isinstance(error, TaskError):
        return failure(type(error).__name__, str(error))
    told = failure(error.exc_type, error.message, error.traceback)
    return replace(told, stdout=task.stdout, stderr=task.stderr)


def failure(kind: str, message: str, traceback: str = "") -> ResultDocument:
    """A result that is an error."""
    return ResultDocument(
        ok=False, error={"type": kind, "message": message, "traceback": traceback}
    )


def too_large(what: str, size: int, most: int) -> str:
    """Why something does not travel."""
    return (
        f"cannot send {what} through the broker: the size is {size} bytes and the limit is {most}"
        " bytes"
    )
