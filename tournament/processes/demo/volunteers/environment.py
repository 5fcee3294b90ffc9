"""The demo's own settings and data folder, which keep it apart from any real site."""

from __future__ import annotations

import fcntl
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from django.core.management.base import CommandError

from pacman_engine.runtime.images import default_var
from tournament.core import env

FOLDER_NAME = "demo-volunteers"
_IGNORED_PREFIXES = (
    *("DATABASE_URL", "CELERY_", "SECRET_KEY", "SITE_URL", "BEHIND_PROXY", "EMAIL_", "OIDC_"),
    *("SAML_", "REGISTRATION", "SANDBOX", "PYMW_OFFICIAL_", "VOLUNTEER_"),
)
"""Prefixes of the variables that would connect the demo to a real site's data or services."""
_SETTINGS = {
    "DJANGO_SETTINGS_MODULE": "tournament.settings",
    "DEBUG": "1",
    "WEB_HOST": "127.0.0.1",
    "PYMW_INTERFACE": "boinc",
    "WHOLE_MATCHES": "0",  # Trial matches would compete with the clients for the CPU.
    "VOLUNTEER_POLL": "5",
    "VOLUNTEER_MOST_PER_CPU": "5",
    "VOLUNTEER_RELIABLE_AFTER": "2",
    "VOLUNTEER_REPLAY_PERCENT": "0",
}
_LOCK_NAME = "lock"
_KEPT = (_LOCK_NAME, "secret_key", "broker")
"""The entries of the data folder that this process is already using when it empties the folder."""


def use_demo_settings() -> None:
    """Replace the site's settings in the environment with the demo's.

    The demo's data folder is a subfolder of the site's. Only the runtime images are shared.
    """
    site_folder = env.private_directory("VAR_DIR", default_var())
    env.exported_path("IMAGES_DIR", site_folder / "images")
    for name in [name for name in os.environ if name.startswith(_IGNORED_PREFIXES)]:
        del os.environ[name]
    for name, value in {**_SETTINGS, "VAR_DIR": str(site_folder / FOLDER_NAME)}.items():
        env.export(name, value)


@contextmanager
def locked(folder: Path) -> Iterator[None]:
    """Lock the demo's data folder. Raise CommandError if another demo is using it."""
    with (folder / _LOCK_NAME).open("a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise CommandError(
                f"Another demo is already running in {folder}. Stop it first.", returncode=2
            ) from None
        yield


def delete_earlier_run(folder: Path) -> None:
    if folder.name != FOLDER_NAME:
        raise CommandError(f"{folder} is not the demo's data folder.", returncode=2)
    for path in folder.iterdir():
        if path.name in _KEPT:
            continue
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink()
