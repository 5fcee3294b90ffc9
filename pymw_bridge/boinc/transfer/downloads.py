"""Look-up of the files behind download URLs, and parsing of HTTP Range headers.

Public files are found by name. Private files also need a token, which is valid only while the
corresponding result is in progress.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from pymw_bridge.boinc.protocol.upload import check_file_name
from pymw_bridge.boinc.protocol.xml_reader import ProtocolError
from pymw_bridge.boinc.rows import AppFile, InputFile
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import ServerState
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.transfer.compression import SUFFIX, compressed_copy
from pymw_bridge.boinc.transfer.tokens import constant_time_equal, download_token

__all__ = ["ByteRange", "Download", "Downloads", "parse_range"]


@dataclass(frozen=True, slots=True)
class Download:
    """A file that a client may download. HTTP caches must not store a `private` file."""

    path: Path
    nbytes: int
    private: bool


class Downloads:
    """Finds downloadable files. `locate` returns a file's path or raises FileNotFoundError."""

    def __init__(
        self, store: Store, settings: ProjectSettings, locate: Callable[[InputFile | AppFile], Path]
    ) -> None:
        self._store = store
        self._settings = settings
        self._locate = locate

    def public(self, name: str) -> Download | None:
        """Return the app file, public input file or gzipped copy with this name, or None.

        May raise StoreUnavailable.
        """
        if not _is_valid_name(name):
            return None
        found = self._download(self._store.public_file(name))
        if found is None and name.endswith(SUFFIX):
            original = self._download(self._store.public_file(name.removesuffix(SUFFIX)))
            copy = original and compressed_copy(original.path)
            return Download(copy, copy.stat().st_size, private=False) if copy else None
        return found

    def gzipped_nbytes(self, file: InputFile | AppFile) -> int:
        """Return the size of a public file's gzipped copy, or 0 if there is no smaller copy."""
        try:
            copy = compressed_copy(self._locate(file))
            nbytes = copy.stat().st_size if copy else 0
        except FileNotFoundError:
            return 0
        return nbytes if nbytes < file.nbytes else 0

    def private(self, result_name: str, token: str, name: str) -> Download | None:
        """Return a result's input file if the token is valid and the result is in progress.

        May raise StoreUnavailable.
        """
        if not constant_time_equal(token, download_token(self._settings.secret, result_name)):
            return None
        assignment = self._store.results_named([result_name]).get(result_name)
        if assignment is None or assignment.result.server_state is not ServerState.IN_PROGRESS:
            return None
        workunit = assignment.workunit.id
        files = self._store.input_files([workunit]).get(workunit, ())
        return self._download(next((file for file in files if file.name == name), None))

    def _download(self, file: InputFile | None) -> Download | None:
        if file is None:
            return None
        try:
            path = self._locate(file)
            return Download(path, path.stat().st_size, file.private)
        except FileNotFoundError:
            return None


@dataclass(frozen=True, slots=True)
class ByteRange:
    """The byte range of a file to send in response to a GET request, with the HTTP status code."""

    status: int
    start: int
    end: int  # exclusive

    def content_range(self, nbytes: int) -> str:
        """Return the value of the Content-Range header, or "" if the whole file is sent."""
        if self.status == 206:
            return f"bytes {self.start}-{self.end - 1}/{nbytes}"
        return f"bytes */{nbytes}" if self.status == 416 else ""


_RANGE = re.compile(r"bytes=(?:([0-9]{1,18})-([0-9]{1,18})?|-([0-9]{1,18}))", re.ASCII)


def parse_range(nbytes: int, header: str) -> ByteRange:
    """Parse an HTTP Range header for a file of `nbytes` bytes.

    A missing or unsupported header, such as one with several ranges or other units, selects the
    whole file with status 200. A range outside the file selects no bytes, with status 416.
    """
    match = _RANGE.fullmatch(header.strip())
    if match is None:
        return ByteRange(200, 0, nbytes)
    first, last, suffix = match.groups()
    start = max(0, nbytes - int(suffix)) if suffix else int(first)
    end = min(nbytes, int(last) + 1) if last else nbytes
    if last and int(last) < int(first):
        return ByteRange(200, 0, nbytes)  # invalid range, so ignore the header
    return ByteRange(206, start, end) if start < end else ByteRange(416, 0, 0)


def _is_valid_name(name: str) -> bool:
    try:
        return bool(check_file_name(name))
    except ProtocolError:
        return False
