"""Deciding the winner of a job, and choosing the match that represents it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, TypedDict

MatchDoc = Mapping[str, Any]


class JobOutcome(TypedDict):
    """The overall result of a job's matches.

    `winner` is the index of a team in the job (0 or 1), or None for a draw. `score` is the sum of
    the match scores from team 0's point of view.
    """

    winner: int | None
    wins: list[int]
    draws: int
    score: int


def match_winner(match: MatchDoc) -> int | None:
    """Return the winner's index in the job's teams, or None for a draw or a double forfeit."""
    if match["winner"] == "draw":
        return None
    won_as_red = match["winner"] == "red"
    red = int(match["red"])
    return red if won_as_red else 1 - red


def job_outcome(matches: Sequence[MatchDoc]) -> JobOutcome:
    """Return the outcome of a job. More wins decide, and the total score breaks a tie."""
    winners = [match_winner(match) for match in matches]
    wins = [winners.count(0), winners.count(1)]
    score = sum(match["score"] if match["red"] == 0 else -match["score"] for match in matches)
    balance = wins[0] - wins[1] or score
    winner = None if balance == 0 else 0 if balance > 0 else 1
    return JobOutcome(winner=winner, wins=wins, draws=winners.count(None), score=score)


def representative(matches: Sequence[MatchDoc], outcome: Mapping[str, Any]) -> int:
    """Return the number of the match that best represents a job's outcome.

    The candidates are the matches won by the job's winner, or the drawn matches if the job is
    drawn. Completed matches are preferred to forfeits, then larger score differences, then earlier
    matches.

    A job of three matches always has a candidate:

    - The job's winner has won at least one match, because three draws would be a drawn job.
    - In a drawn job, both teams have equally many wins. Three is odd, so at least one match is a
      draw.

    If a job of another size has no candidate, all its matches are considered.
    """
    fitting = [match for match in matches if match_winner(match) == outcome["winner"]]
    return int(min(fitting or matches, key=_rank)["number"])


def _rank(match: MatchDoc) -> tuple[bool, bool, int, int]:
    return match["end"] == "void", bool(match["faults"]), -abs(match["score"]), match["number"]
