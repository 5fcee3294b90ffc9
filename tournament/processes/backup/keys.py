"""The keys in a backup, and the rules for putting them back."""

from __future__ import annotations

import hmac
import os
from collections.abc import Iterator, Mapping
from pathlib import Path

from django.conf import settings

from pymw_bridge.atomic_file import write_atomically
from tournament.classroom.lti import keys as lti
from tournament.core import env
from tournament.volunteers import private_keys
from tournament.volunteers.keyring import keyring_path

SECRET_KEY, KEYRING, SIGNING_KEY = "keys/secret_key", "keys/public_keys.json", "keys/signing-key"
LTI_KEY = "keys/lti.key"
_SAML = {"keys/saml.key": "SAML_KEY", "keys/saml.crt": "SAML_CERTIFICATE"}
MAX_SIZE = 1_000_000


def fingerprint(secret_key: str) -> str:
    """Return a value that identifies a secret key without revealing it."""
    return hmac.new(secret_key.encode(), b"pacman-backup", "sha256").hexdigest()


def collect(*, with_signing_key: bool) -> tuple[dict[str, bytes], list[str]]:
    """Return the secret keys by their name in the backup, and a note on each key left out."""
    found, notes = {}, []
    if env.text("SECRET_KEY"):
        notes.append("SECRET_KEY is a setting, so it is not in the backup. Keep a copy of it.")
    else:
        found[SECRET_KEY] = settings.SECRET_KEY.encode()
    for name, variable in _SAML.items():
        if os.environ.get(f"{variable}_FILE"):
            found[name] = f"{env.text(variable)}\n".encode()
        elif env.text(variable):
            notes.append(f"{variable} is a setting, so it is not in the backup. Keep a copy of it.")
    if lti.key_path().exists():
        found[LTI_KEY] = lti.key_path().read_bytes()
    if keyring_path().exists():
        found[KEYRING] = keyring_path().read_bytes()
        path = private_keys.default_path()
        if with_signing_key and os.access(path, os.R_OK):
            found[SIGNING_KEY] = path.read_bytes()
        else:
            notes.append("The volunteer app's private key is not in the backup. Keep a copy of it.")
    return found, notes


def install(found: Mapping[str, bytes], secret_key_fingerprint: str, suffix: str) -> list[str]:
    """Put the keys of a backup in place, and return warnings about those that need attention.

    A different key in `VAR_DIR` is kept, with `suffix` added to its name. No key outside `VAR_DIR`
    is replaced.
    """
    key_file = Path(settings.VAR, "secret_key")
    if SECRET_KEY in found:
        _replace(key_file, found[SECRET_KEY], suffix)
    _replace(keyring_path(), found.get(KEYRING), suffix)
    _replace(lti.key_path(), found.get(LTI_KEY), suffix)
    warnings = list(_check_saml(found))
    if fingerprint(env.secret_key("SECRET_KEY", key_file)) != secret_key_fingerprint:
        advice = "Unset SECRET_KEY" if SECRET_KEY in found else "Set SECRET_KEY to the old key"
        warnings.append(
            "The site's secret key differs from the one that the backup was made with. Sessions, "
            "links in emails, calendar subscriptions and volunteers' account keys will not work. "
            f"{advice}, then restart the site."
        )
    if SIGNING_KEY in found and not _install_signing_key(found[SIGNING_KEY]):
        warnings.append(
            f"The volunteer app's private key was not written to {private_keys.default_path()}, "
            f"which holds another key or is not writable. {_how_to_extract(SIGNING_KEY)}"
        )
    return warnings


def _replace(path: Path, content: bytes | None, suffix: str) -> None:
    old = path.read_bytes() if path.exists() else None
    if old == content:
        return
    if old is not None:
        write_atomically(path.with_name(path.name + suffix), old)
    if content is None:
        path.unlink()
        return
    path.parent.mkdir(mode=0o700, exist_ok=True)
    write_atomically(path, content)


def _install_signing_key(content: bytes) -> bool:
    path = private_keys.default_path()
    try:
        if not path.exists():
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_atomically(path, content)
        return path.read_bytes() == content
    except OSError:
        return False


def _check_saml(found: Mapping[str, bytes]) -> Iterator[str]:
    for name, variable in _SAML.items():
        if name in found and found[name].strip() != env.text(variable).strip().encode():
            yield (
                f"{variable} is unset or differs from the one in the backup. "
                f"{_how_to_extract(name)}"
            )


def _how_to_extract(name: str) -> str:
    return f"To get it from the backup, run: tar -xOf FILE {name}"
