"""This site as a BOINC project: its settings, and where its files lie."""

from __future__ import annotations

from pathlib import Path

from django.conf import settings
from django.db.models import Exists, Q

from pacman_engine.versions import VERSIONS
from pymw_bridge.boinc.rows import AppFile, InputFile
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.transfer.compressed import compress
from pymw_bridge.boinc.transfer.downloads import Downloads
from pymw_bridge.boinc.transfer.uploads import Uploads
from pymw_bridge.interpreter.constants import WASMTIME
from tournament.core.files import images, store

from .account_keys import project_secret
from .boinc_store import DjangoStore
from .keyring import keyring
from .models import TAB, AppVersion, Host
from .selectors import admitted, here

PREFIX = "/boinc/"
APP_NAME, FRIENDLY_NAME = "pacman", "Pacman matches"
APPS = {version: APP_NAME if version == "1" else f"{APP_NAME}_{version}" for version in VERSIONS}
"""By engine version, the app of its jobs: a host gets none that its program cannot play."""
FORMER_APPS = (APPS["1"], APPS["2"])
"""Those of the worker of former releases, a single program that holds the engine too."""
_WITHOUT_PROGRAM = frozenset({"1"})
"""Engine versions whose images hold the teams' side only."""
DAY = 86_400.0


def project_settings() -> ProjectSettings:
    """What `pymw_bridge.boinc` needs to know of this site. Raises UnusableKeyring."""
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
    """The app of workers that hold only this wasmtime: a job's image brings the game."""
    return f"{APP_NAME}_wasmtime_{wasmtime.replace('.', '_')}"


def programs() -> dict[str, tuple[str, ...]]:
    """By the app of a job, whose programs play it, the one that hosts are to get before others."""
    native = native_app()
    return {
        app: (app,) if version in _WITHOUT_PROGRAM else (native, app)
        for version, app in APPS.items()
    }


def playable_apps() -> set[str]:
    """The apps of jobs that some published program plays, or a tab that is here. One query."""
    tabs = Host.objects.filter(here(), admitted("user"), platform=TAB, distrusted="")
    usable = AppVersion.objects.filter(~Q(platform=TAB) | Exists(tabs), deprecated=False).order_by()
    published = set(usable.values_list("app_name", flat=True))
    return {app for app, choices in programs().items() if published.intersection(choices)}


def master_url() -> str:
    """The address that people attach to: the one that they know. /boinc/ works as well."""
    return f"{settings.SITE_URL}/"


def uploads_folder() -> Path:
    """Where outputs of results arrive."""
    return Path(settings.VAR) / "boinc" / "uploads"


def uploads() -> Uploads:
    """The upload handler of this project."""
    return Uploads(uploads_folder(), DjangoStore(), project_settings())


def downloads() -> Downloads:
    """The files of this project."""
    return Downloads(DjangoStore(), project_settings(), locate)


def locate(file: InputFile | AppFile) -> Path:
    """Where a file that clients download lies; FileNotFoundError if it is gone."""
    try:
        return store.path(file.sha256)
    except store.Missing as error:
        image = images.store().get(file.sha256)
        if image is None:
            raise FileNotFoundError(file.name) from error
        return image.path


def stage(file: InputFile, content: bytes | Path) -> None:
    """Keeps a file where `locate` finds it; what lies there already is not copied again.

    What stays with hosts is fetched by all of them, so it is compressed too.
    """
    try:
        place = locate(file)
    except FileNotFoundError:
        store.put(content if isinstance(content, bytes) else content.read_bytes())
        place = locate(file)
    if file.sticky:
        compress(place)
