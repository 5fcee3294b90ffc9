"""Small file systems in memory, which exist only in the campaign's own mount namespace."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

_INSIDE = "CAMPAIGN_NAMESPACE"
_SIZE = "size=4g"  # More than the site's reserve. Only what is written takes memory.
_MAX_REMOUNTS = 2000


def enter_own_namespace(module: str) -> None:
    """Replace this process with one that runs `module` and whose mounts nobody else sees."""
    if os.environ.get(_INSIDE) != str(os.getpid()):
        os.environ[_INSIDE] = str(os.getpid())
        as_root = ["--map-root-user"] if os.geteuid() else []
        command = [sys.executable, "-u", "-m", module, *sys.argv[1:]]
        os.execvp("unshare", ["unshare", "--mount", *as_root, *command])


class Volume:
    def __init__(self, path: Path) -> None:
        assert os.environ.get(_INSIDE) == str(os.getpid())
        self.path = path
        path.mkdir(mode=0o700, parents=True, exist_ok=True)
        options = f"{_SIZE},nr_inodes=500k,mode=700"
        subprocess.run(["mount", "-t", "tmpfs", "-o", options, "campaign", path], check=True)

    def fill(self) -> None:
        self._remount(f"size={shutil.disk_usage(self.path).used + (8 << 20)}")
        self.keep_full()

    def keep_full(self) -> None:
        """Take the space that has been freed, as the program that filled a real disk would."""
        with suppress(OSError), (self.path / "filler").open("ab", buffering=0) as file:
            while file.write(bytes(4096)):
                pass

    def make_read_only(self) -> None:
        self._remount("ro")

    def repair(self) -> None:
        self._remount(f"rw,{_SIZE}")
        (self.path / "filler").unlink(missing_ok=True)

    def clean(self) -> None:
        for entry in self.path.iterdir():
            shutil.rmtree(entry, ignore_errors=True) if entry.is_dir() else entry.unlink(True)

    def unmount(self) -> None:
        subprocess.run(["umount", "--lazy", self.path], check=True)

    def _remount(self, options: str) -> None:
        """The kernel refuses to make a file system read-only while a file is open for writing."""
        command = ["mount", "-o", f"remount,{options}", str(self.path)]
        tries = (subprocess.run(command, capture_output=True) for _ in range(_MAX_REMOUNTS))
        assert any(done.returncode == 0 for done in tries), command
