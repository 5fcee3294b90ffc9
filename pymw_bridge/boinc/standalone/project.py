"""A stand-alone project: one folder that a server and any number of programs share.

`project.json` says what it is called and how it behaves, `project.sqlite3` what is going on,
`keys/` holds what nobody else may read, `files/` what clients download, `uploads/` what they sent.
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

from pymw_bridge.atomic_file import replacing, write_whole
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
    """A folder is no usable project; the text says what to do."""


def default_folder() -> Path:
    """Where programs look for a project: PYMW_BOINC_PROJECT, else `var/boinc` here."""
    return Path(os.environ.get("PYMW_BOINC_PROJECT") or "var/boinc")


@dataclass(frozen=True, slots=True)
class Project:
    """An open project. Close it when done; several may be open on one folder at a time."""

    folder: Path
    settings: ProjectSettings
    store: SqliteStore

    @classmethod
    def create(
        cls, folder: str | os.PathLike[str], *, name: str, master_url: str, **settings: Any
    ) -> Project:
        """Make a project with new keys and open it.

        `settings` are fields of `ProjectSettings`; unless told otherwise every host is believed
        (`believe_all`), since keys are given to one's own machines. ProjectError if there is a
        project already, or a name or address will not do.
        """
        place = Path(folder).absolute()
        _check(name, master_url)
        if (place / "project.json").exists():
            raise ProjectError(f"{place} already contains a project")
        with _complaints(place):
            for part in ("files", "uploads", "keys"):
                (place / part).mkdir(parents=True, exist_ok=True)
            _make_keys(place / "keys")
            _write_settings(place, name, master_url, {"believe_all": True, **settings})
        return cls.open(place)

    @classmethod
    def open(cls, folder: str | os.PathLike[str] | None = None) -> Project:
        """Open the project in a folder (`default_folder`). ProjectError if there is none."""
        place = Path(folder or default_folder()).absolute()
        with _complaints(place):
            settings = _read_settings(place)
            return cls(place, settings, SqliteStore(place / "project.sqlite3"))

    @property
    def uploads(self) -> Path:
        """The folder of outputs."""
        return self.folder / "uploads"

    @property
    def files(self) -> Path:
        """The folder of what clients download."""
        return self.folder / "files"

    def locate(self, file: InputFile | AppFile) -> Path:
        """Where an input file or a file of an app version is."""
        return self.files / file.name

    def keep(self, name: str, source: Path | bytes) -> Path:
        """Put a file where clients find it; a name that exists already means the same content.

        ValueError for a name that is no plain file name.
        """
        place = self.files / check_file_name(name)
        if not place.exists():
            with replacing(place) as file:
                if isinstance(source, bytes):
                    file.write(source)
                else:
                    with source.open("rb") as original:
                        shutil.copyfileobj(original, file)
        return place

    def signing_key(self) -> SigningKey:
        """The private key of app versions. ProjectError if it was taken to another machine."""
        place = self.folder / "keys" / "code_sign"
        try:
            return SigningKey.load(place.read_bytes())
        except (OSError, ValueError) as error:
            raise ProjectError(f"cannot read the signing key {place}: {error}") from error

    def close(self) -> None:
        """Close the database."""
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
        write_whole(folder / name, content)
    (folder / "code_sign_public").write_text(key.public_text, "ascii")


def _write_settings(folder: Path, name: str, master_url: str, settings: Mapping[str, Any]) -> None:
    content = {"format": FORMAT, "name": name, "master_url": master_url, "settings": settings}
    _tuned(settings)
    text = json.dumps(content, indent=2, ensure_ascii=False) + "\n"
    write_whole(folder / "project.json", text.encode())


def _read_settings(folder: Path) -> ProjectSettings:
    place = folder / "project.json"
    if not place.exists():
        raise ProjectError(
            f"there is no project in {folder}; create one with `python -m pymw_bridge.boinc serve"
            f" --dir {folder}`"
        )
    content = json.loads(place.read_text("utf-8"))
    if not isinstance(content, dict) or content.get("format") != FORMAT:
        raise ProjectError(
            f"{place} is not in the format {FORMAT}; it was written by another program or another"
            " version of PyMW"
        )
    _check(content["name"], content["master_url"])
    keys = folder / "keys"
    return ProjectSettings(
        name=content["name"],
        master_url=content["master_url"],
        secret=bytes.fromhex((keys / "secret").read_text("ascii")),
        public_key=(keys / "code_sign_public").read_text("ascii"),
        **_tuned(content["settings"]),
    )


def _tuned(settings: Mapping[str, Any]) -> dict[str, Any]:
    """The settings, if all of them exist and have the right kind; else ValueError."""
    for name, value in settings.items():
        kind = _TUNABLE.get(name)
        if kind is None:
            raise ValueError(f"unknown setting {name!r}")
        if type(value) is not kind and not (kind is float and type(value) is int):
            raise ValueError(f"the setting {name!r} must be of type {kind.__name__}")
    return dict(settings)


@contextlib.contextmanager
def _complaints(folder: Path) -> Any:
    """Turn what goes wrong with a folder into a ProjectError."""
    try:
        yield
    except (OSError, KeyError, TypeError, ValueError, StoreUnavailable) as error:
        raise ProjectError(f"the project in {folder} cannot be used: {error}") from error
