"""Cache of the machine code compiled from runtime images. Each machine compiles its own copy.

Loading machine code means trusting it completely. Code is therefore loaded only from a folder that
no other user can write to, and the file name identifies the machine that it was compiled for.
"""

from __future__ import annotations

import hashlib
import os
import platform
import stat
import sys
from collections.abc import Callable
from pathlib import Path

from pymw_bridge.atomic_file import write_atomically
from pymw_bridge.interpreter.images import Image

_MACHINE_ID = Path("/etc/machine-id")
_PROCESSOR = Path("/proc/cpuinfo")


def folder_for(image: Image) -> Path:
    """Return the cache folder: beside the image, but on Windows always in the user's home.

    Other Windows folders may be writable by other users.
    """
    if sys.platform == "win32" and not _is_in_home(image.path):
        return Path.home() / "AppData" / "Local" / "pymw" / "compiled"
    return image.path.parent / "compiled"


def path_of(image: Image, settings: str, folder: Path) -> Path:
    """Return the cache path for the image's machine code.

    `settings` describes everything else that the code depends on, such as the wasmtime version.
    """
    return folder / f"{image.sha256[:32]}-{_fingerprint(settings)}.code"


def load_or_make(path: Path, make: Callable[[], bytes]) -> bool:
    """Write `make()` to `path` unless it is cached. Return True if the file is safe to load.

    Return False if the folder is not private or the file cannot be written. The caller must then
    compile the image without using the cache.
    """
    if is_private(path):
        return True
    if not _ensure_private_folder(path.parent):
        return False
    try:
        write_atomically(path, make())
    except OSError:
        return False
    return True


def is_private(path: Path) -> bool:
    """Return True if the file exists and only the current user can write to it and its folder."""
    return _is_owned(path.parent, stat.S_ISDIR) and _is_owned(path, stat.S_ISREG)


def _ensure_private_folder(folder: Path) -> bool:
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError:
        return False
    return _is_owned(folder, stat.S_ISDIR)


def _is_owned(path: Path, kind: Callable[[int], bool]) -> bool:
    try:
        status = path.lstat()
    except OSError:
        return False
    if not kind(status.st_mode):
        return False
    if sys.platform == "win32":  # Other users cannot access the home folder.
        return _is_in_home(path)
    return status.st_uid == os.geteuid() and not status.st_mode & 0o022


def _is_in_home(path: Path) -> bool:
    return path.resolve().is_relative_to(Path.home().resolve())


def _fingerprint(settings: str) -> str:
    parts = [settings, platform.system(), platform.machine(), _read(_MACHINE_ID), _flags()]
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:16]


def _flags() -> str:
    wanted = ("flags", "Features", "model name", "CPU part")
    lines = [line for line in _read(_PROCESSOR).splitlines() if line.startswith(wanted)]
    return "\n".join(dict.fromkeys(lines))


def _read(path: Path) -> str:
    try:
        return path.read_text("utf-8", "replace")
    except OSError:
        return ""
