"""A Git repository from which a test's operator clones and pulls."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

from tests.live_site import ROOT

UMASK = "umask 027"
"""Makes a clone unreadable for the image's user. One mask for all clones shares the build cache."""


class Repository:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.url = shlex.quote(str(folder))
        subprocess.run(["git", "init", "--quiet", "--bare", "-b", "main", folder], check=True)

    def add_checkout(self) -> None:
        """Commit the files of this checkout, including uncommitted changes."""
        self._commit(ROOT)

    def add_release(self, commit: str) -> None:
        """Commit the files of an earlier commit of this checkout."""
        files = self.folder.with_name(commit)
        files.mkdir()
        archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "-x"], input=archive, cwd=files, check=True)
        self._commit(files)

    def add_lines(self, name: str, lines: str) -> None:
        """Commit a change that only appends `lines` to the file `name`."""
        files = self.folder.with_name("changed")
        files.mkdir()
        self._git(files, "checkout-index", "--all")
        with (files / name).open("a") as file:
            file.write(lines)
        self._commit(files)

    def _commit(self, files: Path) -> None:
        self._git(files, "add", "--all")
        self._git(files, "commit", "--quiet", "--no-gpg-sign", "--message=Release")

    def _git(self, files: Path, *arguments: str) -> None:
        author = ["-c", "user.name=Test", "-c", "user.email=test@uni.example"]
        command = ["git", f"--git-dir={self.folder}", f"--work-tree={files}", *author, *arguments]
        subprocess.run(command, cwd=files, check=True)
