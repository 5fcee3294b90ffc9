"""The build folder of the volunteer app, which contains executables for several platforms.

The manifest `worker.json` lists the files by BOINC platform name, with their SHA-256 digests and,
after signing, their signatures.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path, PurePosixPath
from typing import Any, Final

from pymw_bridge.atomic_file import PUBLIC, write_atomically

__all__ = ["DEFAULT_PLATFORM", "MANIFEST_NAME", "UnusableFolder", "WorkerFile", "WorkerFolder"]

MANIFEST_NAME: Final = "worker.json"
FORMAT: Final = "pymw-worker/1"
DEFAULT_PLATFORM: Final = "x86_64-pc-linux-gnu"
"""The platform assumed for a single executable that has no manifest."""
_PLATFORM = re.compile(r"(?=.{1,80}$)[a-z0-9_]+(-[a-z0-9_]+)*", re.ASCII)


class UnusableFolder(Exception):
    """The build folder or executable cannot be used. The message explains the fix."""


@dataclass(frozen=True, slots=True)
class WorkerFile:
    """A file of the volunteer app.

    `open_name` is the logical name under which the executable opens the file. It is "" for the
    executable itself.
    """

    path: str
    open_name: str
    sha256: str
    signature: str = ""


@dataclass(frozen=True, slots=True)
class WorkerFolder:
    """A build of the volunteer app for one or more platforms.

    `files` maps each platform to its files, with the executable first. `wasmtime` is the version of
    the bundled wasmtime library, or "" if there is no library.
    """

    folder: Path
    wasmtime: str
    files: Mapping[str, tuple[WorkerFile, ...]]

    @classmethod
    def read(cls, folder: Path) -> WorkerFolder:
        """Read a build. Raises UnusableFolder for an invalid manifest or a changed file."""
        try:
            content = json.loads((folder / MANIFEST_NAME).read_text("utf-8"))
            if content["format"] != FORMAT:
                raise UnusableFolder(
                    f"{folder / MANIFEST_NAME} was written by another version of this software. "
                    "Run `make worker` again."
                )
            found = {name: tuple(map(_file, files)) for name, files in content["files"].items()}
            worker = cls(folder, str(content["wasmtime"]), found)
        except FileNotFoundError as error:
            raise UnusableFolder(
                f"There is no {MANIFEST_NAME} in {folder}. Specify the folder created by `make "
                "worker`. If that command was interrupted, run it again to resume the build."
            ) from error
        except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
            raise UnusableFolder(
                f"{folder / MANIFEST_NAME} is damaged. Run `make worker` again."
            ) from error
        worker._check()
        return worker

    @classmethod
    def at(cls, path: Path, platform: str | None = None) -> WorkerFolder:
        """Load a build folder, or treat a single executable as a build for one platform.

        The platform of an executable defaults to `DEFAULT_PLATFORM`. Raises UnusableFolder or
        OSError if the path is not usable.
        """
        if path.is_dir():
            if platform is not None:
                raise UnusableFolder(
                    "Do not use --platform with a folder. When you publish a folder, the apps "
                    "for all the platforms in it are published."
                )
            return cls.read(path)
        platform = platform or DEFAULT_PLATFORM
        if not _PLATFORM.fullmatch(platform):
            raise UnusableFolder(
                f"{platform!r} is not a valid BOINC platform name (example: {DEFAULT_PLATFORM})."
            )
        return cls(path.parent, "", {platform: (WorkerFile(path.name, "", _sha256_of(path)),)})

    def signed(self, sign: Callable[[Path], str]) -> WorkerFolder:
        """Return a copy of this build in which every file has the signature computed by `sign`."""
        files = {
            platform: tuple(
                replace(one, signature=sign(self.folder / one.path)) for one in platform_files
            )
            for platform, platform_files in self.files.items()
        }
        return replace(self, files=files)

    def write(self) -> None:
        """Write the manifest `worker.json`. The listed files must already be in the folder."""
        files = {
            platform: [asdict(one) for one in platform_files]
            for platform, platform_files in self.files.items()
        }
        content = {"format": FORMAT, "wasmtime": self.wasmtime, "files": files}
        text = json.dumps(content, indent=2, sort_keys=True) + "\n"
        write_atomically(self.folder / MANIFEST_NAME, text.encode(), PUBLIC)

    def _check(self) -> None:
        for platform, platform_files in self.files.items():
            if (
                not _PLATFORM.fullmatch(platform)
                or [one.open_name for one in platform_files].count("") != 1
            ):
                raise UnusableFolder(
                    f"{self.folder / MANIFEST_NAME} is damaged. Run `make worker` again."
                )
            for one in platform_files:
                self._check_file(one)

    def _check_file(self, file: WorkerFile) -> None:
        path = self.folder / file.path
        try:
            found = _sha256_of(path)
        except OSError as error:
            raise UnusableFolder(f"{path} cannot be read: {error.strerror}.") from error
        if found != file.sha256:
            raise UnusableFolder(f"{path} has changed since it was built. Build or copy it again.")


def _sha256_of(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def _file(content: Any) -> WorkerFile:
    file = WorkerFile(**content)
    path = PurePosixPath(file.path)
    if path.is_absolute() or ".." in path.parts or not all(map(_is_text, asdict(file).values())):
        raise ValueError(file.path)
    return file


def _is_text(value: Any) -> bool:
    return isinstance(value, str)
