"""Fake volunteers for the fake official BOINC server, which compute its jobs in a thread."""

from __future__ import annotations

import hashlib
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.task_documents import TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.interfaces.official import OfficialInterface
from pymw_bridge.interpreter.images import Image
from tests.pymw_bridge.boinc.official.fake_server import KEY, Job, Project, served
from tests.pymw_bridge.boinc.scripted_hosts import StepLoop, compute


def play(project: Project, job: Job) -> None:
    """Compute a job as the volunteer app would, and report its output."""
    with tempfile.TemporaryDirectory() as folder:
        files = {}
        for open_name, name in job.files.items():
            files[open_name] = Path(folder, open_name)
            files[open_name].write_bytes(project.files[name])
        document = WorkunitDocument.load(files[TASK_NAME].read_bytes())
        project.end(job, pack_output(compute(document, files, lambda share: None)))


def play_all(project: Project) -> int:
    """Compute all queued jobs and return how many there were."""
    count = 0
    while job := project.next_job():
        play(project, job)
        count += 1
    return count


class VolunteerLoop(StepLoop):
    """A thread that computes queued jobs until the block ends, calling `heard` after each round."""

    def __init__(self, project: Project, heard: Callable[[], None]) -> None:
        super().__init__(lambda: play_all(project) > 0, heard)


@contextmanager
def on_official_project(folder: Path) -> Iterator[OfficialInterface]:
    """Yield an `OfficialInterface` connected to a new fake project with running volunteers."""
    project = Project()
    with served(project) as url:
        interface = an_interface(url, folder)
        with VolunteerLoop(project, interface.poll_now):
            yield interface


def an_interface(url: str, folder: Path, **options: Any) -> OfficialInterface:
    """Return an `OfficialInterface` for the project at `url`, using a dummy runtime image."""
    image = folder / "image"
    image.write_bytes(b"no image")
    found = Image(hashlib.sha256(b"no image").hexdigest(), image)
    return OfficialInterface(
        project=url, function_image=lambda: found, **{"account_key": KEY, "poll": 0.1, **options}
    )
