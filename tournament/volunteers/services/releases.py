"""Programs for volunteers' machines: published here, signed wherever the private key is."""

from __future__ import annotations

from collections.abc import Iterable

from django.db import transaction

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.releases import API_VERSION, next_number, versions_of
from pymw_bridge.boinc.signing import UnusableKey, verify, verify_introduction
from pymw_bridge.boinc.transfer.compressed import compress
from pymw_bridge.boinc.worker_folder import WorkerFolder
from tournament.core.files import store
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.keyring import Keyring, keyring, save_keyring
from tournament.volunteers.models import TAB, AppVersion
from tournament.volunteers.project import APP_NAME, FORMER_APPS, FRIENDLY_NAME, native_app


class CannotRelease(Exception):
    """Something does not fit; `str()` says what to do."""


def publish(*, worker: WorkerFolder, number: int | None = None) -> list[rows.AppVersion]:
    """Publishes a signed worker for all its platforms at once, under one number.

    Without `number` it is the next one for these. A single program is of a former release, and
    plays what that did. Raises CannotRelease if a file is not signed by the key in use, or there is
    this version.
    """
    latest = AppVersion.objects.filter(platform__in=worker.files).values_list("number", flat=True)
    number = number or next_number(latest)
    versions = [
        version
        for app in ([native_app(worker.wasmtime)] if worker.wasmtime else FORMER_APPS)
        for version in versions_of(
            worker, app_name=app, friendly_name=FRIENDLY_NAME, number=number, kind=APP_NAME
        )
    ]
    _check_signatures(worker, versions)
    for some in worker.files.values():
        for one in some:
            compress(store.path(store.put((worker.folder / one.path).read_bytes())))
    try:
        with transaction.atomic():
            return [DjangoStore().add_app_version(version) for version in versions]
    except ValueError as error:
        raise CannotRelease(f"{error}. Choose a different version with --number.") from error


def offer_to_tabs() -> None:
    """Lets the scheduler know the program of browsers' tabs, which play what the worker plays."""
    about = {"friendly_name": FRIENDLY_NAME, "api_version": API_VERSION}
    AppVersion.objects.get_or_create(about, app_name=native_app(), number=1, platform=TAB)


def deprecate(*, number: int, platform: str = "") -> int:
    """Sends a version to nobody any more, on one platform or on all; returns how many."""
    versions = AppVersion.objects.workers().filter(number=number)
    if platform:
        versions = versions.filter(platform=platform)
    return versions.update(deprecated=True)


def use_key(*, public_key: str, introductions: Iterable[str] = (), forget: bool = False) -> int:
    """Makes this the key that programs are signed with; returns how many versions it ends.

    Clients that trust a former key accept it with an introduction by that key. Raises
    CannotRelease if the key in use introduces it not, unless `forget` says that clients which
    trust that one are to be attached again.
    """
    now = keyring()
    if now.public_key.strip() == public_key.strip():
        return 0
    formers = [key for key in (now.public_key, *now.introductions) if key]
    try:
        introduced = _introduced(formers, public_key, list(introductions))
        verify(public_key, "0" * 32, "")
    except UnusableKey as error:
        raise CannotRelease(f"This is not a valid BOINC public key: {error}") from error
    if now.public_key and now.public_key not in introduced and not forget:
        raise CannotRelease(
            "Clients accept a new key only if it is signed with the current one. On the machine "
            "with the current private key, run:\n"
            "  manage.py boinc_release introduce NEW.pub --key OLD --to NEW.introduction\n"
            "Then repeat this command with --introduction NEW.introduction. If the current key is "
            "lost, use --forget instead. All volunteers must then attach their computers again."
        )
    with transaction.atomic():
        in_use = AppVersion.objects.workers()
        ended = in_use.order_by().values("number", "platform").distinct().count()
        in_use.update(deprecated=True)
        save_keyring(Keyring(public_key, introduced))
    return ended


def _introduced(formers: list[str], public_key: str, signatures: list[str]) -> dict[str, str]:
    return {
        former: signature
        for former in formers
        for signature in signatures
        if verify_introduction(former, public_key, signature)
    }


def _check_signatures(worker: WorkerFolder, versions: Iterable[rows.AppVersion]) -> None:
    public_key = keyring().public_key
    if not public_key:
        raise CannotRelease(
            "The site has no public key yet. Run: manage.py boinc_release use KEY.pub"
        )
    for version in versions:
        for one, file in zip(worker.files[version.platform], version.files, strict=True):
            if not file.signature:
                sign = f"manage.py boinc_release sign {worker.folder.name} --key KEY"
                raise CannotRelease(f"{one.path} is not signed. Run: {sign}")
            if not verify(public_key, file.md5, file.signature):
                raise CannotRelease(f"{one.path} was not signed with the key that the site uses.")
