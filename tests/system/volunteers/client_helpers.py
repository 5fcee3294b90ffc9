"""Helpers that set up and inspect the real BOINC clients that act as volunteers' computers."""

from __future__ import annotations

from pathlib import Path

from pymw_bridge.interpreter.images import Image
from tests.pymw_bridge.boinc.real_client import RealClient, Task
from tournament.processes import boinc_client


def project_folder(client: RealClient, url: str) -> Path:
    """Return the folder in which an attached BOINC client stores the files of the
    project at `url`.
    """
    return boinc_client.project_folder(client.folder, url)


def attach(client: RealClient, url: str, key: str, image: Image) -> None:
    """Attach a client to the project, and give it the precompiled code for `image`.

    The client then behaves as if it had already run a job with that runtime image.
    """
    client.attach(url, key)
    folder = project_folder(client, url)
    client.wait_for(folder.is_dir, "the project has a folder")
    boinc_client.copy_machine_code(image, folder / boinc_client.CODE_FOLDER)


def task_in_progress(client: RealClient) -> Task | None:
    """Return a running task that has reported partial progress, or None."""
    running = (task for task in client.tasks() if task.active == "EXECUTING")
    return next((task for task in running if 0 < task.fraction_done < 1), None)
