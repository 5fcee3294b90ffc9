"""What an output file of a job is evidence of. Runs in a checking process: the file is hostile."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pacman_engine.digests import canonical_json
from pacman_engine.job import check_result
from pymw_bridge.boinc.documents import read_output
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.errors import CodecError

# Three matches as long as they may be, in which both teams print and draw as much as is kept, come
# to some 14 MB. Reading and comparing them takes some 80 MB of memory.
MOST_BYTES = 16_000_000
_VERSIONS = ("engine_version", "rules_version", "backend", "runtime")
_MATCH_EVIDENCE = ("evidence_digest", "digest", "score", "winner", "end", "faults", "fuel")


def finding_of(spec: Mapping[str, Any], path: Path) -> Finding:
    """Holds the output file of a job against the job's own spec; see `finding_in`. OSError is this
    machine's, and no host's fault."""
    return finding_in(spec, path.read_bytes())


def finding_in(spec: Mapping[str, Any], output: bytes) -> Finding:
    """Holds the output of a job against the job's own spec. Never raises for what is in there;
    MemoryError is this machine's, and no host's fault.

    A result that was played by other versions, or not at all, is refused. One that says what
    cannot be is forged: a host that plays matches has no way to come to it.
    """
    try:
        document = read_output(output, MOST_BYTES)
    except CodecError as error:
        return Finding(problem=f"The output cannot be read: {error}.")
    if document.error is not None:
        failure = document.error
        return Finding(
            problem=f"The host reported an error: {failure['type']}: {failure['message']}"[:500]
        )
    try:
        return _finding(spec, document.value)
    except MemoryError:
        raise
    except Exception as error:
        kind = type(error).__name__
        return Finding(problem=f"The result cannot be read: {kind}: {error}"[:500], forged=True)


def _finding(spec: Mapping[str, Any], result: Any) -> Finding:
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
    """SHA-256 (hex) of all that hosts must agree on: everything but wall times.

    What agents print is in it too: authors get to read it, so nobody may make it up. `result` must
    have passed `check_result`.
    """
    content = [_of_match(match) for match in result["matches"]]
    return hashlib.sha256(canonical_json(content)).hexdigest()


def _of_match(match: Mapping[str, Any]) -> dict[str, Any]:
    evidence = {name: match[name] for name in _MATCH_EVIDENCE}
    return {**evidence, "logs": {s: _of_log(_as_played(log)) for s, log in match["logs"].items()}}


def _as_played(log: Mapping[str, Any]) -> dict[str, Any]:
    """Without the hint to a fault: programs of several releases word it differently.

    Nobody can make one up: what blames a team counts as this server or a trusted host tells it.
    """
    fault = log["fault"]
    return {**log, "fault": fault and {**fault, "hint": ""}}


def _of_log(log: Mapping[str, Any]) -> dict[str, Any]:
    told = {name: value for name, value in log.items() if name != "seconds"}
    warnings = [{"agent": each["agent"], "move": each["move"]} for each in log["warnings"]]
    return {**told, "warnings": warnings}
