"""Volunteers of the official project: a thread that computes what it is given."""

from __future__ import annotations

import hashlib
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.documents import TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.interfaces.official import OfficialInterface
from pymw_bridge.interpreter.images import Image
from tests.pymw_bridge.boinc.official.fake_server import KEY, Job, Project, served
from tests.pymw_bridge.boinc.scripted import Repeating, compute


def play(project: Project, job: Job) -> None:
    """Compute a job as the worker's program does, and report it."""
    with tempfile.TemporaryDirectory() as folder:
        files = {}
        for open_name, name in job.files.items():
            files[open_name] = Path(folder, open_name)
            files[open_name].write_bytes(project.files[name])
        document = WorkunitDocument.load(files[TASK_NAME].read_bytes())
        project.end(job, pack_output(compute(document, files, lambda share: None)))


def play_all(project: Project) -> int:
    """Compute all that waits; how many jobs that were."""
    count = 0
    while job := project.next_job():
        play(project, job)
        count += 1
    return count


class Crowd(Repeating):
    """Computes whatever comes until the block ends; `heard` is called after each time."""

    def __init__(self, project: Project, heard: Callable[[], None]) -> None:
        super().__init__(lambda: play_all(project) > 0, heard)


@contextmanager
def on_official_project(folder: Path) -> Iterator[OfficialInterface]:
    """An interface to a project of its own, with volunteers."""
    project = Project()
    with served(project) as url:
        interface = an_interface(url, folder)
        with Crowd(project, interface.look):
            yield interface


def an_interface(url: str, folder: Path, **options: Any) -> OfficialInterface:
    """Whose functions travel with an image that nobody will ever run."""
    image = folder / "image"
    image.write_bytes(b"no image")
    found = Image(hashlib.sha256(b"no image").hexdigest(), image)
    return OfficialInterface(
        project=url, function_image=lambda: found, **{"account_key": KEY, "poll": 0.1, **options}
    )
