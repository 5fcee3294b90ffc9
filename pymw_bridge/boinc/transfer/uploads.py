"""The file upload handler. Uploads can be resumed, and a completed output never changes.

Each result has one temporary file, which is locked during a write and renamed to the result's name
when it is complete. The handler follows BOINC's file upload protocol. Unlike the official handler,
it also verifies the MD5 digest.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from io import BufferedRandom, BufferedReader
from pathlib import Path

from pymw_bridge.boinc.protocol.upload import (
    HeaderReader,
    SizeQuery,
    Upload,
    UploadReply,
    UploadStatus,
    check_file_name,
    write_upload_reply,
)
from pymw_bridge.boinc.protocol.xml_reader import ProtocolError
from pymw_bridge.boinc.rows import Assignment
from pymw_bridge.boinc.scheduler.reply_builder import output_name
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import FileDeleteState, Outcome, ServerState
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.boinc.transfer.tokens import constant_time_equal, upload_token

__all__ = ["Uploads", "discard", "output_path"]

_CHUNK_SIZE = 8_192  # small, because a read may block until the whole chunk has arrived
_GRACE = 30.0  # seconds allowed for any upload
_MIN_SPEED = 1_000  # minimum bytes per second after the grace period
_MAX_DRAINED_BYTES = (
    1 << 20
)  # bytes read from a rejected request, so that the client receives the reply
_LATE_OUTCOMES = frozenset({Outcome.NO_REPLY, Outcome.CLIENT_DETACHED})

Read = Callable[[int], bytes]


def output_path(folder: Path, result_name: str) -> Path:
    """Return the path of a result's complete output. Raises ValueError for an invalid name."""
    check_file_name(result_name)
    subfolder = hashlib.sha256(result_name.encode()).hexdigest()[:2]
    return folder / subfolder / result_name


def discard(output: Path) -> None:
    """Delete an output file and any partial upload of it. `output` is a path from `output_path`."""
    output.unlink(missing_ok=True)
    _temporary(output).unlink(missing_ok=True)


class _Refusal(Exception):
    """An upload was rejected. `status` indicates whether the client may retry."""

    def __init__(self, text: str, status: UploadStatus = UploadStatus.TRANSIENT) -> None:
        super().__init__(text)
        self.status = status


