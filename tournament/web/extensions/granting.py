"""Handling of the submitted form for extra time."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.contrib import messages
from django.db.models import Q
from django.http import HttpResponse
from django.shortcuts import redirect, render

from tournament.classroom.series import run_extensions
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning import accommodations, extensions
from tournament.pipeline.planning.extension_preview import possible_changes
from tournament.web.common.access import SignedInRequest
from tournament.web.extensions.forms import ExtraTimeForm


def grant(request: SignedInRequest, form: ExtraTimeForm, back: str) -> HttpResponse | None:
    """Grant the extra time in `form` and redirect to `back`, or return None if that fails.

    If other teams' results can change, return a preview page instead until the user confirms.
    """
    if not form.is_valid():
        return None
    given = dict(form.cleaned_data)
    target = given.pop("tournament")
    if target and needs_preview(given) and "confirm" not in request.POST:
        return _preview(request, form, back)
    try:
        if target is None:
            standing = {name: given[name] for name in ("holder", "hours", "reason")}
            accommodations.grant(actor=request.user, **standing)
            more = counted(given["hours"], "extra hour")
            outcome = extensions.Outcome(f"{given['holder']} has {more} for every deadline.")
        elif isinstance(target, FutureRun):
            outcome = run_extensions.extend(run=target, actor=request.user, **given)
        else:
            outcome = extensions.extend(tournament=target, actor=request.user, **given)
    except Refusal as refusal:
        form.add_error(None, str(refusal))
        return None
    (messages.error if outcome.is_refused else messages.success)(request, outcome.message)
    if isinstance(target, Tournament) and (text := published_code_warning(target)):
        messages.warning(request, text)
    return redirect(back)


def needs_preview(given: Mapping[str, Any]) -> bool:
    """Return True if the extension in a form's cleaned data can change other teams' results."""
    return bool(given["counts_for_all"] or given["team"].is_baseline)


def published_code_warning(tournament: Tournament) -> str:
    if not has_published_code(tournament):
        return ""
    return f"Source code from {tournament} is public, so the team could copy it."


def has_published_code(tournament: Tournament) -> bool:
    is_published = Q(agent__published=True) | Q(replaced__agent__published=True)
    return tournament.entries.filter(is_published, team__is_baseline=False).exists()


def _preview(request: SignedInRequest, form: ExtraTimeForm, back: str) -> HttpResponse:
    target = form.cleaned_data["tournament"]
    context: dict[str, Any] = {
        "posted": [pair for pair in form.data.items() if pair[0] != "csrfmiddlewaretoken"],
        "given": form.cleaned_data,
        "deadline": form.new_deadline,
        "target": str(target),
        "back": back,
    }
    if isinstance(target, Tournament) and target.started_at:
        context["started"] = target
        context["changes"] = possible_changes(target, form.cleaned_data["team"])
    return render(request, "extensions/preview.html", context)
