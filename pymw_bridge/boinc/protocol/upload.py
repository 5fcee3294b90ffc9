"""BOINC's file upload protocol: the XML header before a file's bytes, and the server's replies.

The formats follow the protocol as used by clients 7.x and 8.x.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from enum import IntEnum

from pymw_bridge.boinc.protocol.xml_reader import (
    MAX_EXACT_INT,
    Element,
    Limits,
    ProtocolError,
    parse,
)
from pymw_bridge.boinc.protocol.xml_writer import MAX_MESSAGE_BYTES, XmlWriter

__all__ = [
    "MAX_HEADER_BYTES",
    "HeaderReader",
    "SizeQuery",
    "Upload",
    "UploadReply",
    "UploadStatus",
    "check_file_name",
    "write_upload_reply",
]

MAX_HEADER_BYTES = 16_384


class UploadStatus(IntEnum):
    """An upload's status. The client retries after TRANSIENT and gives up after PERMANENT."""

    OK = 0
    TRANSIENT = 1
    PERMANENT = -1


@dataclass(frozen=True, slots=True)
class SizeQuery:
    """A client's query for the number of bytes of a file that the server has already received."""

    name: str


@dataclass(frozen=True, slots=True)
class Upload:
    """The header of an upload, which is followed by the file's bytes from `offset` to `nbytes`.

    `md5` is the digest of the whole file.
    """

    name: str
    max_nbytes: int
    nbytes: int
    md5: str
    offset: int = 0

    @property
    def expected(self) -> int:
        """The number of bytes that follow the header."""
        return self.nbytes - self.offset


@dataclass(frozen=True, slots=True)
class UploadReply:
    """`file_size` answers a `SizeQuery`, and `message` explains a rejected upload."""

    status: UploadStatus
    file_size: int | None = None
    message: str = ""


class HeaderReader:
    """Incremental parser for the header of an upload request.

    `request` is None until the header is complete. After that, `rest` contains the bytes that
    followed the header, which are the start of the file. The parser buffers at most
    `MAX_HEADER_BYTES` plus one chunk.
    """

    def __init__(self) -> None:
        self.request: SizeQuery | Upload | None = None
        self.rest = b""
        self._header = bytearray()

    def feed(self, chunk: bytes) -> bool:
        """Add the next chunk of the request, and return True if the header is complete.

        Raises ProtocolError if the data is not an upload request, or has an invalid name, size,
        offset or checksum.
        """
        if self.request is not None:
            raise ValueError("the header is complete; write the bytes to the file")
        searched = max(0, len(self._header) - _MAX_END_LENGTH)
        self._header += chunk
        end = _END.search(self._header, searched)
        if end is None or end.end() > MAX_HEADER_BYTES:
            if len(self._header) > MAX_HEADER_BYTES:
                raise ProtocolError(f"the header is longer than {MAX_HEADER_BYTES} bytes")
            return False
        self.request = _read_header(bytes(self._header[: end.end()]))
        self.rest = bytes(self._header[end.end() :])
        return True


_END = re.compile(rb"<data>\n|</data_server_request>")
_MAX_END_LENGTH = len(b"</data_server_request>")
_LIMITS = Limits(nbytes=MAX_HEADER_BYTES, tags=200)
_MD5 = re.compile(r"[0-9a-f]{32}")
_FILE_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+-]{0,254}")


def check_file_name(name: str) -> str:
    """Return `name` if it has no path and is safe on every system, or raise ProtocolError."""
    if not _FILE_NAME.fullmatch(name) or ".." in name:
        raise ProtocolError("invalid file name")
    return name


def _read_header(header: bytes) -> SizeQuery | Upload:
    root = parse(header, "data_server_request", limits=_LIMITS, closed=False)
    if root.child("get_file_size"):
        return SizeQuery(check_file_name(root.name_of("get_file_size")))
    upload = root.child("file_upload")
    info = upload.child("file_info") if upload else None
    if upload is None or info is None or upload.child("data") is None:
        raise ProtocolError("the request is neither an upload nor a file size query")
    return _checked(
        Upload(
            name=check_file_name(info.name_of()),
            max_nbytes=_size(info, "max_nbytes"),
            nbytes=_size(upload, "nbytes"),
            md5=upload.text_of("md5_cksum").lower(),
            offset=_size(upload, "offset"),
        )
    )


def _size(element: Element, tag: str) -> int:
    number = element.integer_of(tag, -1, maximum=MAX_EXACT_INT)
    if number < 0:
        raise ProtocolError(f"<{tag}> is missing or invalid")
    return number


def _checked(upload: Upload) -> Upload:
    if not upload.offset <= upload.nbytes <= upload.max_nbytes:
        raise ProtocolError("the upload's offset, size and maximum size are inconsistent")
    if not _MD5.fullmatch(upload.md5):
        raise ProtocolError("<md5_cksum> is missing or invalid")
    return upload


def write_upload_reply(reply: UploadReply) -> bytes:
    """Serialise an upload reply. Send it as text/plain with HTTP status 200."""
    out = XmlWriter()
    with out.element("data_server_reply"):
        out.integer("status", reply.status)
        if reply.file_size is not None:
            out.integer("file_size", reply.file_size)
        if reply.message:
            out.text("message", reply.message, max_bytes=MAX_MESSAGE_BYTES)
    return bytes(out)
