"""Reading `--references`, other people's solutions for the similarity check, without a database."""

from __future__ import annotations

import io
from functools import partial
from pathlib import Path
from typing import NamedTuple

from tournament.classroom.similarity.reference_zips import SolutionZip, pack_solutions
from tournament.classroom.similarity.references import NO_REFERENCES, References, Solutions
from tournament.classroom.submission_downloads.agent_files import is_main_name
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options


class GivenReferences(NamedTuple):
    solutions: References
    notes: list[str]


NONE_GIVEN = GivenReferences(NO_REFERENCES, [])


def read_references(options: Options) -> GivenReferences:
    """Read the solutions into memory, without storing them. Raises RunError."""
    sources: dict[int, tuple[str, Solutions]] = {}
    notes, own = [], [*options.submissions, options.out, options.private_folder]
    for number, path in enumerate(dict.fromkeys(one.resolve() for one in options.references)):
        if path in (one.resolve() for one in own):
            raise RunError(f"--references: {path} belongs to this run. Give other people's code.")
        try:
            packed = pack_solutions(path, exclude=own, encoding=options.encoding)
        except DownloadError as error:
            raise RunError(f"--references: {error}") from error
        sources[number] = _title(path), SolutionZip(None, partial(io.BytesIO, packed.data))
        notes += packed.notes
    return GivenReferences(References(sources), notes)


def _title(path: Path) -> str:
    """Return a solution's file name, or "folder/name" for a generic name such as myTeam.py."""
    return f"{path.parent.name}/{path.name}" if is_main_name(path.name) else path.name
