"""The form in which a master sends a task to a worker, and helpers that build the result."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.celery.messages import CHUNK_SIZE, decode_bytes, encode_bytes
from pymw_bridge.child.error_info import error_code
from pymw_bridge.codec import Limits, ResultDocument
from pymw_bridge.errors import CodecError, TaskError
from pymw_bridge.task import Task

__all__ = ["Job", "error_result", "result_of", "too_large_message"]

_MAX_DOCUMENT_SIZE = Limits().size
_SHA256 = re.compile(r"[0-9a-f]{64}")


@dataclass(frozen=True, slots=True)
class Job:
    """A task as it is sent to a worker. `files` maps each data file's name to its SHA-256."""

    document: WorkunitDocument
    files: dict[str, str]
    timeout: float | None

    def content(self) -> tuple[dict[str, Any], bytes]:
        """Serialise the job for a broker message and return `(message content, separate document)`.

        The task document describes the function call to run. If it fits into one message, it is
        embedded in the content, and the second item is empty. Otherwise the content has only the
        document's SHA-256, and the worker fetches the document separately.
        """
        text, rest = self.document.dump(), {"files": self.files, "timeout": self.timeout}
        if len(text) <= CHUNK_SIZE:
            return {"document": encode_bytes(text), **rest}, b""
        if len(text) > _MAX_DOCUMENT_SIZE:
            raise CodecError(
                too_large_message("the function and its arguments", len(text), _MAX_DOCUMENT_SIZE)
            )
        return {"sha256": hashlib.sha256(text).hexdigest(), **rest}, text

    @classmethod
    def read(cls, content: dict[str, Any], fetch: Callable[[str], bytes]) -> Job:
        """Parse and validate a job from message content. Raise `CodecError` if it is invalid.

        `fetch(sha256)` downloads a task document that was too large for the message.
        """
        sha256 = content.get("sha256")
        text = (
            fetch(sha256) if sha256 else decode_bytes(content.get("document"), _MAX_DOCUMENT_SIZE)
        )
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
    """Return the result to send to the remote master for a task that has finished on this worker.

    The task must have run `server_task.compute`. If the task failed, the result describes the
    error.
    """
    error = task.exception()
    if error is None:
        document: ResultDocument = task.result()
        printed = document.stdout or document.stderr
        return document if printed else replace(document, stdout=task.stdout, stderr=task.stderr)
    if not isinstance(error, TaskError):
        return error_result(type(error).__name__, str(error), code=error_code(error))
    failed = error_result(error.exc_type, error.message, error.traceback, error.code or "")
    return replace(failed, stdout=task.stdout, stderr=task.stderr)


def error_result(kind: str, message: str, traceback: str = "", code: str = "") -> ResultDocument:
    return ResultDocument(
        ok=False, error={"type": kind, "message": message, "traceback": traceback, "code": code}
    )


def too_large_message(what: str, size: int, limit: int) -> str:
    return (
        f"cannot send {what} through the broker: the size is {size} bytes and the limit is {limit}"
        " bytes"
    )
