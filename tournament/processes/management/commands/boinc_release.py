"""`manage.py boinc_release`, which manages signing keys and publishes the volunteer app."""

from __future__ import annotations

import re
from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.rows import format_version
from pymw_bridge.boinc.signing import SigningKey, UnusableKey
from pymw_bridge.boinc.worker_build_folder import (
    MANIFEST_NAME,
    UnusableFolder,
    WorkerFolder,
)
from tournament.processes.app_build import build_app
from tournament.volunteers import private_keys
from tournament.volunteers.keyring import UnusableKeyring
from tournament.volunteers.models import TAB, AppVersion
from tournament.volunteers.services import releases
from tournament.volunteers.services.releases import CannotRelease

APP_HELP = "the folder built by `make worker`"
NEXT_STEP = "Next, on the site's server, run: manage.py"
KEY_WARNING = (
    "Back it up. Anyone who can read it, including an attacker who takes over this site, can run "
    "programs on every volunteer's computer. To avoid this risk, see 'Keep the signing key "
    "offline' in docs/machines.md."
)


class Command(BaseCommand):
    help = (
        "Sign and publish the volunteer app, which BOINC clients download and run. deploy does "
        "everything in one step and keeps the private key on this server. To keep the key on a "
        "separate machine instead, run keygen, sign and introduce there. These three commands do "
        "not need a database or a running site."
    )
    requires_system_checks = []

    def add_arguments(self, parser: ArgumentParser) -> None:
        commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
        _add_deploy_command(commands)
        _add_offline_commands(commands)
        use = commands.add_parser("use", help="set the public key that the site gives to clients")
        use.add_argument("public", type=_text, metavar="KEY.pub", help="the public key file")
        use.add_argument(
            "--introduction", type=_text, action="append", default=[], metavar="FILE",
            help="file created by `introduce` with a previous key (may be repeated)",
        )  # fmt: skip
        use.add_argument(
            "--forget",
            action="store_true",
            help="switch keys without an introduction; all volunteers must then attach again",
        )
        publish = commands.add_parser("publish", help="publish a signed volunteer app")
        publish.add_argument("worker", type=_folder, metavar="FOLDER", help=APP_HELP)
        publish.add_argument(
            "--number",
            type=_number,
            help="version number, such as 102 or 1.02 (default: the next one)",
        )
        publish.add_argument(
            "--key", type=_key, help="sign now with this private key file (for test sites)"
        )
        commands.add_parser("list", help="list the published versions")
        deprecate = commands.add_parser("deprecate", help="stop sending a version to clients")
        deprecate.add_argument("number", type=_number, help="version number, such as 102 or 1.02")
        deprecate.add_argument("--platform", help="only for this BOINC platform (default: all)")

    def handle(self, *args: Any, command: str, **options: Any) -> None:
        do: Callable[..., None] = getattr(self, f"_{command}")
        try:
            do(**options)
        except (CannotRelease, UnusableFolder, UnusableKeyring) as error:
            raise CommandError(str(error), returncode=2) from error
        except OSError as error:
            raise CommandError(f"{error.filename}: {error.strerror}", returncode=2) from error

    def _deploy(
        self, *, worker: Path | None, key: Path | None, platform: list[str], **options: Any
    ) -> None:
        path = (key or private_keys.default_path()).expanduser().absolute()
        signing_key = private_keys.find_site_key(path)  # fails before the slow build
        if worker is None:
            try:
                app = build_app(platform, self.stdout.write)
            except KeyboardInterrupt:
                raise CommandError(
                    "Interrupted. Run the same command again to resume.", returncode=130
                ) from None
        else:
            _reject_option(platform or None, "--platform", "the app in the folder is already built")
            app = WorkerFolder.read(worker)
        verb = "Using" if signing_key else "Created"
        signing_key = signing_key or private_keys.create_key(path)
        self.stdout.write(f"{verb} the private key {path}\n{KEY_WARNING}")
        versions = releases.deploy(worker=app, key=signing_key)
        self._report_published(versions)
        if not versions:
            self.stdout.write("This app is already published. Nothing has changed.")

    def _keygen(self, *, to: Path, **options: Any) -> None:
        private_keys.create_key(to)
        public = private_keys.public_path(to)
        self.stdout.write(
            f"Created the private key {to}. Back it up and keep it off the web server."
        )
        self.stdout.write(f"{NEXT_STEP} boinc_release use {public.name}")

    def _sign(self, *, worker: Path, key: SigningKey, to: Path | None, **options: Any) -> None:
        if worker.is_dir():
            _reject_option(to, "--to", f"a folder's signatures are stored in its {MANIFEST_NAME}")
            WorkerFolder.read(worker).signed(key.sign_file).write()
            self.stdout.write(f"{NEXT_STEP} boinc_release publish {worker.name}")
            return
        if to is None:
            raise CannotRelease(
                "To sign a single file, use --to FILE to say where to save the signature."
            )
        _save_signature(to, key.sign_file(worker))
        self.stdout.write(f"Saved the signature as {to}.")

    def _introduce(self, *, public: str, key: SigningKey, to: Path, **options: Any) -> None:
        _save_signature(to, key.sign_successor(public))
        self.stdout.write(f"{NEXT_STEP} boinc_release use NEW.pub --introduction {to.name}")

    def _use(self, *, public: str, introduction: list[str], forget: bool, **options: Any) -> None:
        ended = releases.use_key(public_key=public, introductions=introduction, forget=forget)
        self.stdout.write("The site now uses this key.")
        if ended:
            were = "1 version was" if ended == 1 else f"{ended} versions were"
            self.stdout.write(
                f"{were} signed with the previous key. Sign and publish the app again."
            )

    def _publish(
        self, *, worker: Path, number: int | None, key: SigningKey | None, **options: Any
    ) -> None:
        found = WorkerFolder.read(worker)
        if key:
            found = found.signed(key.sign_file)
        self._report_published(releases.publish(worker=found, number=number))

    def _report_published(self, versions: Iterable[rows.AppVersion]) -> None:
        for version in versions:
            size = sum(file.nbytes for file in version.files)
            self.stdout.write(f"Published {version} ({size:,} bytes).")

    def _list(self, **options: Any) -> None:
        for version in AppVersion.objects.exclude(platform=TAB).prefetch_related("files"):
            state = "deprecated" if version.deprecated else "in use"
            size = sum(file.nbytes for file in version.files.all())
            self.stdout.write(
                f"{version}: {state}, {size:,} bytes, {version.published_at:%Y-%m-%d}"
            )

    def _deprecate(self, *, number: int, platform: str | None, **options: Any) -> None:
        if not releases.deprecate(number=number, platform=platform or ""):
            raise CannotRelease(f"Version {format_version(number)} is not in use.")
        self.stdout.write(f"Version {format_version(number)} will no longer be sent to clients.")


