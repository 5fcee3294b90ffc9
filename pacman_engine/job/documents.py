"""Format names and JSON schemas of a job's two documents, the spec and the result."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pacman_engine.match.fuel import FUEL_SCHEMA
from pacman_engine.match.replay import MAX_LENGTH, MAX_NAME_LENGTH
from pacman_engine.match.schema import ListOf, Nullable, Omissible, Seconds, Text
from pacman_engine.rules.options import MAX_RULES_NAME_LENGTH
from pacman_engine.teams.diagnosis.hint_codes import MAX_HINT_LENGTH
from pacman_engine.teams.interface import MAX_VARIABLE_NAME, MAX_VARIABLE_VALUE, MAX_VARIABLES

SPEC_FORMAT = "pacman-job/2"
RESULT_FORMAT = "pacman-result/3"
LEGACY_RESULT_FORMAT = "pacman-result/2"
MATCHES_PER_JOB = 3
MAX_OUTPUT_LENGTH = 200_000
Document = dict[str, Any]

_HEX = Text(64)
_NAME = Text(MAX_NAME_LENGTH)
_LAYOUT = Text(64 * 65)
_RUNTIME = {"image": _HEX, "wasmtime": Text(20)}

SPEC_SCHEMA = {
    "format": Text(20),
    "job": _NAME,
    "rules": Text(MAX_RULES_NAME_LENGTH),
    "rules_version": Text(20),
    "engine_version": Text(20),
    "backend": Text(20),
    "runtime": _RUNTIME,
    "length": int,
    "limits": dict,
    "teams": ListOf({"name": _NAME, "sha256": _HEX, "file": Text(100), "options": dict}, 2, 2),
    "library": Omissible({"sha256": _HEX, "file": Text(100)}),
    "matches": ListOf(
        {
            "number": int,
            "red": int,
            "layout_name": _NAME,
            "layout": _LAYOUT,
            "seed": _HEX,
            "starter": int,
        },
        MATCHES_PER_JOB,
        MATCHES_PER_JOB,
    ),
}

_VARIABLE = {"name": Text(MAX_VARIABLE_NAME), "value": Text(MAX_VARIABLE_VALUE)}
_FRAME = {
    "file": _NAME,
    "line": int,
    "function": Text(100),
    "code": _NAME,
    "own": bool,
    "variables": Omissible(ListOf(_VARIABLE, MAX_VARIABLES)),
}
_LOG = {
    "fault": Nullable(
        {
            "kind": Text(20),
            "agent": int,
            "move": int,
            "message": Text(2_200),
            "traceback": ListOf(_FRAME, 40),
            "hint": Text(MAX_HINT_LENGTH),
        }
    ),
    "seconds": {"total": Seconds(), "slowest": Seconds(), "slowest_move": int},
    "warnings": ListOf({"agent": int, "move": int, "seconds": Seconds()}, 40),
}
_CALL = {
    "call": Text(10),
    "agent": int,
    "move": int,
    "stdout": Text(MAX_OUTPUT_LENGTH),
    "stderr": Text(MAX_OUTPUT_LENGTH),
    "drawn": Text(MAX_OUTPUT_LENGTH),
    "truncated": bool,
}
_LOGS = {
    RESULT_FORMAT: {**_LOG, "calls": ListOf(_CALL, MAX_LENGTH)},
    LEGACY_RESULT_FORMAT: {
        **_LOG,
        "stdout": Text(MAX_OUTPUT_LENGTH),
        "stderr": Text(MAX_OUTPUT_LENGTH),
        "truncated": bool,
    },
}
_FAULTS = ListOf({"team": Text(4), "agent": int, "move": int, "kind": Text(20)}, 2)

_MATCH = {
    "number": int,
    "red": int,
    "replay": dict,
    "digest": _HEX,
    "evidence_digest": _HEX,
    "score": int,
    "winner": Text(4),
    "moves": int,
    "end": Text(20),
    "faults": _FAULTS,
    "fuel": Nullable(FUEL_SCHEMA),
    "seconds": Seconds(),
}
MATCH_SCHEMAS = {name: {**_MATCH, "logs": {"red": log, "blue": log}} for name, log in _LOGS.items()}
"""The schema of one match in a result, for each result format."""

_RESULT = {
    "format": Text(20),
    "job": _NAME,
    "engine_version": Text(20),
    "rules_version": Text(20),
    "backend": Text(20),
    "runtime": _RUNTIME,
    "outcome": {"winner": Nullable(int), "wins": ListOf(int, 2, 2), "draws": int, "score": int},
    "representative": int,
}
RESULT_SCHEMAS = {
    name: {**_RESULT, "matches": ListOf(match, MATCHES_PER_JOB, MATCHES_PER_JOB)}
    for name, match in MATCH_SCHEMAS.items()
}
"""The schema of a job result, for each result format."""


def input_files(spec: Mapping[str, Any]) -> dict[str, str]:
    """Return the SHA-256 of each file that a job reads, by its name in the working directory."""
    archives = [*spec["teams"], *([spec["library"]] if "library" in spec else [])]
    return {one["file"]: one["sha256"] for one in archives}


def library_in(spec: Mapping[str, Any]) -> str:
    """Return the SHA-256 of the job's library, or "" if it has none."""
    return str(spec.get("library", {}).get("sha256", ""))


def result_format(spec: Mapping[str, Any]) -> str:
    """Return the name of the result format to use for a job.

    Jobs for engine version 1 use the older format, because all hosts must produce the same result
    and some still run the program from that version.
    """
    return LEGACY_RESULT_FORMAT if spec["engine_version"] == "1" else RESULT_FORMAT
