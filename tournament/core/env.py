"""Helpers that read settings from environment variables.

Each value comes from the variable NAME, or from the file whose path is in NAME_FILE. An invalid
value raises ImproperlyConfigured immediately, with a message that describes the expected format.
"""

from __future__ import annotations

import os
import re
import secrets
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from django.core.exceptions import ImproperlyConfigured

from tournament.core.exclusive_file import create_exclusively

_YES = frozenset({"1", "true", "yes", "on"})
_NO = frozenset({"", "0", "false", "no", "off"})
_variables: Mapping[str, str] = os.environ


def use_only(variables: Mapping[str, str]) -> None:
    """Read settings from `variables`, not the environment. Call before importing the settings."""
    global _variables
    _variables = variables


def text(name: str, default: str = "") -> str:
    """Return the environment variable `name`, or `default` if it is not set.

    `name` + "_FILE" may instead name a file with the value, which is stripped of whitespace.
    """
    path = _variables.get(f"{name}_FILE")
    if path is None:
        return _variables.get(name, default)
    if name in _variables:
        raise ImproperlyConfigured(f"Set {name} or {name}_FILE, not both.")
    try:
        return Path(path).read_text("utf-8").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise ImproperlyConfigured(
            f"Cannot read the file named in {name}_FILE: {error}."
        ) from error


def flag(name: str, default: bool = False) -> bool:
    """Read a boolean variable: 1, true, yes or on for True; 0, false, no, off or "" for False."""
    value = text(name, "1" if default else "0").strip().lower()
    if value not in _YES | _NO:
        raise ImproperlyConfigured(f"{name} must be 1 or 0, not {value!r}.")
    return value in _YES


def number(name: str, default: int, *, minimum: int = 0, maximum: int = 2**31) -> int:
    """Read an integer variable that must be between `minimum` and `maximum`, inclusive."""
    value = text(name, str(default)).strip()
    if not value.isascii() or not value.isdigit() or not minimum <= int(value) <= maximum:
        raise ImproperlyConfigured(
            f"{name} must be a whole number from {minimum} to {maximum}, not {value!r}."
        )
    return int(value)


def optional_number(name: str, *, minimum: int, maximum: int) -> int | None:
    return number(name, minimum, minimum=minimum, maximum=maximum) if text(name).strip() else None


def choice(name: str, default: str, choices: Sequence[str]) -> str:
    """Read a variable that must be one of `choices`, ignoring case."""
    value = text(name, default).strip().lower()
    if value not in choices:
        raise ImproperlyConfigured(f"{name} must be one of {', '.join(choices)}, not {value!r}.")
    return value


def names(name: str, default: Sequence[str] = ()) -> list[str]:
    return [word.strip() for word in text(name, ",".join(default)).split(",") if word.strip()]


def origin(name: str, default: str) -> str:
    """Read the URL of a site: a scheme, a host and an optional port, without a trailing slash."""
    value = (text(name).strip() or default).rstrip("/")
    if "@" in value:  # The value is not repeated, because it may contain a password.
        raise ImproperlyConfigured(f"{name} must not contain a username or password.")
    try:
        url = urlsplit(value)
        is_valid = url.scheme in ("http", "https") and bool(url.hostname) and url.port != 0
    except ValueError:
        is_valid = False
    if not is_valid or re.search(r"[\s,\\]", value):
        raise ImproperlyConfigured(
            f"{name} must be a URL such as https://contest.example, not {value!r}."
        )
    if value.partition("://")[2] != url.netloc:
        raise ImproperlyConfigured(
            f"{name} must end after the host name or port, as in {url.scheme}://{url.netloc}. The "
            "site cannot be served under a path, so give it a host name or port of its own."
        )
    return value


def time_zone(name: str, default: str) -> str:
    """Read a variable that must be the name of a time zone installed on this machine."""
    value = text(name, default)
    try:
        ZoneInfo(value)
    except (ZoneInfoNotFoundError, ValueError, OSError) as error:
        raise ImproperlyConfigured(
            f"{name} must be a time zone such as Europe/Berlin, not {value!r}."
        ) from error
    return value


def private_directory(name: str, default: Path) -> Path:
    """Read a variable as a directory path, and create the directory with mode 0700 if needed."""
    path = Path(text(name) or default).expanduser().absolute()
    try:
        path.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as error:
        raise ImproperlyConfigured(
            f"Cannot create the directory named in {name}: {error}."
        ) from error
    return path


def optional_path(name: str) -> Path | None:
    """Read a variable as an absolute path, which need not exist. Return None if it is empty."""
    value = text(name).strip()
    return Path(value).expanduser().absolute() if value else None


def exported_path(name: str, default: Path) -> Path:
    """Read a variable as a path, and export the absolute path for libraries and child processes."""
    path = Path(text(name) or default).expanduser().absolute()
    export(name, str(path))
    return path


def export(name: str, value: str) -> None:
    """Set an environment variable for libraries that read it directly and for child processes."""
    os.environ[name] = value
    os.environ.pop(f"{name}_FILE", None)


def bearer_token(name: str) -> str:
    """Read an optional secret that clients send in an HTTP Authorization header."""
    value = text(name).strip()
    if value and not re.fullmatch(r"[!-~]{16,}", value):
        raise ImproperlyConfigured(
            f"{name} must be at least 16 ASCII characters long, without spaces. "
            "To generate one, run: openssl rand -hex 32"
        )
    return value


def secret_key(name: str, path: Path) -> str:
    """Return the secret key in the variable `name`, or else in the file `path`.

    If neither exists, the file is created with a random key.
    """
    value = text(name)
    if value:
        if len(value) < 32:
            raise ImproperlyConfigured(f"{name} must be at least 32 characters long.")
        return value
    if not path.exists():
        with suppress(FileExistsError):  # Processes that start together all read the first key.
            create_exclusively(path, secrets.token_urlsafe(64).encode())
    return path.read_text("ascii").strip()