def _add_deploy_command(commands: Any) -> None:
    deploy = commands.add_parser(
        "deploy", help="build, sign and publish the volunteer app, with a key on this server"
    )
    deploy.add_argument(
        "worker",
        nargs="?",
        type=_folder,
        metavar="FOLDER",
        help="a folder built by `make worker` (default: build the app now)",
    )
    deploy.add_argument(
        "--key",
        type=Path,
        help="the private key file, which is created if the site has no key yet "
        "(default: ~/.config/pacman-tournament/signing-key)",
    )
    deploy.add_argument(
        "--platform",
        action="append",
        default=[],
        help="build only for this BOINC platform (may be repeated; default: all)",
    )


def _add_offline_commands(commands: Any) -> None:
    """Add the subcommands that run on the machine that has the private key."""
    keygen = commands.add_parser("keygen", help="create a key pair for signing the volunteer app")
    keygen.add_argument(
        "to",
        type=Path,
        metavar="KEY",
        help="private key file to create; the public key is saved as KEY.pub",
    )
    sign = commands.add_parser("sign", help="sign a volunteer app")
    sign.add_argument("worker", type=_worker, metavar="WORKER", help=f"{APP_HELP}, or a file")
    introduce = commands.add_parser(
        "introduce", help="sign a new public key with a previous key, so that clients accept it"
    )
    introduce.add_argument("public", type=_text, metavar="NEW.pub", help="the new public key file")
    for subparser in (sign, introduce):
        subparser.add_argument("--key", type=_key, required=True, help="the private key file")
    sign.add_argument(
        "--to", type=Path, metavar="FILE", help="where to save the signature of a file"
    )
    introduce.add_argument(
        "--to", type=Path, required=True, metavar="FILE", help="where to save the introduction"
    )


def _save_signature(path: Path, signature: str) -> None:
    """Write a signature. It may replace only another one, which has the same length."""
    if path.is_file() and path.stat().st_size not in (0, len(signature)):
        raise CannotRelease(f"{path} exists and is not a signature. Choose another name.")
    path.write_text(signature, "ascii")


def _reject_option(value: object, option: str, why: str) -> None:
    if value is not None:
        raise CannotRelease(f"Omit {option}, because {why}.")


def _worker(value: str) -> Path:
    """Parse the path of a volunteer app's folder, or of a file for an official BOINC server."""
    return Path(value) if Path(value).is_dir() else _file(value)


def _folder(value: str) -> Path:
    if not Path(value).is_dir():
        raise ArgumentTypeError(f"folder not found: {value}")
    return Path(value)


def _file(value: str) -> Path:
    if not Path(value).is_file():
        raise ArgumentTypeError(f"file not found: {value}")
    return Path(value)


def _text(value: str) -> str:
    try:
        return _file(value).read_text("ascii").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise ArgumentTypeError(f"cannot read {value}: {error}") from error


def _key(value: str) -> SigningKey:
    try:
        return SigningKey.load(_file(value).read_bytes())
    except (OSError, UnusableKey) as error:
        raise ArgumentTypeError(f"{value}: {error}") from error


def _number(value: str) -> int:
    found = re.fullmatch(r"(\d{1,4})(?:\.(\d\d))?", value, re.ASCII)
    number = 0 if found is None else int(found[1] + found[2]) if found[2] else int(found[1])
    if not number:
        raise ArgumentTypeError(f"{value!r} is not a version number such as 102 or 1.02")
    return number
