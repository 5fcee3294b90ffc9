"""The upload handler: outputs arrive piece by piece and are whole and unchangeable afterwards.

One temporary file a result, locked while somebody writes it; the complete file has the result's
name. Source of the rules: BOINC's file upload protocol; unlike the official handler this one
checks the MD5.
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
from pymw_bridge.boinc.transfer.tokens import same, upload_token

__all__ = ["Uploads", "discard", "output_path"]

_PIECE = 8_192  # small, for a read may last until all of it has come
_GRACE = 30.0  # seconds that any upload may take
_SLOWEST = 1_000  # bytes a second after that
_MOST_DRAINED = 1 << 20  # of a refused body, so that its client reads the answer
_STILL_WANTED = frozenset({Outcome.NO_REPLY, Outcome.CLIENT_DETACHED})

Read = Callable[[int], bytes]


def output_path(folder: Path, result_name: str) -> Path:
    """Where the complete output of a result lies; ValueError for a name that is no file's."""
    check_file_name(result_name)
    fan = hashlib.sha256(result_name.encode()).hexdigest()[:2]
    return folder / fan / result_name


def discard(output: Path) -> None:
    """Delete an output (`output_path`), or whatever has arrived of it."""
    output.unlink(missing_ok=True)
    _temporary(output).unlink(missing_ok=True)


class _Refusal(Exception):
    """Why an upload does not go on, and whether its client may try again."""

    def __init__(self, text: str, status: UploadStatus = UploadStatus.TRANSIENT) -> None:
        super().__init__(text)
        self.status = status


class Uploads:
    """The outputs of a project's results, in a folder of their own.

    `clock` measures how long an upload takes, in seconds.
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
        """Where the complete output of a result lies, once it does."""
        return output_path(self._folder, result_name)

    def holds(self, result_name: str, nbytes: int, md5: str) -> bool:
        """Whether the whole output of a result has arrived, with this size and checksum."""
        try:
            with self.path(result_name).open("rb") as file:
                if os.fstat(file.fileno()).st_size != nbytes:
                    return False
                return same(md5, _md5_of(file))
        except (OSError, ValueError):
            return False

    def forget(self, result_name: str) -> None:
        """Drop what has arrived for a result, so that another output of it can come."""
        with suppress(OSError):
            discard(self.path(result_name))

    def receive(self, result_name: str, token: str, read: Read, length: int | None) -> bytes:
        """Answer an upload request; never raises for what came, a full disk or a dead connection.

        `result_name` and `token` stand in the address. `read(n)` gives at most `n` bytes of the
        body, b"" at its end, and may raise OSError; `length` is the body's Content-Length, None
        if it has none. The reply goes out with HTTP status 200 as text/plain.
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
        if not same(token, upload_token(self._settings.secret, result_name)):
            raise _Refusal("invalid upload URL", UploadStatus.PERMANENT)
        request = body.header()
        if request.name != output_name(result_name):
            raise _Refusal("this upload URL belongs to a different file", UploadStatus.PERMANENT)
        path = self.path(result_name)
        if isinstance(request, SizeQuery):
            return UploadReply(UploadStatus.OK, file_size=_arrived(path))
        if path.exists():  # its client did not hear that it is complete
            return UploadReply(UploadStatus.OK)
        _check_wanted(self._store.results_named([result_name]).get(result_name), request)
        if body.length is not None and body.left != request.expected:
            raise _Refusal("the request's length does not match its header")
        with _locked(path) as file:
            if file is not None:
                _write(file, path, request, body)
        return UploadReply(UploadStatus.OK)


