"""What a job had come to before it was played again, and whether that was right."""

from __future__ import annotations

from typing import Any

from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import JobState, JobWinner


def former(job: Job) -> dict[str, Any] | None:
    """What to remember of a job that is put back; what it has remembered, if it was not done."""
    if job.state != JobState.DONE:
        return job.former
    matches = job.matches.order_by("number")
    ruled = {one.evidence_digest: [one.ruling, one.reason] for one in matches if one.reason}
    return {
        "outcome": job.outcome,
        "wins": [job.first_wins, job.second_wins],
        "score": job.score,
        "evidence": [one.evidence_digest for one in matches],
        **({"rulings": ruled} if ruled else {}),
        "hosts": job.hosts,
    }


def compared(job: Job) -> str:
    """How a done job compares with what it had come to before, as a sentence; "" if it had not."""
    before = job.former
    if before is None:
        return ""
    now = former(job) or {}
    if now["evidence"] == before["evidence"]:
        return f"Pairing {job.key} was re-run with identical matches."
    if (now["outcome"], now["wins"], now["score"]) == _outcome(before):
        return f"Pairing {job.key} was re-run with different moves but the same result."
    old, new = (_words(each) for each in (before, now))
    return f"Pairing {job.key} was re-run and its result changed. Before: {old}. Now: {new}."


def _outcome(before: dict[str, Any]) -> tuple[Any, Any, Any]:
    return before["outcome"], before["wins"], before["score"]


def _words(document: dict[str, Any]) -> str:
    first, second = document["wins"]
    word = JobWinner(document["outcome"]).label.lower()
    return f"{word} ({first}\N{EN DASH}{second}, score {document['score']:+})"
