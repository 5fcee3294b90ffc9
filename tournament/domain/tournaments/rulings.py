"""A match's result for each team, and the effect of rulings on it and on the job's result."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import Any, NamedTuple

from pacman_engine.job.outcome import job_outcome, representative
from tournament.domain.tournaments.models import Entry, Job, Match, Ruling
from tournament.domain.tournaments.states import JobWinner

RESULT_FIELDS = (
    *("outcome", "first_wins", "second_wins", "annulled_matches"),
    *("score", "representative"),
)
MATCH_COLUMNS = ("red_is_first", "winner", "end", "ruling")
_SCORES: dict[str, int] = {Ruling.RED: 1, Ruling.BLUE: -1, Ruling.DRAW: 0}


class TeamResult(NamedTuple):
    """A match from one team's point of view. A result is "won", "drawn", "lost" or "void".

    `counts` is False only if the match is annulled. A void match counts as played, without points.
    `Job.counts` and `Job.counts_for` say whether the whole pairing counts.
    """

    side: str
    as_played: str
    ruled: str
    counts: bool


def ruled_winner(winner: str, end: str, ruling: str) -> str:
    """Return "red", "blue", "draw" or "void". A ruling can give even a void match a result."""
    if ruling:
        return "void" if ruling == Ruling.ANNULLED else ruling
    return "void" if end == "void" else winner


@cache  # there are few combinations, and ratings ask for every match of a tournament
def team_result(
    is_first: bool, red_is_first: bool, winner: str, end: str, ruling: str
) -> TeamResult:
    """Return a match's result for the job's first team if `is_first`, or else for its second.

    The other arguments are the match's `MATCH_COLUMNS`.
    """
    side = "red" if red_is_first == is_first else "blue"
    as_played = _result(ruled_winner(winner, end, Ruling.STANDS), side)
    ruled = _result(ruled_winner(winner, end, ruling), side)
    return TeamResult(side, as_played, ruled, ruling != Ruling.ANNULLED)


def result_for(match: Match, entry: Entry) -> TeamResult:
    is_first = match.job.first_id == entry.pk
    return team_result(is_first, match.red_is_first, match.winner, match.end, match.ruling)


def counts_for(match: Match, entry: Entry) -> bool:
    """Return True if the match is part of the team's standings."""
    job = match.job
    return job.counts and job.counts_for(entry.pk) and result_for(match, entry).counts


def pairing_result_for(job: Job, entry: Entry) -> str:
    return _result(job.outcome, "first" if job.first_id == entry.pk else "second")


def _result(winner: str, own: str) -> str:
    return {own: "won", "draw": "drawn", "void": "void"}.get(winner, "lost")


def apply_rulings(job: Job, matches: Sequence[Match]) -> None:
    """Set a job's `RESULT_FIELDS` from its matches and any rulings on them, without saving.

    The representative is a match that agrees with the outcome. If none does, it is the match that
    best reflects the outcome as ruled.
    """
    counted = [one for one in matches if one.ruling != Ruling.ANNULLED]
    outcome = job_outcome([_as_ruled(one) for one in counted])
    job.outcome = {0: JobWinner.FIRST, 1: JobWinner.SECOND, None: JobWinner.DRAW}[outcome["winner"]]
    if all(ruled_winner(one.winner, one.end, one.ruling) == "void" for one in matches):
        job.outcome = JobWinner.VOID
    job.first_wins, job.second_wins = outcome["wins"]
    job.score, job.annulled_matches = outcome["score"], len(matches) - len(counted)
    agreeing = [one for one in counted if agrees_with_outcome(one, job)]
    candidates = [_as_ruled(one) for one in agreeing or counted]
    job.representative = representative(candidates or list(map(_as_played, matches)), outcome)


def agrees_with_outcome(match: Match, job: Job) -> bool:
    """Return True if a match has the same result as its job, both as played and as ruled."""
    result = team_result(True, match.red_is_first, match.winner, match.end, match.ruling)
    return result.as_played == result.ruled == _result(job.outcome, "first")


def restore_rulings(job: Job, matches: Sequence[Match]) -> None:
    """After a re-run, reapply the earlier rulings on matches that came out exactly as before."""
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
