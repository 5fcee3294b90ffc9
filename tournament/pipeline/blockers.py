"""Reasons why this server cannot play a tournament's jobs, and pausing the tournament for them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.db import transaction

from pacman_engine import ENGINE_VERSION
from pacman_engine.job_documents import SPEC_FORMAT
from pacman_engine.pinned_runtime import ImageMissing, RuntimeMissing, image_for
from pacman_engine.rules import RULES_VERSION
from pacman_engine.versions import is_played
from tournament.core.files.images import BRING_IMAGE
from tournament.core.sandbox_backends import not_allowed
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import HELD
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import move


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


@transaction.atomic
def pause(tournament: int, reason: str) -> None:
    row = Tournament.objects.select_for_update().get(pk=tournament)
    if row.state == TournamentState.RUNNING:
        move(row, TournamentState.PAUSED)
        record(tournament=row, action=HELD, sentence=f"Paused automatically. {reason}")
