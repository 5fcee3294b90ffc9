"""Helpers that set up and inspect the real BOINC clients that act as volunteers' computers."""

from __future__ import annotations

from pathlib import Path
from urllib.parse import urlsplit

from pymw_bridge.interpreter.images import Image
from tests.packaging.host.native_host import copy_machine_code
from tests.pymw_bridge.boinc.real_client import RealClient, Task


def project_folder(client: RealClient, url: str) -> Path:
    """Return the folder in which an attached BOINC client stores the files of the
    project at `url`.
    """
    where = urlsplit(url)
    name = f"{where.netloc}{where.path}".strip("/").replace("/", "_").replace(":", "_")
    return client.folder / "projects" / name


def attach(client: RealClient, url: str, key: str, image: Image) -> None:
    """Attach a client to the project, and give it the precompiled code for `image`.

    The client then behaves as if it had already run a job with that runtime image.
    """
    client.attach(url, key)
    folder = project_folder(client, url)
    client.wait_for(folder.is_dir, "the project has a folder")
    copy_machine_code(image, folder / "pymw_code")


def task_in_progress(client: RealClient) -> Task | None:
    """Return a running task that has reported partial progress, or None."""
    running = (task for task in client.tasks() if task.active == "EXECUTING")
    return next((task for task in running if 0 < task.fraction_done < 1), None)
