"""The `run` command's private folder, with its database, its lock and the files for each team."""

from __future__ import annotations

import fcntl
import hashlib
import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from pacman_engine.teams.library import Library
from pymw_bridge.atomic_file import write_atomically
from tournament.processes.run import output
from tournament.processes.run.errors import RunError
from tournament.web.static_report.folder import check_folder, is_report

FORMAT = "pacman-run/1"


@dataclass(frozen=True)
class PrivateFolder:
    """The paths inside a private folder, and the record of its most recent tournament."""

    path: Path

    @property
    def data(self) -> Path:
        """The folder for the database and the file store, which serves as the site's `VAR_DIR`."""
        return self.path / "data"

    @property
    def teams(self) -> Path:
        return self.path / "teams"

    @property
    def similarity(self) -> Path:
        return self.path / "similarity"

    @property
    def log(self) -> Path:
        return self.path / "run.log"

    @property
    def skipped(self) -> Path:
        return self.path / "skipped.txt"

    @property
    def marks(self) -> Path:
        return self.path / "marks.csv"

    @property
    def incomplete_marks(self) -> Path:
        """The file that replaces `marks` while this computer has failed at a check or pairing."""
        return self.path / "marks-incomplete.csv"

    @property
    def earlier(self) -> Path:
        return self.path / "earlier"

    @property
    def lock(self) -> Path:
        """The lock file. It is created first, so it also marks the folder as a private folder."""
        return self.path / "run.lock"

    def keep_library(self, library: Library) -> None:
        """Save the course's library for `verify --archives`, keeping its earlier versions."""
        (self.path / "libraries").mkdir(exist_ok=True)
        write_atomically(self.path / "libraries" / f"{library.sha256}.zip", library.to_zip())

    @contextmanager
    def keeping_earlier(self, path: Path) -> Iterator[None]:
        """Copy a file to `earlier/`, named after its time, unless the block leaves it as it was.

        The copy is made first, so that an interruption loses nothing.
        """
        old = path.read_bytes() if path.is_file() else b""
        copies = self.earlier.glob(f"{path.stem}-*")
        if not old or any(one.read_bytes() == old for one in copies):
            yield
            return
        written = datetime.fromtimestamp(path.stat().st_mtime).astimezone()
        digest = hashlib.sha256(old).hexdigest()[:6]
        copy = self.earlier / f"{path.stem}-{written:%Y-%m-%d-%H%M%S}-{digest}{path.suffix}"
        self.earlier.mkdir(exist_ok=True)
        write_atomically(copy, old)
        yield
        if path.is_file() and path.read_bytes() == old:
            copy.unlink()
        else:
            output.write(f"Kept the earlier {path.name} as {copy}")

    def tournament_for(self, inputs: str) -> int | None:
        """Return the primary key of the most recent tournament, or None if its inputs differ.

        `inputs` is a digest of the current teams and settings.
        """
        try:
            record = json.loads((self.data / "run.json").read_bytes())
        except FileNotFoundError, ValueError:
            return None  # The caller starts a new tournament, which reuses all results.
        return record["tournament"] if record.get("inputs") == inputs else None

    def record(self, inputs: str, tournament: int) -> None:
        record = {"format": FORMAT, "inputs": inputs, "tournament": tournament}
        write_atomically(self.data / "run.json", json.dumps(record).encode())


@contextmanager
def claim_folders(out: Path, private: Path) -> Iterator[PrivateFolder]:
    """Check both output folders, then create and lock the private one. Both paths are absolute.

    Raises RunError or FolderError if a folder holds other files or another `run` command is using
    it.
    """
    folder = PrivateFolder(private)
    if private.is_relative_to(out):
        raise RunError(
            f"The private folder {private} must be outside {out}. Otherwise, publishing the report "
            "would also publish the students' code."
        )
    if out.is_relative_to(private):
        raise RunError(f"The report folder {out} must be outside the private folder {private}.")
    check_folder(out)
    if not folder.lock.exists():
        _check_unused(out, private)
        private.mkdir(mode=0o700, parents=True, exist_ok=True)
        private.chmod(0o700)
    with folder.lock.open("a") as file:
        try:
            fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except (BlockingIOError, PermissionError) as error:
            raise RunError(
                f"Another run is using {private}. Wait until it has finished, or choose another "
                "--out folder."
            ) from error
        yield folder


def _check_unused(out: Path, private: Path) -> None:
    if private.is_file() or any(not one.name.startswith(".") for one in private.glob("*")):
        raise RunError(
            f"{private} already holds other files. Choose a new or empty folder with --private."
        )
    if is_report(out):
        raise RunError(
            f"{out} holds a report, but its results are not in {private}. Give the report's "
            "private folder with --private, or choose another --out folder."
        )
