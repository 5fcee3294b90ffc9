"""Automatic pausing of tournaments that this server cannot or may not play.

All jobs of such a tournament would fail in the same way, so none is attempted. The tournament is
paused with a message, and continues where it stopped once the cause has ended.
"""

from __future__ import annotations

from datetime import timedelta

from pacman_engine.job.documents import input_files
from pacman_engine.runtime import ImageError, find_image
from pacman_engine.teams.backends import require_backend
from pacman_engine.teams.interface import BackendUnavailable
from tournament.core.files import store
from tournament.core.times import age
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import STOP_AND_RESUME_ACTIONS
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.domain.tournaments.transitions import move
from tournament.pipeline.blockers import blocking_reason, pause
from tournament.pipeline.controls import locked_tournament
from tournament.pipeline.dispatch import claims
from tournament.pipeline.dispatch.result_storage import Claim

MIN_PAUSE = timedelta(seconds=45)


def pause_and_requeue(*, claim: Claim, reason: str) -> None:
    """Pause the tournament of a claimed job, if it is still running, and requeue the job.

    No failure is recorded, because the problem is not specific to this job.
    """
    pause(claim.tournament_id, reason)
    claims.release(job=claim.job_id, owner=claim.owner)


def holds_up_others(*, claim: Claim) -> bool:
    """Return True if the job's tournament is not running, or if it may be delaying another.

    It may delay any running tournament that has a different backend or runtime image.
    """
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    tournament = running.filter(pk=claim.tournament_id).first()
    if tournament is None:
        return True
    same_runtime = {name: getattr(tournament, name) for name in ("backend", "image")}
    return running.exclude(**same_runtime).exists()


def playable_again() -> list[Tournament]:
    """Return the automatically paused tournaments that this server can now play again."""
    paused = Tournament.objects.filter(state=TournamentState.PAUSED)
    return [one for one in paused if _has_waited(one) and _is_playable(one)]


def resume(tournament: Tournament) -> None:
    with locked_tournament(tournament) as row:
        if row.state == TournamentState.PAUSED and _has_waited(row):
            move(row, TournamentState.RUNNING)
            sentence = "Resumed automatically, because the pairings can be played again."
            record(tournament=row, action=Action.RESUME, sentence=sentence)


def _has_waited(tournament: Tournament) -> bool:
    """Return True if the site paused the tournament over `MIN_PAUSE` ago, to avoid a busy loop."""
    stops = tournament.events.filter(action__in=STOP_AND_RESUME_ACTIONS).order_by("-pk")
    last = stops.values_list("action", "at").first()
    return last is not None and last[0] == Action.AUTO_PAUSED and abs(age(last[1])) > MIN_PAUSE


def _is_playable(tournament: Tournament) -> bool:
    runtimes: set[tuple[str, str]] = set()
    for spec in (
        tournament.jobs.filter(state=JobState.WAITING).values_list("spec", flat=True).iterator()
    ):
        if not runtimes and blocking_reason(spec):
            return False
        if not all(map(store.has, input_files(spec).values())):
            return False
        runtime = spec["backend"], spec["runtime"]["image"]
        if runtime not in runtimes and (blocking_reason(spec) or not _is_usable(*runtime)):
            return False
        runtimes.add(runtime)
    return bool(runtimes)


def _is_usable(backend: str, image_sha256: str) -> bool:
    try:
        require_backend(backend)
        if image_sha256:
            find_image(image_sha256).read()
    except BackendUnavailable, ImageError:
        return False
    return True
