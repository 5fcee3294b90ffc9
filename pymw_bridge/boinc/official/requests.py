"""Builders for the XML requests that a master sends to an official BOINC server."""

from __future__ import annotations

import html
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

__all__ = ["MAX_ERRORS", "InputFile", "Job", "Template", "request", "submission"]


@dataclass(frozen=True, slots=True)
class InputFile:
    """An input file of a job: inline `text`, or the name of a `staged` (uploaded) file.

    The project keeps a staged file for other jobs. A `sticky` file also stays on the hosts.
    """

    open_name: str
    text: str = ""
    staged: str = ""
    sticky: bool = False


@dataclass(frozen=True, slots=True)
class Template:
    """A job's replication and resource limits, in seconds, floating-point operations and bytes.

    Hosts compute `copies` copies, and `quorum` of the copies must agree. The copies go to different
    users only if the project is configured to enforce that.
    """

    delay_bound: float
    fpops_estimate: float
    fpops_bound: float
    memory_bound: float
    disk_bound: float
    max_output: int
    copies: int = 1
    quorum: int = 1


@dataclass(frozen=True, slots=True)
class Job:
    """A job to submit. `output` is the logical name of its output file."""

    name: str
    priority: int
    files: tuple[InputFile, ...]
    template: Template
    output: str


# A job fails if it exceeds the limit on failed copies, on disagreeing copies or on total copies.
MAX_ERRORS = 3
_MAX_SUCCESSES = 3
_MAX_COPIES = 7


def request(operation: str, key: str, fields: Iterable[tuple[str, object]] = ()) -> str:
    """Return the XML for an operation with flat (name, value) fields. A name may be repeated."""
    lines = [_element(name, value) for name, value in fields]
    return _document(operation, key, lines)


def submission(key: str, app: str, batch: int, jobs: Sequence[Job]) -> str:
    """Return the XML of the `submit_batch` request that adds the jobs to a batch."""
    lines = ["<batch>", _element("app_name", app), _element("batch_id", batch)]
    for job in jobs:
        lines += _job(job, batch)
    return _document("submit_batch", key, [*lines, "</batch>"])


def _document(operation: str, key: str, lines: Iterable[str]) -> str:
    return "\n".join(
        [f"<{operation}>", _element("authenticator", key), *lines, f"</{operation}>\n"]
    )


def _element(name: str, value: object) -> str:
    return f"<{name}>{html.escape(str(value), quote=False)}</{name}>"


def _job(job: Job, batch: int) -> list[str]:
    lines = ["<job>", _element("name", job.name), _element("priority", job.priority)]
    for file in job.files:
        mode, source = ("local_staged", file.staged) if file.staged else ("inline", file.text)
        lines += ["<input_file>", _element("mode", mode), _element("source", source)]
        lines += ["</input_file>"]
    return [*lines, *_input_template(job), *_output_template(job, batch), "</job>"]


# The server parses templates line by line. If <result> shares its line with another tag, the job is
# accepted but never sent to a host.


def _input_template(job: Job) -> list[str]:
    lines = ["<input_template>"]
    for file in job.files:
        lines.append("<file_info>")
        lines += ["<no_delete/>"] if file.staged else []
        lines += ["<sticky/>"] if file.sticky else []
        lines.append("</file_info>")
    lines.append("<workunit>")
    for number, file in enumerate(job.files):
        lines += ["<file_ref>", _element("file_number", number)]
        lines += [_element("open_name", file.open_name), "</file_ref>"]
    template = job.template
    numbers = {
        "min_quorum": template.quorum,
        "target_nresults": template.copies,
        "max_error_results": MAX_ERRORS,
        "max_total_results": _MAX_COPIES + template.copies,
        "max_success_results": _MAX_SUCCESSES + template.copies,
        "delay_bound": f"{template.delay_bound:.0f}",
        "rsc_fpops_est": f"{template.fpops_estimate:.0f}",
        "rsc_fpops_bound": f"{template.fpops_bound:.0f}",
        "rsc_memory_bound": f"{template.memory_bound:.0f}",
        "rsc_disk_bound": f"{template.disk_bound:.0f}",
    }
    lines += [_element(name, number) for name, number in numbers.items()]
    return [*lines, "</workunit>", "</input_template>"]


def _output_template(job: Job, batch: int) -> list[str]:
    """Return the lines of a job's output template, the XML that describes its output file.

    The batch ID is added to the output size limit to make each batch's template unique. This avoids
    a race on the server, which stores identical templates in one file and rewrites that file on
    every submission. The file is briefly empty during the rewrite. If the server created a BOINC
    result for an earlier batch at that moment, the result would hang until its deadline.
    """
    return [
        "<output_template>",
        "<file_info>",
        "<name><OUTFILE_0/></name>",
        "<generated_locally/>",
        "<upload_when_present/>",
        _element("max_nbytes", job.template.max_output + batch),
        "<url><UPLOAD_URL/></url>",
        "</file_info>",
        "<result>",
        "<file_ref>",
        "<file_name><OUTFILE_0/></file_name>",
        _element("open_name", job.output),
        "</file_ref>",
        "<report_immediately/>",
        "</result>",
        "</output_template>",
    ]
