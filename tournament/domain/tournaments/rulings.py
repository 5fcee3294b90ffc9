"""Recalculation of a job's result after an instructor has annulled or overruled its matches."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from pacman_engine.job.outcome import job_outcome, representative
from tournament.domain.tournaments.models import Job, Match, Ruling
from tournament.domain.tournaments.states import JobWinner

RESULT_FIELDS = (
    *("outcome", "first_wins", "second_wins", "annulled_matches"),
    *("score", "representative"),
)
_SCORES: dict[str, int] = {Ruling.RED: 1, Ruling.BLUE: -1, Ruling.DRAW: 0}


def apply_rulings(job: Job, matches: Sequence[Match]) -> None:
    """Recalculate a job's result from its matches and any instructor's rulings on them.

    The attributes listed in `RESULT_FIELDS` are set on `job`, but the job is not saved.
    """
    counted = [one for one in matches if one.ruling != Ruling.ANNULLED]
    outcome = job_outcome([_as_ruled(one) for one in counted])
    job.outcome = {0: JobWinner.FIRST, 1: JobWinner.SECOND, None: JobWinner.DRAW}[outcome["winner"]]
    if all(one.end == "void" and not one.ruling for one in counted):
        job.outcome = JobWinner.VOID
    job.first_wins, job.second_wins = outcome["wins"]
    job.score, job.annulled_matches = outcome["score"], len(matches) - len(counted)
    job.representative = representative([_as_played(one) for one in counted or matches], outcome)


def restore_rulings(job: Job, matches: Sequence[Match]) -> None:
    """Reapply an instructor's earlier rulings after a job has been re-run.

    A ruling is restored only if its match came out exactly as before.
    """
    before = (job.former or {}).get("rulings", {})
    for match in matches:
        if match.evidence_digest in before:
            match.ruling, match.reason = before[match.evidence_digest]
            match.save(update_fields=["ruling", "reason"])
    if before:
        apply_rulings(job, matches)
        job.save(update_fields=RESULT_FIELDS)


def _as_played(match: Match) -> dict[str, Any]:
    kept = {name: getattr(match, name) for name in ("number", "winner", "score", "end")}
    return {**kept, "red": int(not match.red_is_first), "faults": match.faults.exists()}


def _as_ruled(match: Match) -> dict[str, Any]:
    """Return the match's result with any instructor's ruling applied.

    If the ruling awards the match to a different team, that team wins by one point, as in a
    forfeit.
    """
    if match.ruling in (Ruling.STANDS, match.winner):
        return _as_played(match)
    return {**_as_played(match), "winner": match.ruling, "score": _SCORES[match.ruling]}
