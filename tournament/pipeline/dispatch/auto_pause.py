"""Tournaments that this server may not or cannot go on with: held, with the reason, not failed.

Their jobs would all fail in the same way. So nothing of them is tried: the tournament is paused,
says why, and goes on where it was as soon as somebody has put it right and resumes it.
"""

from __future__ import annotations

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.blockers import pause
from tournament.pipeline.dispatch import claims
from tournament.pipeline.dispatch.assimilate import Claim


def hold(*, claim: Claim, reason: str) -> None:
    """Pauses the tournament of a claimed job, unless it is, and puts the job back into the queue.

    No failure is noted: it was not this job that went wrong.
    """
    pause(claim.tournament_id, reason)
    claims.release(job=claim.job_id, owner=claim.owner)


def others_go_on(*, claim: Claim) -> bool:
    """True if there are jobs that agents of another runtime than this job's wait to play."""
    held = Tournament.objects.get(pk=claim.tournament_id)
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    alike = {name: getattr(held, name) for name in ("backend", "image")}
    return held.state != TournamentState.RUNNING or running.exclude(**alike).exists()
