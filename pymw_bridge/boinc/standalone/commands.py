"""The commands of `python -m pymw_bridge.boinc` that manage a standalone project."""

from __future__ import annotations

import argparse
import logging
import re
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from pymw_bridge.boinc.standalone.http import ProjectServer
from pymw_bridge.boinc.standalone.project import Project, ProjectError
from pymw_bridge.boinc.standalone.releases import release as publish
from pymw_bridge.boinc.standalone.routes import Router
from pymw_bridge.boinc.worker_build_folder import WorkerFolder

__all__ = [
    "add_device",
    "folder",
    "list_devices",
    "release",
    "revoke_device",
    "serve",
    "status",
    "whole_number",
]

_PORT = 8080
_PORTS = {"http": 80, "https": 443}
_APP_NAME = re.compile(r"[a-z][a-z0-9_]{0,31}", re.ASCII)


def serve(options: argparse.Namespace) -> None:
    """Serve the project until Ctrl-C or SIGTERM, creating the project first if necessary."""
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    with _opened(options, make=True) as project, _listening(project, options) as server:
        host, port = server.server_address[:2]
        print(f"{project.settings.name} is listening on {host!s}, port {port!s}")
        print(f"Project URL: {project.settings.master_url} (files in {project.folder})")
        print("To add a computer, run: python -m pymw_bridge.boinc device add NAME", _dir(options))
        print("Press Ctrl-C to stop.", flush=True)
        signal.signal(signal.SIGTERM, _stop)
        try:
            server.serve_forever()
        except KeyboardInterrupt:
            print("Stopped.")


def add_device(options: argparse.Namespace) -> None:
    """Create a device, and print its account key with instructions for attaching."""
    name = options.name.strip()
    if not name or not name.isprintable() or len(name) > 100 or "<" in name:
        raise ProjectError("a device name must be 1 to 100 printable characters, without '<'")
    with _opened(options) as project:
        device, key = project.store.add_device(name, created=time.time())
        print(f"Added device {device.id} for {device.owner_name}. To attach its BOINC client, run:")
        print(f"boinccmd --project_attach {project.settings.master_url} {key}")
        print("This key will not be shown again. If you lose it, add a new device.")


def list_devices(options: argparse.Namespace) -> None:
    with _opened(options) as project:
        for device in project.store.devices():
            since = time.strftime("%Y-%m-%d", time.localtime(device.created))
            print(f"{device.id:6}  {since}  {device.owner_name}")


def revoke_device(options: argparse.Namespace) -> None:
    with _opened(options) as project:
        if not project.store.revoke_device(options.number):
            raise ProjectError(f"there is no device with the number {options.number}")
        print(f"Revoked device {options.number}.")


def release(options: argparse.Namespace) -> None:
    """Sign and publish a build of the volunteer app."""
    if not _APP_NAME.fullmatch(options.app):
        raise ProjectError(
            f"{options.app!r} is not a valid app name: use up to 32 characters from a-z, 0-9 and"
            " _, starting with a letter"
        )
    with _opened(options) as project:
        versions = publish(
            project,
            WorkerFolder.at(options.worker, options.platform),
            number=options.number,
            app_name=options.app,
            friendly_name=options.friendly_name or options.app,
        )
        for version in versions:
            nbytes = sum(file.nbytes for file in version.files)
            print(f"Published {version}: {version.files[0].name}, {nbytes:,} bytes")


def status(options: argparse.Namespace) -> None:
    """Print the project's statistics, its app versions and the time of the last client contact."""
    with _opened(options) as project:
        print(f"{project.settings.name}, {project.settings.master_url}")
        counts = {"devices": len(project.store.devices()), **project.store.counts()}
        for name, count in counts.items():
            print(f"{name.replace('_', ' '):22}{count:8}")
        for version in project.store.app_versions(project.store.platforms()):
            print(version)
        print(f"last contact: {_format_time(project.store.last_contact())}")


@contextmanager
def _opened(options: argparse.Namespace, *, make: bool = False) -> Iterator[Project]:
    new = make and not (options.dir / "project.json").exists()
    project = _create_project(options) if new else Project.open(options.dir)
    if make and not new:
        _check_unchanged(project, options)
    try:
        yield project
    finally:
        project.close()


def _create_project(options: argparse.Namespace) -> Project:
    host, port = options.host or "127.0.0.1", options.port or _PORT
    at = f"[{host}]" if ":" in host else host
    url = options.url or f"http://{at}:{port}/"
    return Project.create(options.dir, name=options.name or "PyMW", master_url=url)


def _check_unchanged(project: Project, options: argparse.Namespace) -> None:
    """Raise ProjectError if `--name` or `--url` differs from the existing project.

    Clients identify a project by its URL, so an option must not change the URL by accident.
    """
    settings = project.settings
    for given, stored in ((options.name, settings.name), (options.url, settings.master_url)):
        if given not in (None, stored):
            project.close()
            raise ProjectError(
                f"the project in {project.folder} is already set up as {stored!r}; to change its"
                " name or URL, edit project.json in that folder (clients will have to attach"
                " again)"
            )


@contextmanager
def _listening(project: Project, options: argparse.Namespace) -> Iterator[ProjectServer]:
    parts = urlsplit(project.settings.master_url)
    host = options.host or parts.hostname or "127.0.0.1"
    port = options.port or parts.port or _PORTS[parts.scheme]
    try:
        server = ProjectServer((host, port), Router(project))
    except OSError as error:
        raise ProjectError(
            f"cannot listen on {host}, port {port}: {error.strerror or error}; choose another"
            " address with --host and --port"
        ) from error
    with server:
        yield server


def _stop(_number: int, _frame: Any) -> None:
    raise KeyboardInterrupt


def _dir(options: argparse.Namespace) -> str:
    return f"--dir {options.dir}"


def _format_time(timestamp: float) -> str:
    if not timestamp:
        return "never"
    return time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(timestamp))


def folder(text: str) -> Path:
    """Parse the `--dir` argument, which must be a folder or a path that does not exist yet."""
    path = Path(text)
    if path.exists() and not path.is_dir():
        raise argparse.ArgumentTypeError(f"{text} is not a folder")
    return path


def whole_number(minimum: int, maximum: int) -> Any:
    """Return an argparse type that accepts integers from `minimum` to `maximum`."""

    def parse(text: str) -> int:
        try:
            number = int(text)
        except ValueError:
            number = minimum - 1
        if not minimum <= number <= maximum:
            raise argparse.ArgumentTypeError(
                f"{text!r} is not a whole number from {minimum} to {maximum}"
            )
        return number

    return parse
