"""Storing the validated result or the failure of a job, exactly once.

A result belongs to one attempt by one master process. It arrives too late if the job has since been
cancelled, requeued, taken over or finished. The locked job then has a different state, attempt or
owner, and the database is left unchanged.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.db import transaction
from django.utils import timezone

from pacman_engine.match.analysis.measurement import Measured
from pacman_engine.match.replay import fingerprint
from tournament.core.files import store
from tournament.domain.tournaments import rulings
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Failure, Fault, Job, Match, Tournament
from tournament.domain.tournaments.previous_result import describe_change
from tournament.domain.tournaments.states import JobState, JobWinner
from tournament.domain.tournaments.transitions import move
from tournament.results.fault_groups import source_location
from tournament.results.notices.result_notifications import notify_repeated_errors
from tournament.results.replays.gif_rendering import request_gif
from tournament.results.statistics.match_figures import store_figures

MAX_FAILURES = 3
MAX_REASON_LENGTH = 500
MAX_HOST_LENGTH = 100
Result = dict[str, Any]


@dataclass(frozen=True)
class Claim:
    """One master process's attempt at a job. Only the current claim may store a result."""

    tournament_id: int
    job_id: int
    attempt: int
    owner: str
    task_key: str = ""

    @property
    def host(self) -> str:
        return self.owner.partition("/")[0]

    @classmethod
    def of(cls, job: Job) -> Claim:
        return cls(job.tournament_id, job.pk, job.attempt, job.owner, job.task_key)


@dataclass(frozen=True)
class _StoredFiles:
    """The SHA-256 digests of a result's replays and logs, which are kept in the file store."""

    replays: list[str]
    first_logs: str
    second_logs: str


def assimilate(
    *,
    claim: Claim,
    result: Result,
    seconds: float,
    hosts: Sequence[int] = (),
    figures: Sequence[Measured] = (),
) -> bool:
    """Store a job's three matches and mark the job as done.

    Return False if this master's `claim` on the job is no longer valid. `result` must have passed
    `pacman_engine.job.check_result` against the job's own spec. `hosts` contains the IDs of the
    volunteer hosts that agree on the result (see `Job.hosts`). Without the matches' `figures`,
    a background worker counts them later.
    """
    # Store the files first. They are named by their content, so they do no harm if the result is
    # then rejected as too late.
    stored = _store_files(result)
    with transaction.atomic():
        job = _lock_claimed_job(claim)
        if job is None:
            return False
        written = [_write_match(job, match, stored) for match in result["matches"]]
        matches = [match for match, _ in written]
        faults = [fault for _, faults in written for fault in faults]
        store_figures(zip((match.pk for match in matches), figures, strict=False))
        move(
            job,
            JobState.DONE,
            **_outcome_fields(result),
            **_finished_fields(seconds),
            hosts=list(hosts),
            first_logs=stored.first_logs,
            second_logs=stored.second_logs,
        )
        rulings.restore_rulings(job, matches)
        if job.tournament.night is None:
            request_gif(match=next(m for m in matches if m.number == job.representative))
        notify_repeated_errors(job, faults)
        message = describe_change(job)
        if message:
            record(
                tournament=job.tournament, action=Action.RERUN_FINISHED, sentence=message, job=job
            )
    return True


def record_failure(*, claim: Claim, reason: str, permanent: bool = False, host: str = "") -> bool:
    """Record a host or engine failure and requeue the job.

    After `MAX_FAILURES` failures the job is marked as undecided instead, and needs an instructor's
    decision. Pass `permanent` to mark it at once, when retrying cannot help. The failure is
    attributed to `host`, by default the master's own machine. Return False if this master's `claim`
    on the job is no longer valid.
    """
    reason = reason[:MAX_REASON_LENGTH]
    with transaction.atomic():
        job = _lock_claimed_job(claim)
        if job is None:
            return False
        failures = job.failures + 1
        Failure.objects.create(
            job=job,
            attempt=claim.attempt,
            host=(host or claim.host)[:MAX_HOST_LENGTH],
            message=reason,
        )
        if not permanent and failures < MAX_FAILURES:
            generation = job.generation + 1
            move(
                job,
                JobState.WAITING,
                failures=failures,
                reason=reason,
                generation=generation,
                **UNOWNED_FIELDS,
            )
            return True
        ended = timezone.now()
        move(
            job,
            JobState.UNDECIDED,
            failures=failures,
            reason=reason,
            finished_at=ended,
            **UNOWNED_FIELDS,
        )
        message = f"Pairing {job.key} needs a decision. {reason}"
        record(tournament=job.tournament, action=Action.UNDECIDED, sentence=message, job=job)
    return True


