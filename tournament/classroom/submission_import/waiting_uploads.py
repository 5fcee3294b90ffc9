"""Uploads that wait for the user to choose their encoding, so that they are not uploaded twice.

The page with the question carries a signed ticket. A small upload is inside the ticket, so a class
list is never stored. A large one waits among the staged downloads, and expires like them.
"""

from __future__ import annotations

import secrets
import shutil
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from io import BytesIO
from pathlib import Path
from typing import IO, Any

from django.core import signing
from django.core.files.uploadedfile import UploadedFile

from tournament.classroom.tables.table_reader import MAX_BYTES
from tournament.core.errors import Refusal

from .staging import folder_of

_GONE = "The file is no longer on the server. Upload it again."
_BYTES_AS_TEXT = "latin-1"


def keep(files: Sequence[UploadedFile[Any]], *, course: int, page: str) -> str:
    """Return a ticket with which `page` can restore the files. Raises OSError."""
    names = [file.name for file in files]
    if sum(file.size or 0 for file in files) <= MAX_BYTES:
        contents = [b"".join(file.chunks()).decode(_BYTES_AS_TEXT) for file in files]
        document = {"names": names, "contents": contents}
        ticket = signing.dumps(document, salt=_salt(course, page), compress=True)
        if len(ticket) <= MAX_BYTES:
            return ticket
    folder = folder_of(course) / secrets.token_hex(16)
    folder.mkdir(mode=0o700, parents=True)
    return keep_in(folder, files, course=course, page=page)


def keep_in(folder: Path, files: Sequence[UploadedFile[Any]], *, course: int, page: str) -> str:
    """Keep the files in one of the course's import folders, which restoring them will delete."""
    names = [file.name for file in files]
    for at, file in enumerate(files):
        with (folder / str(at)).open("wb") as copy:
            copy.writelines(file.chunks())
    return signing.dumps({"names": names, "folder": folder.name}, salt=_salt(course, page))


@contextmanager
def restored(ticket: str, *, course: int, page: str) -> Iterator[list[UploadedFile[Any]]]:
    """Yield a ticket's files, and delete them unless the block fails. Raises Refusal."""
    try:
        document = signing.loads(ticket, salt=_salt(course, page))
    except signing.BadSignature as error:
        raise Refusal(_GONE) from error
    names = document["names"]
    if "contents" in document:
        streams = (BytesIO(text.encode(_BYTES_AS_TEXT)) for text in document["contents"])
        yield list(map(_as_upload, names, streams))
        return
    folder = folder_of(course) / document["folder"]
    with ExitStack() as stack:
        files = (stack.enter_context(_open(folder / str(at))) for at in range(len(names)))
        yield list(map(_as_upload, names, files))
    shutil.rmtree(folder, ignore_errors=True)


def _salt(course: int, page: str) -> str:
    return f"tournament.waiting_uploads.{course}.{page}"


def _open(path: Path) -> IO[bytes]:
    try:
        return path.open("rb")
    except FileNotFoundError as error:
        raise Refusal(_GONE) from error


def _as_upload(name: str, stream: IO[bytes]) -> UploadedFile[Any]:
    size = stream.seek(0, 2)
    stream.seek(0)
    return UploadedFile(stream, name, size=size)
