"""The zip in which the code of reference solutions is stored.

It has `index.json` with the format, names and paths, `NUMBER.json` with the texts of each
solution's files, and `left_out.json` with the paths that are not compared in full. Earlier releases
stored no paths of either kind. The zip is no team's archive, so nothing can play it. This module
does not use the database.
"""

from __future__ import annotations

import hashlib
import io
import json
import zipfile
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple

from pacman_engine.teams.upload.sizes import format_size
from tournament.classroom.submission_downloads.contents import DownloadError, TooManySubmissions
from tournament.classroom.submission_downloads.limits import DownloadLimits
from tournament.core.plurals import counted, listed

from .code_selection import ENGINE_FILE, UNUSED
from .fingerprints import Files
from .reference_reader import ReferenceReader, Solution

FORMAT = "pacman-references/1"
MAX_SOLUTIONS, MAX_CODE = 2_000, 200_000_000
_INDEX, _LEFT_OUT = "index.json", "left_out.json"
_MAX_EXAMPLES = 3
_SPLIT = "Split it into several files."


class Packed(NamedTuple):
    """A zip of reference solutions, their number, and notes on the files that were left out."""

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
        """Map each solution's number to the paths where it was found. Old zips have no paths."""
        return dict(self._index().get("paths", []))

    def left_out(self) -> list[tuple[str, str]]:
        """Return the path of each file or folder that is not compared in full, with the reason."""
        with zipfile.ZipFile(self.locate()) as archive:
            rows = json.loads(archive.read(_LEFT_OUT)) if _LEFT_OUT in archive.namelist() else []
        return [(path, reason) for path, reason in rows]

    def checksums(self) -> set[tuple[int, int]]:
        """Return each solution's (CRC, size), to recognise the same code under other names."""
        with zipfile.ZipFile(self.locate()) as archive:
            code = (one for one in archive.infolist() if one.filename not in (_INDEX, _LEFT_OUT))
            return {(one.CRC, one.file_size) for one in code}

    def code(self, numbers: Collection[int] | None = None) -> Iterator[tuple[int, Files]]:
        with zipfile.ZipFile(self.locate()) as archive:
            for number in self.names() if numbers is None else numbers:
                yield number, json.loads(archive.read(f"{number}.json"))

    def _index(self) -> dict[str, Any]:
        with zipfile.ZipFile(self.locate()) as archive:
            return dict(json.loads(archive.read(_INDEX)))


def pack_solutions(path: Path, exclude: Sequence[Path] = (), encoding: str = "") -> Packed:
    """Pack the reference solutions in a file or folder into a zip. Raises DownloadError.

    Every format of a submission import is accepted. Identical solutions are kept once. Raises
    NotUnicode if names are neither Unicode nor in `encoding`.
    """
    reader = ReferenceReader(path, exclude, DownloadLimits(submissions=MAX_SOLUTIONS), encoding)
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        try:
            names, paths = _write_solutions(archive, reader.solutions(), path.name)
        except TooManySubmissions as error:
            raise DownloadError(
                f"{path.name} has over {MAX_SOLUTIONS:,} solutions. {_SPLIT}"
            ) from error
        left_out = reader.left_out()
        if not names:
            reasons = "".join(f" {where}: {reason}" for where, reason in left_out[:_MAX_EXAMPLES])
            raise DownloadError(f"{path.name} contains no solution with an agent.{reasons}")
        index = {"format": FORMAT, "names": list(names.items()), "paths": list(paths.items())}
        _write(archive, _INDEX, json.dumps(index))
        _write(archive, _LEFT_OUT, json.dumps(left_out))
    return Packed(buffer.getvalue(), len(names), _notes(path.name, left_out))


def _write_solutions(
    archive: zipfile.ZipFile, solutions: Iterable[Solution], title: str
) -> tuple[dict[int, str], dict[int, list[str]]]:
    """Write each distinct solution to `archive`. Return their names and paths, by number."""
    names, paths = dict[int, str](), dict[int, list[str]]()
    numbers, size = dict[bytes, int](), 0
    for solution in solutions:
        text = json.dumps(solution.files).encode()
        number = numbers.setdefault(hashlib.sha256(text).digest(), len(numbers))
        paths.setdefault(number, []).append(solution.path)
        if number not in names:
            if (size := size + len(text)) > MAX_CODE:
                raise DownloadError(f"{title} has over {format_size(MAX_CODE)} of code. {_SPLIT}")
            names[number] = solution.name
            _write(archive, f"{number}.json", text)
    return names, paths


def _notes(title: str, left_out: Sequence[tuple[str, str]]) -> list[str]:
    notes = []
    if rows := [row for row in left_out if row[1] not in (UNUSED, ENGINE_FILE)]:
        notes.append(
            f"Left out all or part of {counted(len(rows), 'item')} in {title}: "
            f"{listed([path for path, _ in rows])}. The reason for {rows[0][0]}: {rows[0][1]}"
        )
    if unused := [path for path, reason in left_out if reason == UNUSED]:
        notes.append(
            f"Left out {counted(len(unused), 'Python file')} in {title} that no agent imports: "
            f"{listed(unused, _MAX_EXAMPLES)}."
        )
    return notes


def _write(archive: zipfile.ZipFile, name: str, data: str | bytes) -> None:
    """Write an entry without a date, so that the same solutions give the same zip."""
    archive.writestr(zipfile.ZipInfo(name), data, zipfile.ZIP_DEFLATED)
