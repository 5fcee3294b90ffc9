"""Helpers that set up and inspect the real BOINC clients that act as volunteers' computers."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager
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


def running_tasks(client: RealClient) -> list[Task]:
    return [task for task in client.tasks() if task.active == "EXECUTING"]


def task_in_progress(client: RealClient) -> Task | None:
    """Return a running task that has reported partial progress, or None."""
    return next((task for task in running_tasks(client) if 0 < task.fraction_done < 1), None)


@contextmanager
def unfinished_task(client: RealClient, timeout: float) -> Iterator[Task]:
    """Yield a task that has reported some progress. Its process is stopped until the block ends.

    The client reads progress and suspends tasks only once a second, and a fast computer needs
    little more than that for a whole job. The process therefore runs only while the client is being
    asked for its tasks. A task that is running already is not used, because it may be about to end.
    """
    earlier = {task.name for task in running_tasks(client)}

    def new_task() -> Task | None:
        return next((task for task in running_tasks(client) if task.name not in earlier), None)

    pid = int(client.wait_for(new_task, "a task has started", timeout).fields["PID"])

    def run_briefly() -> Task | None:
        os.kill(pid, signal.SIGCONT)
        task = task_in_progress(client)
        os.kill(pid, signal.SIGSTOP)
        return task

    try:
        yield client.wait_for(run_briefly, "the client shows progress", timeout)
    finally:
        os.kill(pid, signal.SIGCONT)
