"""Reading reference solutions from a download, and the zip in which their code is stored.

The stored zip has `index.json` with the format and the names, and `NUMBER.json` with the texts of
each solution's files. It is no team's archive, so nothing can play it. This module does not use the
database.
"""

from __future__ import annotations

import hashlib
import io
import json
import zipfile
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple

from pacman_engine.teams.upload.canonical_zip import parse_archive
from pacman_engine.teams.upload.unzip import megabytes
from tournament.classroom.submission_downloads.contents import (
    Download,
    DownloadError,
    TooManySubmissions,
)
from tournament.classroom.submission_downloads.limits import DownloadLimits
from tournament.classroom.submission_downloads.reader import read_downloads
from tournament.core.plurals import counted, listed

from .code_selection import select_agents
from .fingerprints import Files

FORMAT = "pacman-references/1"
MAX_SOLUTIONS, MAX_CODE = 2_000, 100_000_000
_INDEX = "index.json"
_SPLIT = "Split it into several files."


class Packed(NamedTuple):
    """The zip to store, the number of its solutions, and messages about what it lacks."""

    data: bytes
    solutions: int
    notes: list[str]


@dataclass(frozen=True)
class SolutionZip:
    """The `Solutions` in a stored zip."""

    version: object
    locate: Callable[[], Path | BinaryIO]

    def names(self) -> dict[int, str]:
        return dict(self._index()["names"])

    def paths(self) -> dict[int, list[str]]:
        """Return every path at which each solution was found. Earlier releases stored none."""
        return dict(self._index().get("paths", []))

    def left_out(self) -> list[tuple[str, str]]:
        """Return the path of each file or folder that is not compared in full, with the reason."""
        return [(path, reason) for path, reason in self._index().get("left_out", [])]

    def code(self, numbers: Collection[int] | None = None) -> Iterator[tuple[int, Files]]:
        with zipfile.ZipFile(self.locate()) as archive:
            for number in self.names() if numbers is None else numbers:
                yield number, json.loads(archive.read(f"{number}.json"))

    def _index(self) -> dict[str, Any]:
        with zipfile.ZipFile(self.locate()) as archive:
            return dict(json.loads(archive.read(_INDEX)))


def pack_solutions(path: Path, exclude: Sequence[Path] = ()) -> Packed:
    """Read the solutions in anything that an import of submissions reads. Raises DownloadError.

    Identical solutions are kept once.
    """
    buffer, numbers, cut = io.BytesIO(), dict[str, int](), set[int]()
    distinct, size = dict[bytes, int](), 0
    with zipfile.ZipFile(buffer, "w") as archive:

        def save(data: bytes) -> None:
            nonlocal size
            selection = select_agents(parse_archive(data))
            text, new = json.dumps(selection.files).encode(), len(distinct)
            number = distinct.setdefault(hashlib.sha256(text).digest(), new)
            numbers[hashlib.sha256(data).hexdigest()] = number
            if number == new:
                if (size := size + len(text)) > MAX_CODE:
                    raise DownloadError(
                        f"{path.name} has over {megabytes(MAX_CODE)} of code. {_SPLIT}"
                    )
                _write(archive, f"{number}.json", text)
                cut.update([number] if selection.cut else [])

        download = _read(path, exclude, save)
        names = {numbers[team.sha256]: team.name for team in reversed(download.teams)}
        _write(archive, _INDEX, json.dumps({"format": FORMAT, "names": sorted(names.items())}))
    notes = []
    if skipped := [one.path for one in download.skipped]:
        notes.append(
            f"Skipped {counted(len(skipped), 'item')} in {path.name}: {listed(skipped)}. The first "
            f"one's reason is: {download.skipped[0].reason}"
        )
    if long := [name for number, name in sorted(names.items()) if number in cut]:
        notes.append(f"Too long to be compared in full: {listed(long)}.")
    return Packed(buffer.getvalue(), len(names), notes)


def _write(archive: zipfile.ZipFile, name: str, data: str | bytes) -> None:
    """Entries have no date, so that the same solutions give the same file."""
    archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED)


def _read(path: Path, exclude: Sequence[Path], save: Callable[[bytes], None]) -> Download:
    limits = DownloadLimits(submissions=MAX_SOLUTIONS)
    try:
        download = read_downloads(
            [path], exclude=exclude, save=save, download_limits=limits, any_main=True
        )
    except TooManySubmissions as error:
        raise DownloadError(
            f"{path.name} has over {MAX_SOLUTIONS:,} solutions. {_SPLIT}"
        ) from error
    if not download.teams:
        reason = "".join(f" {one.path}: {one.reason}" for one in download.skipped[:1])
        raise DownloadError(f"{path.name} contains no solution with an agent.{reason}")
    return download
