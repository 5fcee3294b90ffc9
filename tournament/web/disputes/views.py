"""Views for disputing a match and for an instructor's ruling on a match."""

from __future__ import annotations

from copy import copy
from functools import partial
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_POST, require_safe

from tournament.classroom.disputes import services
from tournament.classroom.disputes.selectors import disputes_of
from tournament.classroom.grades.comparison.action_effects import effect_on_marks
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource, allowed, may_read_reason, require
from tournament.domain.tournaments.models import Match
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.common.tournament_lookups import get_match
from tournament.web.tournaments.action_preview import EffectCards
from tournament.web.tournaments.views.job import verdict_of

from .forms import DisputeForm, RulingForm


def dispute_context(request: HttpRequest, match: Match) -> dict[str, Any]:
    """Return the template context for the disputes section of a match page.

    Only the two teams' members and the staff get that section.
    """
    if not may_read_reason(request.user, match.red.team, match.blue.team):
        return {"shows_reasons": False}
    disputes, team = list(disputes_of(match).select_related("team")), _own_team(request, match)
    already_disputed = any(one.team == team and one.state != "failed" for one in disputes)
    return {
        "shows_reasons": True,
        "contests": disputes,
        "is_played_again": not all(one.is_over for one in disputes),
        "own_team": team,
        "may_contest": not already_disputed and team is not None,
        "contest_form": DisputeForm(),
    }


@require_safe
@requires(Resource.ACCOUNT)
def live(request: HttpRequest, pk: int) -> HttpResponse:
    match = get_match(request, pk)
    return render(
        request, "disputes/_rerun_results.html", {"match": match, **dispute_context(request, match)}
    )


@require_POST
@requires(Resource.ACCOUNT)
def dispute(request: SignedInRequest, pk: int) -> HttpResponse:
    """Open a dispute about a match, or accept the outcome of a dispute if `accept` is posted."""
    match = get_match(request, pk)
    team = _own_team(request, match)
    if team is None:
        require(request.user, Resource.MANAGE, course_of(request))
    with flash_result(request):
        if team and "accept" in request.POST:
            services.accept(match=match, team=team)
        else:
            reason = validated_data(DisputeForm(request.POST))["reason"]
            services.open_dispute(match=match, team=team, reason=reason, actor=request.user)
    return redirect(match)


@require_POST
@requires(Resource.MANAGE)
def ruling(request: SignedInRequest, pk: int) -> HttpResponse:
    """Preview the effects of a ruling on a match, or apply the ruling if `publish` is posted."""
    match = get_match(request, pk)
    publishes, is_applied = "publish" in request.POST, False
    with flash_result(
        request, "Result corrected. Both teams will be notified." if publishes else ""
    ):
        data = validated_data(RulingForm(request.POST, match=match))
        if not publishes:
            preview = services.preview(match, data["ruling"])
            change = partial(services.apply_ruling, match=copy(match), actor=request.user, **data)
            effect = effect_on_marks(match.job.tournament, change)
            context = {
                "preview": effect and EffectCards(effect),
                "match": match,
                "words": match.ruling_words(data["ruling"]),
                "before": verdict_of(match.job),
                "after": verdict_of(preview.job),
                "changes": preview.changes,
                "effects": preview.effects,
                "annulled": preview.job.annulled,
            }
            return render(request, "disputes/ruling.html", context | data)
        seen = request.POST.get("replaces")
        services.apply_ruling(match=match, actor=request.user, replaces=seen, **data)
        is_applied = True
    form_page = f"{match.job.get_absolute_url()}?correct={match.number}#correct"
    return redirect(match if is_applied else form_page)


def _own_team(request: HttpRequest, match: Match) -> Team | None:
    teams = (match.red.team, match.blue.team)
    return next((team for team in teams if allowed(request.user, Resource.UPLOAD, team)), None)
