"""Conversion between the three visibility settings and the two fields that store them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.core.exceptions import ValidationError
from django.utils import timezone

from tournament.domain.tournaments.models import HIDDEN, Tournament

VISIBILITY = ("results", "frozen_at", "public_at")


def visibility_fields(given: Mapping[str, Any], earlier: Mapping[str, Any]) -> dict[str, Any]:
    """Return `shown_until` and `public_at`, or raise ValidationError."""
    now, public_at = timezone.now(), given.get("public_at")
    frozen_at, before = given.get("frozen_at") or now, earlier.get("frozen_at")
    if before and before.replace(second=0, microsecond=0) == frozen_at:
        frozen_at = before  # keep the seconds, which the form field drops
    until = {"frozen": frozen_at, "hidden": HIDDEN}.get(given.get("results", ""))
    if until and public_at and public_at <= max(until, now):
        message = (
            "Choose a time in the future. If you freeze the results, it must also be later than"
            " the freeze time."
        )
        raise ValidationError({"public_at": message})
    return {"shown_until": until, "public_at": until and public_at}


def visibility_settings(tournament: Tournament) -> dict[str, Any]:
    until, public_at = tournament.shown_until, tournament.public_at
    if until is None or (public_at and public_at <= timezone.now()):
        return {"results": "public", "frozen_at": None, "public_at": None}
    if until == HIDDEN:
        return {"results": "hidden", "frozen_at": None, "public_at": public_at}
    return {"results": "frozen", "frozen_at": until, "public_at": public_at}
