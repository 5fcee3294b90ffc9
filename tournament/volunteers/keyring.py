"""The current and previous public keys that verify the signature of the volunteer app.

The keys are stored in one file, which `manage.py boinc_release` writes. The file contains no
private key.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import write_atomically

FORMAT = "boinc-keyring/1"


class UnusableKeyring(Exception):
    """The public key file is unreadable or invalid. `str()` includes its path."""


@dataclass(frozen=True)
class Keyring:
    """The project's current public key, and the signatures that link previous keys to it.

    `public_key` is empty until a key has been set. `introductions` maps the text of each previous
    public key to a signature of the current key, made with that previous key.
    """

    public_key: str = ""
    introductions: Mapping[str, str] = field(default_factory=dict)


def keyring() -> Keyring:
    """Return the keys currently on disk. Raise UnusableKeyring if the file is invalid."""
    path = keyring_path()
    try:
        stat = path.stat()
    except FileNotFoundError:
        return Keyring()
    return _read(path, stat.st_mtime_ns, stat.st_ino)


def keyring_path() -> Path:
    return Path(settings.VAR) / "boinc" / "public_keys.json"


def save_keyring(keys: Keyring) -> None:
    """Replace the key file atomically. Running processes pick up the change automatically."""
    path = keyring_path()
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    content = {
        "format": FORMAT,
        "public_key": keys.public_key,
        "introductions": dict(keys.introductions),
    }
    write_atomically(path, json.dumps(content, indent=1).encode("ascii"))


@lru_cache(maxsize=2)
def _read(path: Path, changed: int, inode: int) -> Keyring:
    try:
        content = json.loads(path.read_text("ascii"))
        if content["format"] != FORMAT:
            raise ValueError(f"unknown format {content['format']!r}")
        return Keyring(str(content["public_key"]), dict(content["introductions"]))
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise UnusableKeyring(f"{path} is not a valid public key file: {error}") from error
