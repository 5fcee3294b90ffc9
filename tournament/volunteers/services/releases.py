"""Publishing and deprecating versions of the volunteer app, and changing its public key.

`publish` takes an app that was signed on the machine that has the private key. `deploy` also signs
the app, for sites that keep the key on the server.
"""

from __future__ import annotations

from collections.abc import Iterable

from django.db import transaction

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.releases import API_VERSION, next_number, versions_of
from pymw_bridge.boinc.signing import SigningKey, UnusableKey, verify, verify_successor
from pymw_bridge.boinc.transfer.compression import compress
from pymw_bridge.boinc.worker_build_folder import WorkerFolder
from tournament.core.files import store
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.keyring import Keyring, keyring, save_keyring
from tournament.volunteers.models import TAB, AppVersion
from tournament.volunteers.project import APP_NAME, FRIENDLY_NAME, native_app


class CannotRelease(Exception):
    """A release step cannot be carried out. `str()` tells the operator what to do."""


def publish(*, worker: WorkerFolder, number: int | None = None) -> list[rows.AppVersion]:
    """Publish the signed volunteer app in the folder `worker` for all its platforms at once.

    All platforms get the version `number`, which defaults to the next version number for those
    platforms.

    Raise CannotRelease if a file is not signed with the current key, or if the version already
    exists.
    """
    latest = AppVersion.objects.filter(platform__in=worker.files).values_list("number", flat=True)
    number = number or next_number(latest)
    app = native_app(worker.wasmtime)
    versions = versions_of(
        worker, app_name=app, friendly_name=FRIENDLY_NAME, number=number, kind=APP_NAME
    )
    _check_signatures(worker, versions)
    for platform_files in worker.files.values():
        for app_file in platform_files:
            compress(store.path(store.put((worker.folder / app_file.path).read_bytes())))
    try:
        with transaction.atomic():
            return [DjangoStore().add_app_version(version) for version in versions]
    except ValueError as error:
        raise CannotRelease(f"{error}. Choose a different version with --number.") from error


def deploy(*, worker: WorkerFolder, key: SigningKey) -> list[rows.AppVersion]:
    """Sign and publish the volunteer app, and return the new versions.

    Nothing is published if clients already receive exactly this app. A site without a public key
    starts to use `key`. Raise CannotRelease if the site uses another key, or if the app cannot play
    the site's new tournaments.
    """
    if native_app(worker.wasmtime) != native_app():
        raise CannotRelease(
            f"The app in {worker.folder} was built by another release and cannot play this site's "
            "tournaments. Run `make worker` in a checkout of the site's release."
        )
    use_key(public_key=key.public_text.strip())
    if all(_is_current(worker, platform) for platform in worker.files):
        return []
    return publish(worker=worker.signed(key.sign_file))


def _is_current(worker: WorkerFolder, platform: str) -> bool:
    """Return True if the platform's newest non-deprecated version has the files of `worker`."""
    in_use = AppVersion.objects.workers().filter(app_name=native_app(), platform=platform)
    newest = in_use.order_by("-number").first()
    built = {(file.open_name, file.sha256) for file in worker.files[platform]}
    return newest is not None and set(newest.files.values_list("open_name", "sha256")) == built


def register_tab_version() -> None:
    """Register an app version for browser tabs, which play the same jobs as the volunteer app."""
    defaults = {"friendly_name": FRIENDLY_NAME, "api_version": API_VERSION}
    AppVersion.objects.get_or_create(defaults, app_name=native_app(), number=1, platform=TAB)


def deprecate(*, number: int, platform: str = "") -> int:
    """Deprecate a version on one platform or on all, and return the number of rows changed."""
    versions = AppVersion.objects.workers().filter(number=number)
    if platform:
        versions = versions.filter(platform=platform)
    return versions.update(deprecated=True)


def use_key(*, public_key: str, introductions: Iterable[str] = (), forget: bool = False) -> int:
    """Replace the key that verifies the volunteer app, and deprecate its published versions.

    Return the number of versions deprecated.

    A BOINC client that trusts an old key accepts `public_key` only if `public_key` has been signed
    with that old key. `introductions` contains such signatures.

    Raise CannotRelease if none of the signatures was made with the key being replaced. Pass
    `forget=True` to switch anyway. Clients that trust the replaced key must then attach to the
    project again.
    """
    current = keyring()
    if current.public_key.strip() == public_key.strip():
        return 0
    previous_keys = [key for key in (current.public_key, *current.introductions) if key]
    try:
        introduced = _valid_introductions(previous_keys, public_key, list(introductions))
        verify(public_key, "0" * 32, "")
    except UnusableKey as error:
        raise CannotRelease(f"This is not a valid BOINC public key: {error}") from error
    if current.public_key and current.public_key not in introduced and not forget:
        raise CannotRelease(
            "Clients accept a new key only if it is signed with the current one. On the machine "
            "with the current private key, run:\n"
            "  manage.py boinc_release introduce NEW.pub --key OLD --to NEW.introduction\n"
            "Then repeat this command with --introduction NEW.introduction. If the current key is "
            "lost, use --forget instead. All volunteers must then attach their computers again."
        )
    with transaction.atomic():
        in_use = AppVersion.objects.workers()
        deprecated = in_use.order_by().values("number", "platform").distinct().count()
        in_use.update(deprecated=True)
        save_keyring(Keyring(public_key, introduced))
    return deprecated


def _valid_introductions(
    previous_keys: list[str], public_key: str, signatures: list[str]
) -> dict[str, str]:
    return {
        former: signature
        for former in previous_keys
        for signature in signatures
        if verify_successor(former, public_key, signature)
    }


def _check_signatures(worker: WorkerFolder, versions: Iterable[rows.AppVersion]) -> None:
    public_key = keyring().public_key
    if not public_key:
        raise CannotRelease(
            "The site has no public key yet. Run: manage.py boinc_release use KEY.pub"
        )
    for version in versions:
        for app_file, file in zip(worker.files[version.platform], version.files, strict=True):
            if not file.signature:
                sign = f"manage.py boinc_release sign {worker.folder.name} --key KEY"
                raise CannotRelease(f"{app_file.path} is not signed. Run: {sign}")
            if not verify(public_key, file.md5, file.signature):
                raise CannotRelease(
                    f"{app_file.path} was not signed with the key that the site uses."
                )
