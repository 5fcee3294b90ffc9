"""The result that a job had before it was re-run, and its comparison with the new result."""

from __future__ import annotations

from typing import Any

from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import JobState, JobWinner


def result_summary(job: Job) -> dict[str, Any] | None:
    """Return the summary of a result that requeuing saves in `Job.former` for later comparison.

    If the job is not done, return the current value of that field.
    """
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


def describe_change(job: Job) -> str:
    """Return a message comparing a re-run job's result with its previous one, if any, or ""."""
    before = job.former
    if before is None:
        return ""
    now = result_summary(job) or {}
    if now["evidence"] == before["evidence"]:
        return f"Pairing {job.key} was re-run with identical matches."
    if (now["outcome"], now["wins"], now["score"]) == _outcome(before):
        return f"Pairing {job.key} was re-run with different moves but the same result."
    old, new = (_format_result(each) for each in (before, now))
    return f"Pairing {job.key} was re-run and its result changed. Before: {old}. Now: {new}."


def _outcome(before: dict[str, Any]) -> tuple[Any, Any, Any]:
    return before["outcome"], before["wins"], before["score"]


def _format_result(document: dict[str, Any]) -> str:
    first, second = document["wins"]
    word = JobWinner(document["outcome"]).label.lower()
    return f"{word} ({first}\N{EN DASH}{second}, score {document['score']:+})"
