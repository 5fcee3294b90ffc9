"""Tournaments that this server may not or cannot go on with: held, with the reason, not failed.

Their jobs would all fail in the same way. So nothing of them is tried: the tournament is paused,
says why, and goes on where it was as soon as somebody has put it right and resumes it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.db import transaction

from pacman_engine import ENGINE_VERSION
from pacman_engine.job_documents import SPEC_FORMAT
from pacman_engine.pinned_runtime import ImageMissing, RuntimeMissing, image_for
from pacman_engine.rules import RULES_VERSION
from pacman_engine.versions import is_played
from tournament.background.backends import not_allowed
from tournament.files.images import BRING_IMAGE
from tournament.tournaments.audit import record
from tournament.tournaments.models import Tournament
from tournament.tournaments.playing import claims
from tournament.tournaments.playing.assimilate import Claim
from tournament.tournaments.selectors import HELD
from tournament.tournaments.states import TournamentState
from tournament.tournaments.transitions import move


def obstacle(spec: Mapping[str, Any]) -> str:
    """Why no job with such a spec can be played here, as a sentence; "" if nothing is known."""
    return _other_version(spec) or not_allowed(spec["backend"]) or _no_runtime(spec)


def _other_version(spec: Mapping[str, Any]) -> str:
    for what, ours in (
        ("format", SPEC_FORMAT),  # first: older ones may lack the rest
        ("rules_version", RULES_VERSION),
        ("engine_version", ENGINE_VERSION),
    ):
        known = what == "engine_version" and is_played(spec[what], spec["backend"])
        if spec.get(what) != ours and not known:
            name = what.replace("_", " ")
            return (
                "This server cannot play the tournament's matches. The tournament started with"
                f" {name} {spec.get(what)}, but this server has {ours}."
            )
    return ""


def _no_runtime(spec: Mapping[str, Any]) -> str:
    try:
        image_for(spec["backend"], spec["engine_version"], spec["runtime"])
    except ImageMissing:
        return (
            f"The tournament's runtime image {spec['runtime']['image']} is missing. Tell the"
            f" site's operator: {BRING_IMAGE}"
        )
    except RuntimeMissing as error:
        return str(error)
    return ""


def hold(*, claim: Claim, reason: str) -> None:
    """Pauses the tournament of a claimed job, unless it is, and puts the job back into the queue.

    No failure is noted: it was not this job that went wrong.
    """
    pause(claim.tournament_id, reason)
    claims.release(job=claim.job_id, owner=claim.owner)


@transaction.atomic
def pause(tournament: int, reason: str) -> None:
    row = Tournament.objects.select_for_update().get(pk=tournament)
    if row.state == TournamentState.RUNNING:
        move(row, TournamentState.PAUSED)
        record(tournament=row, action=HELD, sentence=f"Paused automatically. {reason}")


def others_go_on(*, claim: Claim) -> bool:
    """True if there are jobs that agents of another runtime than this job's wait to play."""
    held = Tournament.objects.get(pk=claim.tournament_id)
    running = Tournament.objects.filter(state=TournamentState.RUNNING)
    alike = {name: getattr(held, name) for name in ("backend", "image")}
    return held.state != TournamentState.RUNNING or running.exclude(**alike).exists()
