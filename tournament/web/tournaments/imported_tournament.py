"""The tournament of an imported course file, kept in the session until its form is saved."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal
from typing import Any

from django.http import HttpRequest
from django.urls import reverse

from tournament.domain.tournaments.formats import System
from tournament.web.common.current_course import course_of
from tournament.web.tournaments.presets import Preset

PARAMETER = "imported"
_USUAL = {"rounds": 1, "top": None, "third_place": False}
"""The defaults of `run`, where a preset would choose other values."""


def remember(request: HttpRequest, settings: dict[str, Any], marks: dict[str, Any]) -> str:
    """Store the values in the session, and return the URL of the form that they prefill."""
    request.session[_key(request)] = {"settings": settings, "marks": marks}
    return reverse("tournaments:create", query={PARAMETER: 1})


def recall(request: HttpRequest) -> tuple[Preset, dict[str, Any]] | None:
    """Return the stored import as a preset and the settings that override it, or None."""
    stored = request.session.get(_key(request)) if PARAMETER in request.GET else None
    if not stored:
        return None
    settings = _USUAL | stored["settings"]
    marks = {k: Decimal(one) if isinstance(one, str) else one for k, one in stored["marks"].items()}
    preset = Preset(settings.pop("name", "Tournament"), is_graded=bool(marks), marks=marks)
    system = settings.get("system", System.ROUND_ROBIN)
    return replace(preset, system=system, repeats="best_runs" in marks), settings


def _key(request: HttpRequest) -> str:
    return f"imported-tournament-{course_of(request).pk}"
