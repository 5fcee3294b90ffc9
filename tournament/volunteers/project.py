"""The settings, app names and file locations of this site's BOINC project."""

from __future__ import annotations

from pathlib import Path

from django.conf import settings
from django.db.models import Exists, Q

from pacman_engine.runtime.versions import VERSIONS
from pymw_bridge.boinc.rows import AppFile, InputFile
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.transfer.compression import compress
from pymw_bridge.boinc.transfer.downloads import Downloads
from pymw_bridge.boinc.transfer.uploads import Uploads
from pymw_bridge.interpreter.constants import WASMTIME
from tournament.core.files import runtime_images, store

from .account_keys import project_secret
from .boinc_store import DjangoStore
from .keyring import keyring
from .models import TAB, AppVersion, Host
from .selectors import admitted, online_filter

PREFIX = "/boinc/"
APP_NAME, FRIENDLY_NAME = "pacman", "Pacman matches"
APPS = {version: APP_NAME if version == "1" else f"{APP_NAME}_{version}" for version in VERSIONS}
"""The BOINC app name for each engine version, so that hosts get only jobs that they can play."""
_WITHOUT_PROGRAM = frozenset({"1"})
"""Engine versions whose runtime images can run the teams' code but cannot play a job on
their own.
"""
DAY = 86_400.0


def project_settings() -> ProjectSettings:
    """Return the settings for `pymw_bridge.boinc`. Raise UnusableKeyring for a bad key file."""
    keys = keyring()
    return ProjectSettings(
        name=settings.VOLUNTEER_PROJECT_NAME,
        master_url=f"{settings.SITE_URL}{PREFIX}",
        secret=project_secret(),
        public_key=keys.public_key,
        key_signatures=keys.introductions,
        programs=programs(),
        quorum=settings.VOLUNTEER_QUORUM,
        reliable_after=settings.VOLUNTEER_RELIABLE_AFTER,
        replay_share=settings.VOLUNTEER_REPLAY_PERCENT / 100,
        horizon=float(settings.VOLUNTEER_HORIZON),
        most_per_cpu=settings.VOLUNTEER_MOST_PER_CPU,
        daily_quota=settings.VOLUNTEER_DAILY_QUOTA,
        next_rpc_delay=float(settings.VOLUNTEER_POLL),
        purge_delay=settings.VOLUNTEER_KEEP_DAYS * DAY,
    )


def native_app(wasmtime: str = WASMTIME) -> str:
    """Return the BOINC app name of the volunteer app that embeds this wasmtime version.

    That app contains no game code, because each job's runtime image provides the game.
    """
    return f"{APP_NAME}_wasmtime_{wasmtime.replace('.', '_')}"


def programs() -> dict[str, tuple[str, ...]]:
    """Map the BOINC app to which each engine version's jobs go to the app that computes them."""
    return {
        app: () if version in _WITHOUT_PROGRAM else (native_app(),) for version, app in APPS.items()
    }


def playable_apps() -> set[str]:
    """Return the names of the BOINC apps whose jobs volunteers can currently compute.

    This requires either a published program for BOINC clients, or an online volunteer who computes
    in a web browser.
    """
    tabs = Host.objects.filter(online_filter(), admitted("user"), platform=TAB, distrusted="")
    usable = AppVersion.objects.filter(~Q(platform=TAB) | Exists(tabs), deprecated=False).order_by()
    published = set(usable.values_list("app_name", flat=True))
    return {app for app, choices in programs().items() if published.intersection(choices)}


def master_url() -> str:
    """Return the URL that clients attach to, which is the home page. `/boinc/` works as well."""
    return f"{settings.SITE_URL}/"


def uploads_folder() -> Path:
    return Path(settings.VAR) / "boinc" / "uploads"


def uploads() -> Uploads:
    return Uploads(uploads_folder(), DjangoStore(), project_settings())


def downloads() -> Downloads:
    return Downloads(DjangoStore(), project_settings(), locate)


def locate(file: InputFile | AppFile) -> Path:
    """Return the path of a file that clients download. Raise FileNotFoundError if it is missing."""
    try:
        return store.path(file.sha256)
    except store.Missing as error:
        image = runtime_images.store().get(file.sha256)
        if image is None:
            raise FileNotFoundError(file.name) from error
        return image.path


def stage(file: InputFile, content: bytes | Path) -> None:
    """Store an input file where `locate` can find it, unless the file already exists.

    Sticky files, which hosts cache, are also compressed, because every host downloads them.
    """
    store.touch(file.sha256)  # Pruning must not delete the file before its workunit is saved.
    try:
        path = locate(file)
    except FileNotFoundError:
        store.put(content if isinstance(content, bytes) else content.read_bytes())
        path = locate(file)
    if file.sticky:
        compress(path)
