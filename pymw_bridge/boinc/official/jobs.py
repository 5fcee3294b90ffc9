"""Tasks become jobs: their documents, the files that go with them, on which terms."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, replace
from pathlib import Path

from pymw_bridge.boinc.documents import IMAGE_NAME, RESULT_NAME, TASK_NAME
from pymw_bridge.boinc.official.ledger import Attempt
from pymw_bridge.boinc.official.quorum import Votes
from pymw_bridge.boinc.official.requests import InputFile, Job, Template
from pymw_bridge.boinc.official.staging import staged_name
from pymw_bridge.boinc.scheduler.reply_builder import FLOPS
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.boinc.tasks.terms import Terms
from pymw_bridge.task import Task

__all__ = ["Order", "make_order"]

_MOST_PRIORITY = 1 << 30
# A project knows hosts by their speed, which is up to so many times that of our estimates.
_FASTEST = 10


@dataclass(frozen=True, slots=True)
class Order:
    """A task with the job that is to be submitted for it, and the files to be there before, by
    their names at the project. `app`: "" = the usual one."""

    task: Task
    attempt: Attempt
    job: Job
    files: dict[str, Path]
    app: str = ""


def make_order(packer: Packer, task: Task, attempt: Attempt, terms: Terms, votes: Votes) -> Order:
    """The order of an attempt. OSError if a data file cannot be read."""
    document = packer.document(task, terms, attempt.name)
    # The project deletes a job's own file with the first job that ends, so no two may be equal.
    seed = document.seed or hashlib.sha256(attempt.name.encode()).hexdigest()
    own = InputFile(TASK_NAME, text=replace(document, seed=seed).dump().decode("ascii"))
    inputs, files = [own], {}
    for number, (path, _) in enumerate(task.call.files, start=1):
        name = staged_name(packer.hashed(Path(path)).md5)
        files[name] = Path(path)
        inputs.append(InputFile(f"in_{number}", staged=name))
    image = packer.image(task, terms)
    if image is not None:
        name = staged_name(packer.hashed(image.path).md5)
        files[name] = image.path
        inputs.append(InputFile(IMAGE_NAME, staged=name, sticky=True))
    priority = task.priority if terms.priority is None else terms.priority
    job = Job(
        name=attempt.name,
        priority=int(min(_MOST_PRIORITY, max(-_MOST_PRIORITY, priority))),
        files=tuple(inputs),
        template=_template(packer, task, terms, votes),
        output=RESULT_NAME,
    )
    return Order(task, attempt, job, files, terms.app_name)


def _template(packer: Packer, task: Task, terms: Terms, votes: Votes) -> Template:
    seconds = task.timeout or terms.seconds_bound
    return Template(
        delay_bound=terms.delay_bound,
        fpops_estimate=terms.seconds_estimate * FLOPS,
        fpops_bound=max(seconds * FLOPS * _FASTEST, 2 * terms.seconds_estimate * FLOPS),
        memory_bound=terms.memory_bound,
        disk_bound=terms.disk_bound,
        max_output=packer.longest_output(task, terms),
        copies=votes.copies,
        quorum=votes.quorum,
    )
