"""What a download address leads to, and which part of a file a client asks for.

Public files are found by their names. Private ones need a token, which lives and dies with the
result that they are for.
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
from pymw_bridge.boinc.transfer.compressed import SUFFIX, compressed
from pymw_bridge.boinc.transfer.tokens import download_token, same

__all__ = ["Download", "Downloads", "Part", "part_of"]


@dataclass(frozen=True, slots=True)
class Download:
    """A file that a client may have. `private` ones must not be kept by caches on the way."""

    path: Path
    nbytes: int
    private: bool


class Downloads:
    """The files of a project. `locate` says where a file lies; FileNotFoundError if nowhere."""

    def __init__(
        self, store: Store, settings: ProjectSettings, locate: Callable[[InputFile | AppFile], Path]
    ) -> None:
        self._store = store
        self._settings = settings
        self._locate = locate

    def public(self, name: str) -> Download | None:
        """A program or public input file, or the compressed copy of one; None if there is none.

        May raise StoreUnavailable.
        """
        if not _is_name(name):
            return None
        found = self._download(self._store.public_file(name))
        if found is None and name.endswith(SUFFIX):
            original = self._download(self._store.public_file(name.removesuffix(SUFFIX)))
            copy = original and compressed(original.path)
            return Download(copy, copy.stat().st_size, private=False) if copy else None
        return found

    def gzipped_nbytes(self, file: InputFile | AppFile) -> int:
        """The size of the compressed copy of a public file; 0 if there is none that is smaller."""
        try:
            copy = compressed(self._locate(file))
            nbytes = copy.stat().st_size if copy else 0
        except FileNotFoundError:
            return 0
        return nbytes if nbytes < file.nbytes else 0

    def private(self, result_name: str, token: str, name: str) -> Download | None:
        """An input file of a result that its host is computing; None for anything else.

        May raise StoreUnavailable.
        """
        if not same(token, download_token(self._settings.secret, result_name)):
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
class Part:
    """An answer to a GET: its HTTP status, and which bytes of the file, from `start` to `end`."""

    status: int
    start: int
    end: int  # exclusive

    def content_range(self, nbytes: int) -> str:
        """The header Content-Range; "" for a whole file."""
        if self.status == 206:
            return f"bytes {self.start}-{self.end - 1}/{nbytes}"
        return f"bytes */{nbytes}" if self.status == 416 else ""


_RANGE = re.compile(r"bytes=(?:([0-9]{1,18})-([0-9]{1,18})?|-([0-9]{1,18}))", re.ASCII)


def part_of(nbytes: int, wanted: str) -> Part:
    """What a header `Range: wanted` asks of a file of `nbytes` bytes.

    The whole file (200) if there is no such header, or one that is not understood: several ranges,
    other units. 416, no bytes, if the range lies outside.
    """
    match = _RANGE.fullmatch(wanted.strip())
    if match is None:
        return Part(200, 0, nbytes)
    first, last, suffix = match.groups()
    start = max(0, nbytes - int(suffix)) if suffix else int(first)
    end = min(nbytes, int(last) + 1) if last else nbytes
    if last and int(last) < int(first):
        return Part(200, 0, nbytes)  # not a range: the header does not count
    return Part(206, start, end) if start < end else Part(416, 0, 0)


def _is_name(name: str) -> bool:
    try:
        return bool(check_file_name(name))
    except ProtocolError:
        return False
