"""The `evidence` section of a replay, with the data needed to re-run the match's agents.

The section contains:

- The runtime, the team archives' hashes, the teams' options and the time limits.
- The hash of the course's library, if there was one.
- The fuel (WebAssembly instructions) used, if it was counted.
- `evidence_digest`, a hash of the match and of how it was computed. Any two honest machines must
  compute the same value.

The replay's `digest` field does not cover this section. Only a re-run can prove that the evidence
is true.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pacman_engine.match.digests import canonical_json, evidence_digest
from pacman_engine.match.fuel import (
    FUEL_SCHEMA,
    FuelDoc,
    fuel_inconsistencies,
    fuel_limit_violations,
)
from pacman_engine.match.schema import Hex, ListOf, Nullable, Omissible, Text, schema_errors
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.limits import TimeLimits

Evidence = dict[str, Any]
MAX_OPTIONS_LENGTH = 10_000
_SCHEMA = {
    "runtime": {
        "backend": Text(20),
        "engine_version": Text(20),
        "image": Text(64),
        "wasmtime": Text(20),
    },
    "archives": ListOf(Hex(64), 2, 2),
    "library": Omissible(Hex(64)),
    "options": ListOf(dict, 2, 2),
    "limits": dict,
    "fuel": Nullable(FUEL_SCHEMA),
    "evidence_digest": Hex(64),
}


def build_evidence(
    replay: Mapping[str, Any],
    *,
    backend: str,
    pinned: Mapping[str, str],
    archives: Sequence[str],
    options: Sequence[Mapping[str, str | int]],
    limits: TimeLimits,
    fuel: FuelDoc | None,
    library: str = "",
) -> Evidence:
    """Return the `evidence` section of a replay, with the data needed to re-run the match.

    `pinned` is a result of `runtime.pinned.runtime_of`. `archives` and `options` each list red
    first, then blue. `library` is a SHA-256, or empty.
    """
    runtime = {"backend": backend, "engine_version": replay["engine_version"], **pinned}
    moves = fuel["moves"] if fuel is not None else []
    return {
        "runtime": runtime,
        "archives": list(archives),
        **({"library": library} if library else {}),
        "options": [dict(one) for one in options],
        "limits": limits.document(),
        "fuel": fuel,
        "evidence_digest": evidence_digest(
            replay, runtime=runtime, archives=archives, fuel=moves, library=library
        ),
    }


def library_of(replay: Mapping[str, Any]) -> str:
    """Return the SHA-256 of the library that a replay's evidence names, or ""."""
    return str(replay.get("evidence", {}).get("library", ""))


def evidence_schema_errors(evidence: object) -> Iterator[str]:
    """Yield a message for each way in which untrusted `evidence` violates the evidence schema."""
    found = list(schema_errors(evidence, _SCHEMA, "The evidence"))
    yield from found
    if found or not isinstance(evidence, dict):
        return
    if list(schema_errors(evidence["runtime"]["image"], Hex(64))) and evidence["runtime"]["image"]:
        yield "The evidence contains an invalid runtime image hash."
    if not all(are_valid_options(options) for options in evidence["options"]):
        yield "The evidence contains invalid team options."
    if set(evidence["limits"]) != set(TimeLimits().document()):
        yield "The evidence has missing or unknown time limits."
        return
    try:
        TimeLimits.parse(evidence["limits"])
    except ValueError as error:
        yield f"The evidence contains invalid time limits: {error}"


def are_valid_options(options: Mapping[Any, Any]) -> bool:
    """Return True if `options` are valid keyword arguments for a team's `createTeam` function.

    Keys must be identifiers. Each value must be a string or the number 1, which stands for an
    option given without a value. As JSON, the options must not exceed `MAX_OPTIONS_LENGTH` bytes.
    """
    named = all(isinstance(name, str) and name.isidentifier() for name in options)
    plain = all(
        type(value) is str or (type(value), value) == (int, 1) for value in options.values()
    )
    return named and plain and len(canonical_json(options)) <= MAX_OPTIONS_LENGTH


def evidence_mismatches(evidence: Evidence, replay: Mapping[str, Any]) -> Iterator[str]:
    """Yield each way in which `evidence`, which must match its schema, contradicts the replay."""
    runtime, fuel = evidence["runtime"], evidence["fuel"]
    backend, starter = runtime["backend"], replay["starter"]
    if runtime["engine_version"] != replay["engine_version"]:
        yield "The evidence and the replay record different engine versions."
    if (backend == METERED_BACKEND) != bool(runtime["image"] and runtime["wasmtime"]):
        yield (
            "The runtime details in the evidence do not match the backend that the evidence names."
        )
    errors = list(
        fuel_inconsistencies(fuel, backend=backend, moves=len(replay["moves"]), starter=starter)
    )
    if not errors and fuel is not None:
        limits = TimeLimits.parse(evidence["limits"])
        errors = list(fuel_limit_violations(fuel, starter=starter, limits=limits))
    yield from (f"The evidence is inconsistent: {problem}" for problem in errors)
    moves = fuel["moves"] if fuel is not None else []
    expected = evidence_digest(
        replay,
        runtime=runtime,
        archives=evidence["archives"],
        fuel=moves,
        library=evidence.get("library", ""),
    )
    if expected != evidence["evidence_digest"]:
        yield (
            f"The computed evidence digest is {expected}, but the replay records a different one."
        )
