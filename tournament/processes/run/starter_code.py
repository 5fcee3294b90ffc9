"""Reading `--starter-code`. It is not stored, and this module needs no database."""

from __future__ import annotations

from tournament.classroom.similarity.starter_files import StarterFiles, read_starter_files
from tournament.classroom.submission_downloads.contents import DownloadError
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options

NO_STARTER_CODE = StarterFiles(frozenset(), [], [])


def read_starter_code(options: Options) -> StarterFiles:
    """Read the files that the similarity check ignores. Raises RunError.

    A path that contains submissions or references is an error, as they would be ignored too.
    """
    found = []
    for path in options.starter_code:
        for compared in (*options.submissions, *options.references):
            if compared.resolve().is_relative_to(path.resolve()):
                raise RunError(
                    f"--starter-code: {path} includes {compared}. Give only the files that you "
                    "handed out."
                )
        try:
            found.append(read_starter_files(path, [options.out, options.private_folder]))
        except DownloadError as error:
            raise RunError(f"--starter-code: {error}") from error
    return StarterFiles(
        frozenset().union(*(one.fingerprints for one in found)),
        [name for one in found for name in one.files],
        [note for one in found for note in one.notes],
    )
