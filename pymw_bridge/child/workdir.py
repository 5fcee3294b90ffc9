"""The workers' temporary directory, and the working directory of a task with data files."""

from __future__ import annotations

import errno
import os
import stat

TYPE_CHECKING = False
if TYPE_CHECKING:
    Files = tuple[tuple[str, str], ...]

DIRECTORY_REMOVED = "directory-removed"
"""The `TaskError.code` of a task that missed a file after its working directory was removed."""


def ensure_directory(path: str | os.PathLike[str]) -> None:
    """Create a private temporary directory unless it exists. Call this before every use.

    Systems remove old entries from `/tmp`, and another user could then take the name. Files in the
    directory are unpickled, so PermissionError is raised unless this user owns it.
    """
    try:
        found = os.lstat(path)
    except FileNotFoundError:
        os.makedirs(path, 0o700, exist_ok=True)
        found = os.lstat(path)
    if not stat.S_ISDIR(found.st_mode) or found.st_uid != os.geteuid():
        raise PermissionError(errno.EACCES, "Not a directory of this user", os.fspath(path))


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
