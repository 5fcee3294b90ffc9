"""Signing and publishing of the volunteer app in a standalone project."""

from __future__ import annotations

from pymw_bridge.boinc.releases import next_number, versions_of
from pymw_bridge.boinc.rows import AppVersion
from pymw_bridge.boinc.standalone.project import Project, ProjectError
from pymw_bridge.boinc.transfer.compression import compress
from pymw_bridge.boinc.worker_build_folder import WorkerFolder
from pymw_bridge.interpreter.constants import WASMTIME

__all__ = ["release"]


def release(
    project: Project,
    worker: WorkerFolder,
    *,
    number: int | None = None,
    app_name: str = "pymw",
    friendly_name: str = "PyMW",
) -> list[AppVersion]:
    """Sign a build of the volunteer app and publish it for all its platforms as one version.

    `number` defaults to the next version number. Raises ValueError if the version already exists,
    and OSError if a file cannot be read. Raises ProjectError if the signing key is missing or the
    build uses the wrong wasmtime version.
    """
    if worker.wasmtime not in ("", WASMTIME):
        raise ProjectError(
            f"this volunteer app was built for wasmtime {worker.wasmtime}, but tasks need"
            f" {WASMTIME}; rebuild the app with `make worker`"
        )
    store, signed = project.store, worker.signed(project.signing_key().sign_file)
    if number is None:
        number = next_number(one.number for one in store.app_versions(list(worker.files)))
    versions = versions_of(
        signed, app_name=app_name, friendly_name=friendly_name, number=number, kind=app_name
    )
    for version in versions:
        for one, file in zip(worker.files[version.platform], version.files, strict=True):
            compress(project.store_file(file.name, worker.folder / one.path))
    return store.atomically(lambda: [store.add_app_version(version) for version in versions])
