"""Validation of the output file that a volunteer host returns for a job.

The file is untrusted, so this code runs in a separate validation process.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pacman_engine.job import check_result
from pacman_engine.match.digests import canonical_json
from pacman_engine.teams.faults import FaultKind
from pymw_bridge.boinc.task_documents import read_output
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.errors import CodecError

# Three maximum-length matches, in which both teams print and draw as much as is stored, take about
# 14 MB. Reading and comparing them needs about 80 MB of memory.
MAX_OUTPUT_BYTES = 16_000_000
_VERSIONS = ("engine_version", "rules_version", "backend", "runtime")
_MATCH_EVIDENCE = ("evidence_digest", "digest", "score", "winner", "end", "faults", "fuel")


def validate_output_file(spec: Mapping[str, Any], path: Path) -> Finding:
    """Read a job's output file and validate it with `validate_output`.

    An OSError propagates, because it is a problem of this server and not of the host.
    """
    return validate_output(spec, path.read_bytes())


def validate_output(spec: Mapping[str, Any], output: bytes) -> Finding:
    """Validate a host's output against the job's spec.

    A result that reports an error, or was played with the wrong versions, is rejected. An
    impossible result is also marked as forged, because a host that really plays the matches cannot
    produce it.

    Invalid content never raises an exception. A MemoryError propagates, because it is a problem of
    this server and not of the host.
    """
    try:
        document = read_output(output, MAX_OUTPUT_BYTES)
    except CodecError as error:
        return Finding(problem=f"The output cannot be read: {error}.")
    if document.error is not None:
        failure = document.error
        return Finding(
            problem=f"The host reported an error: {failure['type']}: {failure['message']}"[:500]
        )
    try:
        return _validate_result(spec, document.value)
    except MemoryError:
        raise
    except Exception as error:
        kind = type(error).__name__
        return Finding(problem=f"The result cannot be read: {kind}: {error}"[:500], forged=True)


def _validate_result(spec: Mapping[str, Any], result: Any) -> Finding:
    if isinstance(result, dict):
        for field in _VERSIONS:
            if field in result and result[field] != spec[field]:
                name = field.replace("_", " ")
                return Finding(problem=f"The job was played with the wrong {name}.")
    problems = check_result(spec, result)
    if problems:
        return Finding(problem=problems[0][:500], forged=True)
    faults = any(match["faults"] for match in result["matches"])
    return Finding(digest=job_result_digest(result), faults=faults)


def job_result_digest(result: Mapping[str, Any]) -> str:
    """Return the SHA-256 hex digest of the parts of a result that hosts must agree on.

    Wall-clock times are excluded. The agents' printed output is included, because their authors
    read it and a host must not be able to forge it. `result` must have passed `check_result`.
    """
    content = [_match_content(match) for match in result["matches"]]
    return hashlib.sha256(canonical_json(content)).hexdigest()


def _match_content(match: Mapping[str, Any]) -> dict[str, Any]:
    evidence = {name: match[name] for name in _MATCH_EVIDENCE}
    return {
        **evidence,
        "logs": {s: _log_content(_without_advice(log)) for s, log in match["logs"].items()},
    }


def _without_advice(log: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy of a team's match log without the parts that only explain an agent error.

    The hint, the variables and the line of an illegal action vary between software releases, so
    they are ignored when hosts' results are compared. This does not let an untrusted host forge
    them, because a result with an agent error is accepted only from this server or a trusted host.
    """
    fault = log["fault"]
    if not fault:
        return dict(log)
    frames = [
        {key: value for key, value in frame.items() if key != "variables"}
        for frame in (() if fault["kind"] == FaultKind.ILLEGAL else fault["traceback"])
    ]
    return {**log, "fault": {**fault, "hint": "", "traceback": frames}}


def _log_content(log: Mapping[str, Any]) -> dict[str, Any]:
    fields = {name: value for name, value in log.items() if name != "seconds"}
    warnings = [{"agent": each["agent"], "move": each["move"]} for each in log["warnings"]]
    return {**fields, "warnings": warnings}
