"""A standalone BOINC project: one folder shared by a server and any number of PyMW programs.

The folder contains:

- `project.json`: the name and the settings.
- `project.sqlite3`: the database.
- `keys/`: secret keys, readable only by the owner.
- `files/`: the files that clients download.
- `uploads/`: the outputs that clients upload.
"""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import shutil
from collections.abc import Mapping
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any, Final

from pymw_bridge.atomic_file import open_atomic, write_atomically
from pymw_bridge.boinc.protocol.account_rpc import check_master_url
from pymw_bridge.boinc.protocol.upload import check_file_name
from pymw_bridge.boinc.rows import AppFile, InputFile
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.signing import SigningKey
from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.store import StoreUnavailable

__all__ = ["Project", "ProjectError", "default_folder"]

FORMAT: Final = "pymw-boinc-project/1"
_FIXED = {"name", "master_url", "secret", "public_key", "key_signatures", "programs"}
_TUNABLE = {
    field.name: type(field.default) for field in fields(ProjectSettings) if field.name not in _FIXED
}


class ProjectError(Exception):
    """The folder is not a usable project. The message explains how to fix the problem."""


def default_folder() -> Path:
    return Path(os.environ.get("PYMW_BOINC_PROJECT") or "var/boinc")


@dataclass(frozen=True, slots=True)
class Project:
    """An open standalone project. Close it after use. Several instances can share one folder."""

    folder: Path
    settings: ProjectSettings
    store: SqliteStore

    @classmethod
    def create(
        cls, folder: str | os.PathLike[str], *, name: str, master_url: str, **settings: Any
    ) -> Project:
        """Create a project with new keys and open it.

        `settings` are fields of `ProjectSettings`. `believe_all` defaults to True, because the
        operator gives keys only to their own machines. Raises ProjectError if the folder already
        contains a project, or the name or URL is invalid.
        """
        path = Path(folder).absolute()
        _check(name, master_url)
        if (path / "project.json").exists():
            raise ProjectError(f"{path} already contains a project")
        with _as_project_error(path):
            for part in ("files", "uploads", "keys"):
                (path / part).mkdir(parents=True, exist_ok=True)
            _make_keys(path / "keys")
            _write_settings(path, name, master_url, {"believe_all": True, **settings})
        return cls.open(path)

    @classmethod
    def open(cls, folder: str | os.PathLike[str] | None = None) -> Project:
        """Open the project in `folder` or `default_folder()`, or raise ProjectError."""
        path = Path(folder or default_folder()).absolute()
        with _as_project_error(path):
            settings = _read_settings(path)
            return cls(path, settings, SqliteStore(path / "project.sqlite3"))

    @property
    def uploads(self) -> Path:
        return self.folder / "uploads"

    @property
    def files(self) -> Path:
        return self.folder / "files"

    def locate(self, file: InputFile | AppFile) -> Path:
        return self.files / file.name

    def store_file(self, name: str, source: Path | bytes) -> Path:
        """Store a file in the download folder and return its path.

        An existing file is assumed to have the same content.

        Raises ValueError if `name` is not a plain file name.
        """
        path = self.files / check_file_name(name)
        if not path.exists():
            with open_atomic(path) as file:
                if isinstance(source, bytes):
                    file.write(source)
                else:
                    with source.open("rb") as original:
                        shutil.copyfileobj(original, file)
        return path

    def signing_key(self) -> SigningKey:
        """Load the private code-signing key.

        Raises ProjectError if it is missing, for example because it is kept offline.
        """
        path = self.folder / "keys" / "code_sign"
        try:
            return SigningKey.load(path.read_bytes())
        except (OSError, ValueError) as error:
            raise ProjectError(f"cannot read the signing key {path}: {error}") from error

    def close(self) -> None:
        self.store.close()


def _check(name: str, master_url: str) -> None:
    if not name.strip() or len(name.encode()) > 200 or not name.isprintable() or "<" in name:
        raise ProjectError(
            f"{name!r} is not a valid project name: use 1 to 200 bytes of printable text, without"
            " '<'"
        )
    try:
        check_master_url(master_url)
    except ValueError as error:
        raise ProjectError(str(error)) from error


def _make_keys(folder: Path) -> None:
    folder.chmod(0o700)
    key = SigningKey.generate()
    for name, content in (("code_sign", key.dump()), ("secret", secrets.token_hex(32).encode())):
        write_atomically(folder / name, content)
    (folder / "code_sign_public").write_text(key.public_text, "ascii")


def _write_settings(folder: Path, name: str, master_url: str, settings: Mapping[str, Any]) -> None:
    content = {"format": FORMAT, "name": name, "master_url": master_url, "settings": settings}
    _checked_settings(settings)
    text = json.dumps(content, indent=2, ensure_ascii=False) + "\n"
    write_atomically(folder / "project.json", text.encode())


def _read_settings(folder: Path) -> ProjectSettings:
    path = folder / "project.json"
    if not path.exists():
        raise ProjectError(
            f"there is no project in {folder}; create one with `python -m pymw_bridge.boinc serve"
            f" --dir {folder}`"
        )
    content = json.loads(path.read_text("utf-8"))
    if not isinstance(content, dict) or content.get("format") != FORMAT:
        raise ProjectError(
            f"{path} is not in the format {FORMAT}; it was written by another program or another"
            " version of PyMW"
        )
    _check(content["name"], content["master_url"])
    keys = folder / "keys"
    return ProjectSettings(
        name=content["name"],
        master_url=content["master_url"],
        secret=bytes.fromhex((keys / "secret").read_text("ascii")),
        public_key=(keys / "code_sign_public").read_text("ascii"),
        **_checked_settings(content["settings"]),
    )


def _checked_settings(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy of the settings. Raises ValueError for an unknown name or a wrong type."""
    for name, value in settings.items():
        kind = _TUNABLE.get(name)
        if kind is None:
            raise ValueError(f"unknown setting {name!r}")
        if type(value) is not kind and not (kind is float and type(value) is int):
            raise ValueError(f"the setting {name!r} must be of type {kind.__name__}")
    return dict(settings)


@contextlib.contextmanager
def _as_project_error(folder: Path) -> Any:
    try:
        yield
    except (OSError, KeyError, TypeError, ValueError, StoreUnavailable) as error:
        raise ProjectError(f"the project in {folder} cannot be used: {error}") from error
