"""Validation of an untrusted job result against its spec, the JSON document that defines the job.

The inputs of each match must equal those in the spec. The moves are re-simulated, and every value
derived from them must match. The recorded fuel (WebAssembly instruction counts) must be consistent
with the moves and the time limits.

These checks cannot show that the teams really chose the recorded moves, used the recorded fuel or
caused the recorded faults. Only a result from a second computer can confirm that. Data that affects
no score, such as seconds, printed output and messages, is not verified either.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from pacman_engine.job.documents import MATCH_SCHEMAS, RESULT_SCHEMAS, library_in, result_format
from pacman_engine.job.outcome import job_outcome, representative
from pacman_engine.match.digests import canonical_json
from pacman_engine.match.evidence import Evidence, build_evidence
from pacman_engine.match.fuel import FuelDoc, fuel_inconsistencies, fuel_limit_violations
from pacman_engine.match.replay import (
    MatchOutcome,
    ReplayError,
    parse_replay,
    replay_mismatches,
    resimulate,
)
from pacman_engine.match.schema import schema_errors
from pacman_engine.state import State
from pacman_engine.teams.limits import TimeLimits

Doc = Mapping[str, Any]
_FROM_SPEC = ("job", "engine_version", "rules_version", "backend", "runtime")
_REPLAY_FROM_SPEC = ("rules", "rules_version", "engine_version", "length")
_REPLAY_FROM_MATCH = ("layout_name", "layout", "seed", "starter")


def check_result(spec: Doc, result: Any, states: list[list[State]] | None = None) -> list[str]:
    """Return a message for each problem with a job result. A malformed result never raises.

    Pass `states` to collect the states of each match, which saves simulating it again.
    """
    found = list(schema_errors(result, RESULT_SCHEMAS[result_format(spec)], "The result"))
    if found:
        return found
    for match_spec, match in zip(spec["matches"], result["matches"], strict=True):
        if states is not None:
            states.append([])
        errors = _match_errors(spec, match_spec, match, states[-1] if states else None)
        found += [f"Match {match_spec['number']}: {error}" for error in errors]
    return found + list(_job_errors(spec, result))


def check_match(spec: Doc, match_spec: Doc, match: Any) -> list[str]:
    """Return a message for each problem with one match of a job result."""
    shape = MATCH_SCHEMAS[result_format(spec)]
    return list(schema_errors(match, shape, "The match")) or list(
        _match_errors(spec, match_spec, match)
    )


def evidence_of(spec: Doc, match: Doc, replay: Doc, fuel: FuelDoc | None) -> Evidence:
    """Return the `evidence` section that the replay of one match of a job should have."""
    teams = [spec["teams"][k] for k in (match["red"], 1 - match["red"])]
    return build_evidence(
        replay,
        backend=spec["backend"],
        pinned=spec["runtime"],
        archives=[team["sha256"] for team in teams],
        options=[team["options"] for team in teams],
        limits=TimeLimits.parse(spec["limits"]),
        fuel=fuel,
        library=library_in(spec),
    )


def _job_errors(spec: Doc, result: Doc) -> Iterator[str]:
    wanted = result_format(spec)
    if result["format"] != wanted:
        yield f"The result's format must be {wanted}."
    for field in _FROM_SPEC:
        if result[field] != spec[field]:
            yield f"The result's {field} does not match the job."
    outcome = job_outcome(result["matches"])
    if result["outcome"] != outcome:
        yield "The job's outcome is inconsistent with the results of its matches."
    if result["representative"] != representative(result["matches"], outcome):
        yield "The match chosen to represent the job is inconsistent with the match results."


def _match_errors(
    spec: Doc, match_spec: Doc, match: Doc, states: list[State] | None = None
) -> Iterator[str]:
    for field in ("number", "red"):
        if match[field] != match_spec[field]:
            yield f"the field {field} does not match the job."
    try:
        replay = parse_replay(match["replay"])
    except ReplayError as error:
        yield str(error)
        return
    yield from _spec_mismatches(spec, match_spec, replay)
    try:
        outcome = resimulate(replay, states)
    except ReplayError as error:
        yield str(error)
        return
    bad = replay_mismatches(replay, outcome)
    if bad:
        yield from bad
        return
    yield from _fuel_errors(spec, match, replay)
    yield from _derived_field_errors(spec, match_spec, match, replay, outcome)
    yield from _log_errors(match)


def _spec_mismatches(spec: Doc, match_spec: Doc, replay: Doc) -> Iterator[str]:
    red = match_spec["red"]
    expected = {
        **{field: spec[field] for field in _REPLAY_FROM_SPEC},
        **{field: match_spec[field] for field in _REPLAY_FROM_MATCH},
        "red": spec["teams"][red]["name"],
        "blue": spec["teams"][1 - red]["name"],
    }
    for field, value in expected.items():
        if replay[field] != value:
            yield f"the replay's {field} does not match the job."


def _fuel_errors(spec: Doc, match: Doc, replay: Doc) -> Iterator[str]:
    fuel, starter = match["fuel"], replay["starter"]
    moves = len(replay["moves"])
    errors = list(fuel_inconsistencies(fuel, backend=spec["backend"], moves=moves, starter=starter))
    if not errors and fuel is not None:
        limits = TimeLimits.parse(spec["limits"])
        errors = list(fuel_limit_violations(fuel, starter=starter, limits=limits))
    yield from errors


def _derived_field_errors(
    spec: Doc, match_spec: Doc, match: Doc, replay: Doc, outcome: MatchOutcome
) -> Iterator[str]:
    evidence = evidence_of(spec, match_spec, replay, match["fuel"])
    if canonical_json(replay.get("evidence")) != canonical_json(evidence):
        yield "the replay's evidence does not match the job, the moves and the fuel."
    derived = {
        "score": outcome.score,
        "end": str(outcome.end),
        "moves": outcome.moves,
        "winner": str(outcome.winner),
        "digest": replay["digest"],
        "evidence_digest": evidence["evidence_digest"],
        "faults": replay["faults"],
    }
    for field, value in derived.items():
        if match[field] != value:
            yield f"the field {field} does not match the re-simulated moves."


def _log_errors(match: Doc) -> Iterator[str]:
    faults = {fault["team"]: fault for fault in match["faults"]}
    for side, log in match["logs"].items():
        logged, recorded = log["fault"], faults.get(side)
        if _fault_key(logged) != _fault_key(recorded):
            yield f"the {side} team's log does not agree with the match's faults."


def _fault_key(fault: Doc | None) -> list[Any]:
    return [fault[field] for field in ("kind", "agent", "move")] if fault else []
