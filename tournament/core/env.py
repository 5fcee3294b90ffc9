"""Reading the environment: each value from NAME or from the file that NAME_FILE names.

A wrong value raises ImproperlyConfigured at once, with a sentence that says what to write instead.
"""

from __future__ import annotations

import os
import secrets
from collections.abc import Sequence
from pathlib import Path
from tempfile import NamedTemporaryFile
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from django.core.exceptions import ImproperlyConfigured

_YES = frozenset({"1", "true", "yes", "on"})
_NO = frozenset({"", "0", "false", "no", "off"})


def text(name: str, default: str = "") -> str:
    """The value of NAME, or the stripped content of the file NAME_FILE, or the default."""
    path = os.environ.get(f"{name}_FILE")
    if path is None:
        return os.environ.get(name, default)
    if name in os.environ:
        raise ImproperlyConfigured(f"Set {name} or {name}_FILE, not both.")
    try:
        return Path(path).read_text("utf-8").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise ImproperlyConfigured(
            f"Cannot read the file named in {name}_FILE: {error}."
        ) from error


def flag(name: str, default: bool = False) -> bool:
    """A switch: 1, true, yes, on or 0, false, no, off (or empty)."""
    value = text(name, "1" if default else "0").strip().lower()
    if value not in _YES | _NO:
        raise ImproperlyConfigured(f"{name} must be 1 or 0, not {value!r}.")
    return value in _YES


def number(name: str, default: int, *, least: int = 0, most: int = 2**31) -> int:
    """A whole number between `least` and `most`, both included."""
    value = text(name, str(default)).strip()
    if not value.isascii() or not value.isdigit() or not least <= int(value) <= most:
        raise ImproperlyConfigured(
            f"{name} must be a whole number from {least} to {most}, not {value!r}."
        )
    return int(value)


def choice(name: str, default: str, choices: Sequence[str]) -> str:
    """One of the given words."""
    value = text(name, default).strip().lower()
    if value not in choices:
        raise ImproperlyConfigured(f"{name} must be one of {', '.join(choices)}, not {value!r}.")
    return value


def names(name: str, default: Sequence[str] = ()) -> list[str]:
    """Words separated by commas; empty ones are left out."""
    return [word.strip() for word in text(name, ",".join(default)).split(",") if word.strip()]


def time_zone(name: str, default: str) -> str:
    """The name of a time zone that this machine knows."""
    value = text(name, default)
    try:
        ZoneInfo(value)
    except (ZoneInfoNotFoundError, ValueError, OSError) as error:
        raise ImproperlyConfigured(
            f"{name} must be a time zone such as Europe/Berlin, not {value!r}."
        ) from error
    return value


def private_directory(name: str, default: Path) -> Path:
    """A directory that only this user can enter; made when it is missing."""
    path = Path(text(name) or default).expanduser().absolute()
    try:
        path.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as error:
        raise ImproperlyConfigured(
            f"Cannot create the directory named in {name}: {error}."
        ) from error
    return path


def shared_path(name: str, default: Path) -> Path:
    """The path NAME; also set in the environment, for whatever this process imports or starts."""
    path = Path(text(name) or default).expanduser().absolute()
    share(name, str(path))
    return path


def share(name: str, value: str) -> None:
    """Let libraries that read NAME themselves, and whatever this process starts, find `value`."""
    os.environ[name] = value
    os.environ.pop(f"{name}_FILE", None)


def secret_key(name: str, path: Path) -> str:
    """The value of NAME, or else the key kept in the file `path`, made on the first call."""
    value = text(name)
    if value:
        if len(value) < 32:
            raise ImproperlyConfigured(f"{name} must be at least 32 characters long.")
        return value
    if not path.exists():
        _make_key(path)
    return path.read_text("ascii").strip()


def _make_key(path: Path) -> None:
    # Linked into place: of several processes that start together one wins, and all read its key.
    with NamedTemporaryFile("w", dir=path.parent, encoding="ascii") as file:  # mode 0600
        file.write(secrets.token_urlsafe(64))
        file.flush()
        os.fsync(file.fileno())
        try:
            os.link(file.name, path)
        except FileExistsError:
            return
