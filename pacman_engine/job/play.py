"""Playing the three matches of a job."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from pacman_engine import ENGINE_VERSION
from pacman_engine.job.checkpoint import Checkpoint, build_checkpoint, restore_matches
from pacman_engine.job.documents import (
    MATCHES_PER_JOB,
    RESULT_FORMAT,
    SPEC_FORMAT,
    SPEC_SCHEMA,
    Document,
    result_format,
)
from pacman_engine.job.outcome import job_outcome, representative
from pacman_engine.job.result_check import evidence_of
from pacman_engine.layout import Layout
from pacman_engine.match.evidence import are_valid_options
from pacman_engine.match.log import stored_log
from pacman_engine.match.referee import Contestant, MatchRecord, MatchSpec, Opener, play_match
from pacman_engine.match.replay import MAX_LENGTH
from pacman_engine.match.schema import schema_errors
from pacman_engine.rules import RULES_VERSION, Rules
from pacman_engine.runtime.pinned import RuntimeMissing, image_for
from pacman_engine.runtime.versions import is_supported
from pacman_engine.teams.backends import opener, require_backend
from pacman_engine.teams.faults import Side
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.canonical_zip import parse_archive


class JobError(Exception):
    """Raised when this machine cannot play a job as specified. Neither team is at fault."""


def play_job(
    spec: Mapping[str, Any],
    *,
    progress: Callable[[float], None] | None = None,
    checkpoint: Checkpoint | None = None,
) -> Document:
    """Play the three matches of a job and return the result document.

    The team archives and the library must be in the current directory. `progress` is called with
    the completed fraction.

    `checkpoint` is saved after each match. If it holds a checkpoint of the same spec, the job
    resumes after the last saved match and produces the same digests. Any other checkpoint is
    ignored.

    Raises `JobError`, `HostFault` or `BackendUnavailable` if this machine cannot play the job. In
    that case there is no result and neither team is at fault.
    """
    _check_spec(spec)
    openers = _openers(spec)
    library = Library.parse(_read(spec["library"], "the library")) if "library" in spec else None
    matches = [] if checkpoint is None else restore_matches(checkpoint.load(), spec)
    for index, match in list(enumerate(spec["matches"]))[len(matches) :]:
        matches.append(_play(spec, match, openers, library, _match_progress(progress, index)))
        if checkpoint is not None:
            checkpoint.save(build_checkpoint(matches, spec))
    outcome = job_outcome(matches)
    return {
        "format": result_format(spec),
        "job": spec["job"],
        "engine_version": spec["engine_version"],
        "rules_version": RULES_VERSION,
        "backend": spec["backend"],
        "runtime": dict(spec["runtime"]),
        "matches": matches,
        "outcome": dict(outcome),
        "representative": representative(matches, outcome),
    }


def _check_spec(spec: Mapping[str, Any]) -> None:
    problem = next(schema_errors(spec, SPEC_SCHEMA, "The spec"), None)
    if problem is not None:
        raise JobError(problem)
    for field, ours, fits in (
        ("format", SPEC_FORMAT, spec["format"] == SPEC_FORMAT),
        ("engine_version", ENGINE_VERSION, is_supported(spec["engine_version"], spec["backend"])),
        ("rules_version", RULES_VERSION, spec["rules_version"] == RULES_VERSION),
    ):
        if not fits:
            raise JobError(f"The job needs {field} {spec[field]!r}, but this engine has {ours!r}.")
    require_backend(spec["backend"])
    try:
        TimeLimits.parse(spec["limits"])
        rules = Rules.named(spec["rules"])
        for match in spec["matches"]:
            Layout.stored(match["layout"])
    except ValueError as error:
        raise JobError(f"The job cannot be played: {error}") from error
    if not 1 <= spec["length"] <= MAX_LENGTH:
        raise JobError(f"The job's match length must be between 1 and {MAX_LENGTH} moves.")
    if rules.name != spec["rules"]:
        raise JobError(f"The job must name its rules {rules.name}.")
    _check_matches_and_options(spec, rules)


def _check_matches_and_options(spec: Mapping[str, Any], rules: Rules) -> None:
    starters = (0, rules.first_agent(1))
    for number, match in enumerate(spec["matches"], start=1):
        if not (
            match["number"] == number and match["red"] in (0, 1) and match["starter"] in starters
        ):
            raise JobError(
                f"Match {number} of the job has an invalid match number, side or starting team."
            )
        if not (match["seed"] and match["seed"].isprintable()):
            raise JobError(f"The seed of match {number} must be printable text.")
    if not all(_are_string_options(team["options"]) for team in spec["teams"]):
        raise JobError("A team's options must map names to strings.")


def _are_string_options(options: Mapping[Any, Any]) -> bool:
    return are_valid_options(options) and all(isinstance(value, str) for value in options.values())


def _openers(spec: Mapping[str, Any]) -> list[Opener]:
    """Return one function per team, which starts that team's code.

    Raises `JobError` if this machine lacks the spec's runtime.
    """
    try:
        image = image_for(spec["backend"], spec["engine_version"], spec["runtime"])
    except RuntimeMissing as error:
        raise JobError(f"The job cannot be played on this machine. {error}") from error
    archives = [parse_archive(_read(team, team["name"])) for team in spec["teams"]]
    return [opener(spec["backend"], archive, image) for archive in archives]


def _read(archive: Mapping[str, Any], owner: str) -> bytes:
    name = archive["file"]
    if Path(name).name != name:
        raise JobError(f"The file name {name!r} must not contain a path.")
    try:
        data = Path(name).read_bytes()
    except OSError as error:
        raise JobError(f"The archive {name} of {owner} cannot be read.") from error
    if hashlib.sha256(data).hexdigest() != archive["sha256"]:
        raise JobError(
            f"The archive {name} of {owner} does not have the SHA-256 that the job specifies."
        )
    return data


def _match_progress(
    progress: Callable[[float], None] | None, index: int
) -> Callable[[float], None] | None:
    if progress is None:
        return None
    return lambda share: progress((index + share) / MATCHES_PER_JOB)


def _play(
    spec: Mapping[str, Any],
    match: Mapping[str, Any],
    openers: Sequence[Opener],
    library: Library | None,
    progress: Callable[[float], None] | None,
) -> Document:
    red, blue = (
        Contestant(spec["teams"][k]["name"], openers[k], spec["teams"][k]["options"])
        for k in (match["red"], 1 - match["red"])
    )
    record = play_match(
        MatchSpec(
            layout=Layout.stored(match["layout"], match["layout_name"]),
            rules=Rules.named(spec["rules"]),
            seed=match["seed"],
            starter=match["starter"],
            length=spec["length"],
            engine_version=spec["engine_version"],
            library=library,
        ),
        red,
        blue,
        limits=TimeLimits.parse(spec["limits"]),
        progress=progress,
    )
    return _match_document(spec, match, record)


def _match_document(
    spec: Mapping[str, Any], match: Mapping[str, Any], record: MatchRecord
) -> Document:
    evidence = evidence_of(spec, match, record.replay, record.fuel)
    replay = {**record.replay, "evidence": evidence}
    by_call = result_format(spec) == RESULT_FORMAT
    return {
        "number": match["number"],
        "red": match["red"],
        "replay": replay,
        "digest": replay["digest"],
        "evidence_digest": evidence["evidence_digest"],
        "score": replay["score"],
        "winner": str(record.winner),
        "moves": len(replay["moves"]),
        "end": replay["end"],
        "faults": [dict(fault) for fault in replay["faults"]],
        "fuel": record.fuel,
        "seconds": round(record.seconds, 3),
        "logs": {str(side): stored_log(record.logs[side], by_call=by_call) for side in Side},
    }
