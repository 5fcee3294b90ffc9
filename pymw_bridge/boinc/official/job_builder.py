"""Conversion of PyMW tasks into jobs for an official BOINC server."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, replace
from pathlib import Path

from pymw_bridge.boinc.official.job_ledger import Attempt
from pymw_bridge.boinc.official.quorum import QuorumSettings
from pymw_bridge.boinc.official.requests import InputFile, Job, Template
from pymw_bridge.boinc.official.staging import staged_name
from pymw_bridge.boinc.scheduler.reply_builder import FLOPS
from pymw_bridge.boinc.task_documents import IMAGE_NAME, RESULT_NAME, TASK_NAME
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.task import Task

__all__ = ["JobRequest", "build_job_request"]

_MAX_PRIORITY = 1 << 30
# The project converts limits to time using each host's speed. A host may be up to this many times
# faster than the speed that our estimates assume.
_MAX_SPEED_FACTOR = 10


@dataclass(frozen=True, slots=True)
class JobRequest:
    """A task, the job to submit for it, and the files to upload first.

    `files` maps each file's name on the server to its local path. An empty `app` selects the
    default app.
    """

    task: Task
    attempt: Attempt
    job: Job
    files: dict[str, Path]
    app: str = ""


def build_job_request(
    packer: Packer, task: Task, attempt: Attempt, terms: Terms, votes: QuorumSettings
) -> JobRequest:
    """Build the request for an attempt. Raises OSError if a data file cannot be read."""
    document = packer.document(task, terms, attempt.name)
    # The seed makes every job's document unique. Identical inline files would be shared, and the
    # project would delete the shared file when the first of those jobs ends.
    seed = document.seed or hashlib.sha256(attempt.name.encode()).hexdigest()
    task_file = InputFile(TASK_NAME, text=replace(document, seed=seed).dump().decode("ascii"))
    inputs, files = [task_file], {}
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
        priority=int(min(_MAX_PRIORITY, max(-_MAX_PRIORITY, priority))),
        files=tuple(inputs),
        template=_template(packer, task, terms, votes),
        output=RESULT_NAME,
    )
    return JobRequest(task, attempt, job, files, terms.app_name)


def _template(packer: Packer, task: Task, terms: Terms, votes: QuorumSettings) -> Template:
    seconds = task.timeout or terms.seconds_bound
    return Template(
        delay_bound=terms.delay_bound,
        fpops_estimate=terms.seconds_estimate * FLOPS,
        fpops_bound=max(seconds * FLOPS * _MAX_SPEED_FACTOR, 2 * terms.seconds_estimate * FLOPS),
        memory_bound=terms.memory_bound,
        disk_bound=terms.disk_bound,
        max_output=packer.output_limit(task, terms),
        copies=votes.copies,
        quorum=votes.quorum,
    )
