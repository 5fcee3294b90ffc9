"""Automatic pausing of tournaments that this server cannot or may not play.

All jobs of such a tournament would fail in the same way, so none is attempted. The tournament is
paused with a message, and continues where it stopped once somebody fixes the problem and resumes
it.
"""

from __future__ import annotations

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.blockers import pause
from tournament.pipeline.dispatch import claims
from tournament.pipeline.dispatch.result_storage import Claim


def pause_and_requeue(*, claim: Claim, reason: str) -> None:
    """Pause the tournament of a claimed job, if it is still running, and requeue the job.

    No failure is recorded, because the problem is not specific to this job.
    """
    pause(claim.tournament_id, reason)
    claims.release(job=claim.job_id, owner=claim.owner)


def master_can_continue(*, claim: Claim) -> bool:
    """Return True if the master process should keep running after finding a backend unavailable.

    `claim` identifies the job that needed the backend. The master continues in two cases:

    - Another running tournament uses a different backend or runtime image, and so may still be
      playable.
    - The job's own tournament is no longer running.
    """
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    tournament = running.filter(pk=claim.tournament_id).first()
    if tournament is None:
        return True
    same_runtime = {name: getattr(tournament, name) for name in ("backend", "image")}
    return running.exclude(**same_runtime).exists()