class Uploads:
    """Receives and stores the output files of a project's results in a dedicated folder.

    `clock` returns a time in seconds and is used to detect slow uploads.
    """

    def __init__(
        self,
        folder: Path,
        store: Store,
        settings: ProjectSettings,
        *,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._folder = folder
        self._store = store
        self._settings = settings
        self._clock = clock

    def path(self, result_name: str) -> Path:
        """Return the path of a result's complete output. The file may not exist yet."""
        return output_path(self._folder, result_name)

    def has_output(self, result_name: str, nbytes: int, md5: str) -> bool:
        """Return True if the output was uploaded completely, with this size and MD5 digest."""
        try:
            with self.path(result_name).open("rb") as file:
                if os.fstat(file.fileno()).st_size != nbytes:
                    return False
                return constant_time_equal(md5, _md5_of(file))
        except OSError, ValueError:
            return False

    def delete_output(self, result_name: str) -> None:
        """Delete any complete or partial upload, so that a new output can be uploaded."""
        with suppress(OSError):
            discard(self.path(result_name))

    def receive(self, result_name: str, token: str, read: Read, length: int | None) -> bytes:
        """Handle an upload request and return the reply body.

        Invalid input, a full disk or a lost connection produces an error reply, never an exception.

        `result_name` and `token` come from the URL. `read(n)` returns at most `n` bytes of the
        body, returns b"" at the end, and may raise OSError. `length` is the Content-Length, or None
        if the header is missing. Send the reply as text/plain with HTTP status 200.
        """
        body = _Body(read, length, self._clock)
        try:
            reply = self._answer(result_name, token, body)
        except _Refusal as refusal:
            reply = UploadReply(refusal.status, message=str(refusal))
        except ProtocolError as error:
            reply = UploadReply(UploadStatus.PERMANENT, message=str(error))
        except StoreUnavailable:
            reply = UploadReply(
                UploadStatus.TRANSIENT, message="the project is temporarily unavailable"
            )
        except OSError as error:
            text = f"the server could not store the file: {error.strerror}"
            reply = UploadReply(UploadStatus.TRANSIENT, message=text)
        body.drain()
        return write_upload_reply(reply)

    def _answer(self, result_name: str, token: str, body: _Body) -> UploadReply:
        if not constant_time_equal(token, upload_token(self._settings.secret, result_name)):
            raise _Refusal("invalid upload URL", UploadStatus.PERMANENT)
        request = body.header()
        if request.name != output_name(result_name):
            raise _Refusal("this upload URL belongs to a different file", UploadStatus.PERMANENT)
        path = self.path(result_name)
        if isinstance(request, SizeQuery):
            return UploadReply(UploadStatus.OK, file_size=_received_bytes(path))
        if path.exists():  # the client missed the reply to its completed upload
            return UploadReply(UploadStatus.OK)
        _check_wanted(self._store.results_named([result_name]).get(result_name), request)
        if body.length is not None and body.left != request.expected:
            raise _Refusal("the request's length does not match its header")
        with _locked(path) as file:
            if file is not None:
                _write(file, path, request, body)
        return UploadReply(UploadStatus.OK)


class _Body:
    """Reads a request body while enforcing its length and a minimum transfer speed."""

    def __init__(self, read: Read, length: int | None, clock: Callable[[], float]) -> None:
        self.length = length
        self._read = read
        self._clock = clock
        self._rest = b""
        self._taken = 0
        self._begun = False
        self._started = clock()

    @property
    def left(self) -> int:
        return (self.length or 0) - self._taken + len(self._rest)

    def header(self) -> SizeQuery | Upload:
        self._begun = True
        reader = HeaderReader()
        while reader.request is None:
            chunk = self._next(_CHUNK_SIZE)
            if not chunk:
                raise _Refusal("the request ended before its header was complete")
            reader.feed(chunk)
        self._rest = reader.rest
        return reader.request

    def chunks(self, nbytes: int) -> Iterator[bytes]:
        """Yield up to `nbytes` bytes after the header, stopping early if the body ends."""
        while nbytes > 0:
            chunk, self._rest = self._rest[:nbytes] or self._next(min(nbytes, _CHUNK_SIZE)), b""
            if not chunk:
                return
            nbytes -= len(chunk)
            yield chunk

    def drain(self) -> None:
        """Discard some of the body, so that a client that is still sending can read the reply.

        Do nothing if the request was rejected before any of its body was read, for example because
        its token was invalid.
        """
        limit = self._taken + _MAX_DRAINED_BYTES
        with suppress(_Refusal):
            while (
                self._begun
                and self._taken < min(self.length or 0, limit)
                and self._next(_CHUNK_SIZE)
            ):
                pass

    def _next(self, limit: int) -> bytes:
        if self.length is not None:
            limit = min(limit, self.length - self._taken)
        allowed = _GRACE + self._taken / _MIN_SPEED
        if self._clock() - self._started > allowed:
            raise _Refusal("the upload was too slow; it will resume where it stopped")
        try:
            chunk = self._read(limit) if limit > 0 else b""
        except OSError as error:
            raise _Refusal(
                "the connection was lost; the upload will resume where it stopped"
            ) from error
        self._taken += len(chunk)
        return chunk


def _check_wanted(assignment: Assignment | None, upload: Upload) -> None:
    if assignment is None:
        raise _Refusal("the server has no record of this result", UploadStatus.PERMANENT)
    result, workunit = assignment.result, assignment.workunit
    late = (
        result.server_state is ServerState.OVER
        and result.outcome in _LATE_OUTCOMES
        and result.file_delete_state is FileDeleteState.INIT
    )
    if not late and result.server_state is not ServerState.IN_PROGRESS:
        raise _Refusal("this result is no longer needed", UploadStatus.PERMANENT)
    if upload.nbytes > workunit.max_output:
        text = f"the output is larger than {workunit.max_output} bytes"
        raise _Refusal(text, UploadStatus.PERMANENT)


def _temporary(path: Path) -> Path:
    return path.with_name(f"{path.name}.part")


def _received_bytes(path: Path) -> int:
    for candidate in (path, _temporary(path)):
        with suppress(FileNotFoundError):
            return candidate.stat().st_size
    return 0


@contextmanager
def _locked(path: Path) -> Iterator[BufferedRandom | None]:
    """Open and lock an output's temporary file. Yield None if it was just completed."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = _temporary(path)
    flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC
    with os.fdopen(os.open(temporary, flags, 0o644), "r+b") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise _Refusal("this file is already being uploaded by another request") from None
        # Another request may have completed the output between our open and our lock. It may also
        # have done so just before our open, which then created a new temporary file.
        if path.exists():
            temporary.unlink(missing_ok=True)
            yield None
        else:
            yield file


def _write(file: BufferedRandom, path: Path, upload: Upload, body: _Body) -> None:
    """Write to the temporary file, and rename it to `path` once complete and verified."""
    size = file.seek(0, os.SEEK_END)
    if upload.offset > size:
        raise _Refusal(f"cannot resume at this offset: the server has received only {size} bytes")
    file.seek(file.truncate(upload.offset))
    for chunk in body.chunks(upload.expected):
        file.write(chunk)
    if file.tell() < upload.nbytes:
        raise _Refusal("the upload ended early; it will resume where it stopped")
    if not constant_time_equal(_md5_of(file), upload.md5):
        file.truncate(0)
        raise _Refusal("the file's MD5 checksum does not match; it must be uploaded again")
    file.flush()
    os.fsync(file.fileno())
    if not os.path.samestat(os.fstat(file.fileno()), _temporary(path).stat()):
        raise _Refusal(
            "the partial upload was discarded; the file must be uploaded again"
        )  # and a new one was started
    _temporary(path).rename(path)


def _md5_of(file: BufferedReader | BufferedRandom) -> str:
    file.seek(0)
    return hashlib.file_digest(file, lambda: hashlib.md5(usedforsecurity=False)).hexdigest()
