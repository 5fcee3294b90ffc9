"""Publishing a worker: signing its files and putting them where clients find them."""

from __future__ import annotations

from pymw_bridge.boinc.releases import next_number, versions_of
from pymw_bridge.boinc.rows import AppVersion
from pymw_bridge.boinc.standalone.project import Project, ProjectError
from pymw_bridge.boinc.transfer.compressed import compress
from pymw_bridge.boinc.worker_folder import WorkerFolder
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
    """Sign a worker and publish it for all its platforms at once, under one number.

    Without `number` it is the next one. ValueError if there is this version already, ProjectError
    if the key is not here or the worker could compute no task, OSError if a file cannot be read.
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
            compress(project.keep(file.name, worker.folder / one.path))
    return store.atomically(lambda: [store.add_app_version(version) for version in versions])
