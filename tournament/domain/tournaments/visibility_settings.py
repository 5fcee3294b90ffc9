"""Conversion between the three visibility settings and the two fields that store them."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any, Protocol

from django.core.exceptions import ValidationError
from django.utils import timezone

from tournament.domain.tournaments.deadline_rule import minute_of
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.visibility import Status

VISIBILITY = ("results", "frozen_at", "public_at")


class HasVisibility(Protocol):
    """A tournament or a series."""

    shown_until: Any
    public_at: Any


def default_results(system: str) -> Status:
    """Return the `results` of a tournament without grades. Grading it hides results by default.

    A knockout's are hidden, because extra time cannot change a public bracket.
    """
    return "hidden" if system == System.KNOCKOUT else "public"


def visibility_fields(given: Mapping[str, Any], earlier: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the `given` visibility settings to the fields `shown_until` and `public_at`.

    `earlier` has the settings before the edit. Raises ValidationError if `public_at` is too early.
    """
    now, public_at = timezone.now(), given.get("public_at")
    frozen_at, before = given.get("frozen_at") or now, earlier.get("frozen_at")
    if before and before.replace(second=0, microsecond=0) == frozen_at:
        frozen_at = before  # keep the seconds, which the form field drops
    until = {"frozen": frozen_at, "hidden": HIDDEN}.get(given.get("results", ""))
    if (waiting := earlier.get("public_at")) and public_at == minute_of(waiting) <= now:
        public_at = waiting  # The release is waiting, and the edit leaves it alone.
    elif until and public_at and public_at <= max(until, now):
        message = (
            "Choose a time in the future. If you freeze the results, it must also be later than"
            " the freeze time."
        )
        raise ValidationError({"public_at": message})
    return {"shown_until": until, "public_at": until and public_at}


def results_setting(shown_until: datetime | None) -> Status:
    """Convert `shown_until` to "public", "hidden" or "frozen". See also `Visibility.status`."""
    return "public" if shown_until is None else "hidden" if shown_until == HIDDEN else "frozen"


def current_fields(source: HasVisibility) -> dict[str, datetime | None]:
    """Return `source`'s `shown_until` and `public_at`. Both are None once `public_at` passes.

    A tournament's release may have to wait, so it has its fields until the master clears them.
    """
    is_stored_run = isinstance(source, Tournament) and source.pk
    if source.public_at and source.public_at <= timezone.now() and not is_stored_run:
        return {"shown_until": None, "public_at": None}
    return {"shown_until": source.shown_until, "public_at": source.public_at}


def visibility_settings(source: HasVisibility) -> dict[str, Any]:
    until = current_fields(source)["shown_until"]
    results = results_setting(until)
    frozen_at = until if results == "frozen" else None
    return {"results": results, "frozen_at": frozen_at, "public_at": until and source.public_at}
