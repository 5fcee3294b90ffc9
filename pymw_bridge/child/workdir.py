"""The temporary working directory for a task that has data files."""

from __future__ import annotations

import os

TYPE_CHECKING = False
if TYPE_CHECKING:
    Files = tuple[tuple[str, str], ...]


class FilesDirectory:
    """Context manager that runs a task in a new directory with copies of its data files.

    The files are copied rather than linked, so that a task cannot change the master's originals. If
    the task has no data files, the working directory does not change.
    """

    def __init__(self, files: Files, directory: str) -> None:
        self._files = files
        self._directory = directory
        self._home = -1

    def __enter__(self) -> None:
        if not self._files:
            return
        import shutil

        os.mkdir(self._directory, 0o700)
        for path, name in self._files:
            shutil.copyfile(path, os.path.join(self._directory, name))
        # A descriptor stays valid if the directory is renamed or removed.
        self._home = os.open(".", os.O_RDONLY)
        os.chdir(self._directory)

    def __exit__(self, *_exc: object) -> None:
        if not self._files:
            return
        import shutil

        if self._home >= 0:
            os.fchdir(self._home)
            os.close(self._home)
        shutil.rmtree(self._directory, ignore_errors=True)
