"""The public keys of the project: what app versions are signed with, now and formerly.

One file, which `manage.py boinc_release` writes. The private key is no business of the web server.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import write_whole

FORMAT = "boinc-keyring/1"


class UnusableKeyring(Exception):
    """The file is none of ours; `str()` names it."""


@dataclass(frozen=True)
class Keyring:
    """`public_key` is the key in use, "" before there is one; `introductions` has, by the text of
    each former key, the signature by which its holder introduces the key in use."""

    public_key: str = ""
    introductions: Mapping[str, str] = field(default_factory=dict)


def keyring() -> Keyring:
    """The keys as they are on disk now. Raises UnusableKeyring."""
    path = keyring_path()
    try:
        about = path.stat()
    except FileNotFoundError:
        return Keyring()
    return _read(path, about.st_mtime_ns, about.st_ino)


def keyring_path() -> Path:
    return Path(settings.VAR) / "boinc" / "public_keys.json"


def save_keyring(keys: Keyring) -> None:
    """Replaces the file in one go; running processes notice."""
    path = keyring_path()
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    content = {
        "format": FORMAT,
        "public_key": keys.public_key,
        "introductions": dict(keys.introductions),
    }
    write_whole(path, json.dumps(content, indent=1).encode("ascii"))


@lru_cache(maxsize=2)
def _read(path: Path, changed: int, inode: int) -> Keyring:
    try:
        content = json.loads(path.read_text("ascii"))
        if content["format"] != FORMAT:
            raise ValueError(f"unknown format {content['format']!r}")
        return Keyring(str(content["public_key"]), dict(content["introductions"]))
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise UnusableKeyring(f"{path} is not a valid public key file: {error}") from error
