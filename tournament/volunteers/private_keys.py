"""The files that store the private key with which the volunteer app is signed."""

from __future__ import annotations

import os
from pathlib import Path

from django.conf import settings
from platformdirs import user_config_path

from pymw_bridge.atomic_file import PUBLIC, write_atomically
from pymw_bridge.boinc.signing import SigningKey, UnusableKey
from tournament.core.exclusive_file import create_exclusively
from tournament.volunteers.keyring import keyring
from tournament.volunteers.services.releases import CannotRelease

_OTHER_KEY_ADVICE = (
    "Name the site's private key with --key. If that key is on another machine or is lost, see "
    "'Keep the signing key offline' or 'Replace the signing key' in docs/machines.md."
)


def default_path() -> Path:
    return user_config_path("pacman-tournament", appauthor=False) / "signing-key"


def public_path(path: Path) -> Path:
    return path.with_name(f"{path.name}.pub")


def create_key(path: Path) -> SigningKey:
    """Create a private key at `path`, with its public key beside it.

    Raise CannotRelease if either file exists. An interruption leaves no incomplete key.
    """
    _check_location(path)
    for file in (path, public_path(path)):
        if os.path.lexists(file):
            raise CannotRelease(f"{file} already exists, and a key is never replaced.")
    key = SigningKey.generate()
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    create_exclusively(path, key.dump())
    write_atomically(public_path(path), key.public_text.encode(), PUBLIC)
    return key


def find_site_key(path: Path) -> SigningKey | None:
    """Return the private key in the file `path`, or None if no file and no site key exist yet.

    Raise CannotRelease if the file is not a key, or if the site uses a key that is not in the file.
    """
    _check_location(path)
    in_use = keyring().public_key.strip()
    try:
        key = SigningKey.load(path.read_bytes())
    except FileNotFoundError:
        if in_use:
            raise CannotRelease(
                f"The site already uses a signing key, but {path} does not exist. "
                f"{_OTHER_KEY_ADVICE}"
            ) from None
        return None
    except UnusableKey as error:
        raise CannotRelease(f"{path} is not a signing key: {error}.") from error
    if in_use and in_use != key.public_text.strip():
        raise CannotRelease(f"{path} is not the key that the site uses. {_OTHER_KEY_ADVICE}")
    return key


def _check_location(path: Path) -> None:
    if path.resolve().is_relative_to(settings.VAR.resolve()):
        raise CannotRelease(
            f"The web server can read {settings.VAR}. Store the private key somewhere else."
        )