UNOWNED_FIELDS = {"owner": "", "lease_until": None, "progress": 0.0}


def _lock_claimed_job(claim: Claim) -> Job | None:
    """Lock and return the claimed job, or return None if the claim is no longer valid."""
    # Lock the tournament first (see `locks`), because a log entry about the job refers to both
    # rows.
    tournament = Tournament.objects.select_for_update().filter(pk=claim.tournament_id).first()
    job = Job.objects.select_for_update().filter(pk=claim.job_id).first()
    if tournament is None or job is None or job.state != JobState.RUNNING:
        return None
    job.tournament = tournament
    return job if (job.attempt, job.owner) == (claim.attempt, claim.owner) else None


def _store_files(result: Result) -> _StoredFiles:
    matches = result["matches"]
    return _StoredFiles(
        replays=[_store_json(match["replay"]) for match in matches],
        first_logs=_store_json([match["logs"][_side(match, 0)] for match in matches]),
        second_logs=_store_json([match["logs"][_side(match, 1)] for match in matches]),
    )


def _side(match: dict[str, Any], team: int) -> str:
    return "red" if match["red"] == team else "blue"


def _store_json(document: Any) -> str:
    text = json.dumps(document, sort_keys=True, separators=(",", ":"))
    return store.put(text.encode(), compress=True)


def _write_match(
    job: Job, match: dict[str, Any], stored: _StoredFiles
) -> tuple[Match, list[Fault]]:
    row = Match.objects.create(
        job=job,
        number=match["number"],
        red_is_first=match["red"] == 0,
        layout_name=match["replay"]["layout_name"],
        score=match["score"],
        winner=match["winner"],
        end=match["end"],
        moves=match["moves"],
        seconds=match["seconds"],
        digest=match["digest"],
        evidence_digest=match["evidence_digest"],
        fingerprint=fingerprint(match["replay"]),
        replay_sha256=stored.replays[match["number"] - 1],
        fuel=_fuel(match.get("fuel")),
    )
    return row, Fault.objects.bulk_create(
        Fault(
            match=row,
            entry_id=row.by_side(job.first_id, job.second_id)[fault["team"]],
            side=fault["team"],
            agent=fault["agent"],
            move=fault["move"],
            kind=fault["kind"],
            place=source_location(match["logs"][fault["team"]]["fault"]),
        )
        for fault in match["replay"]["faults"]
    )


def _fuel(record: dict[str, Any] | None) -> dict[str, Any] | None:
    """Return each team's total fuel in a match. The fuel per move stays in the replay."""
    return None if record is None else {side: record[side] for side in ("red", "blue")}


def _outcome_fields(result: Result) -> dict[str, Any]:
    outcome = result["outcome"]
    return {
        "outcome": _winner(result),
        "first_wins": outcome["wins"][0],
        "second_wins": outcome["wins"][1],
        "score": outcome["score"],
        "representative": result["representative"],
    }


def _winner(result: Result) -> JobWinner:
    if all(match["end"] == "void" for match in result["matches"]):
        return JobWinner.VOID
    winner = result["outcome"]["winner"]
    return JobWinner.DRAW if winner is None else (JobWinner.FIRST, JobWinner.SECOND)[winner]


def _finished_fields(seconds: float) -> dict[str, Any]:
    return {**UNOWNED_FIELDS, "progress": 1.0, "reason": "", "seconds": seconds,
            "finished_at": timezone.now()}  # fmt: skip