class _Body:
    """The body of a request: limits how much is read, and how slowly."""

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
        """How many bytes are still to come, by the Content-Length."""
        return (self.length or 0) - self._taken + len(self._rest)

    def header(self) -> SizeQuery | Upload:
        """Read up to the end of the header."""
        self._begun = True
        reader = HeaderReader()
        while reader.request is None:
            piece = self._next(_PIECE)
            if not piece:
                raise _Refusal("the request ended before its header was complete")
            reader.feed(piece)
        self._rest = reader.rest
        return reader.request

    def pieces(self, nbytes: int) -> Iterator[bytes]:
        """Up to `nbytes` bytes of what follows the header, as they come; fewer if it ends."""
        while nbytes > 0:
            piece, self._rest = self._rest[:nbytes] or self._next(min(nbytes, _PIECE)), b""
            if not piece:
                return
            nbytes -= len(piece)
            yield piece

    def drain(self) -> None:
        """Read a little more, so that a client that is still sending gets to read the reply.

        Nothing is read of a request that had no business here.
        """
        most = self._taken + _MOST_DRAINED
        with suppress(_Refusal):
            while self._begun and self._taken < min(self.length or 0, most) and self._next(_PIECE):
                pass

    def _next(self, most: int) -> bytes:
        if self.length is not None:
            most = min(most, self.length - self._taken)
        allowed = _GRACE + self._taken / _SLOWEST
        if self._clock() - self._started > allowed:
            raise _Refusal("the upload was too slow; it will resume where it stopped")
        try:
            piece = self._read(most) if most > 0 else b""
        except OSError as error:
            raise _Refusal(
                "the connection was lost; the upload will resume where it stopped"
            ) from error
        self._taken += len(piece)
        return piece


def _check_wanted(assignment: Assignment | None, upload: Upload) -> None:
    if assignment is None:
        raise _Refusal("the server has no record of this result", UploadStatus.PERMANENT)
    result, workunit = assignment.result, assignment.workunit
    late = (
        result.server_state is ServerState.OVER
        and result.outcome in _STILL_WANTED
        and result.file_delete_state is FileDeleteState.INIT
    )
    if not late and result.server_state is not ServerState.IN_PROGRESS:
        raise _Refusal("this result is no longer needed", UploadStatus.PERMANENT)
    if upload.nbytes > workunit.max_output:
        text = f"the output is larger than {workunit.max_output} bytes"
        raise _Refusal(text, UploadStatus.PERMANENT)


def _temporary(path: Path) -> Path:
    return path.with_name(f"{path.name}.part")


def _arrived(path: Path) -> int:
    """How many bytes of an output have arrived."""
    for candidate in (path, _temporary(path)):
        with suppress(FileNotFoundError):
            return candidate.stat().st_size
    return 0


@contextmanager
def _locked(path: Path) -> Iterator[BufferedRandom | None]:
    """The temporary file of an output, locked; None if somebody has just completed it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = _temporary(path)
    flags = os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC
    with os.fdopen(os.open(temporary, flags, 0o644), "r+b") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise _Refusal("this file is already being uploaded by another request") from None
        # It may have become the complete file between being opened and being locked, or this is
        # a new one because it had become that just before.
        if path.exists():
            temporary.unlink(missing_ok=True)
            yield None
        else:
            yield file


def _write(file: BufferedRandom, path: Path, upload: Upload, body: _Body) -> None:
    """Take the bytes of an upload into the temporary file; the last byte makes it the output."""
    size = file.seek(0, os.SEEK_END)
    if upload.offset > size:
        raise _Refusal(f"cannot resume at this offset: the server has received only {size} bytes")
    file.seek(file.truncate(upload.offset))
    for piece in body.pieces(upload.expected):
        file.write(piece)
    if file.tell() < upload.nbytes:
        raise _Refusal("the upload ended early; it will resume where it stopped")
    if not same(_md5_of(file), upload.md5):
        file.truncate(0)
        raise _Refusal("the file's MD5 checksum does not match; it must be uploaded again")
    file.flush()
    os.fsync(file.fileno())
    if not os.path.samestat(os.fstat(file.fileno()), _temporary(path).stat()):
        raise _Refusal(
            "the partial upload was discarded; the file must be uploaded again"
        )  # and another one came
    _temporary(path).rename(path)


def _md5_of(file: BufferedReader | BufferedRandom) -> str:
    file.seek(0)
    return hashlib.file_digest(file, lambda: hashlib.md5(usedforsecurity=False)).hexdigest()
