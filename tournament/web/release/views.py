"""The *Release* page of a tournament, a repeating tournament or a grading."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods

from tournament.classroom import due_releases, release
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.learning_platform import send_url
from tournament.web.common.tournament_lookups import get_tournament

from .review import Choice, review_context, shown_offer
from .selection import is_browsing, posted_keys


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def of_tournament(request: SignedInRequest, slug: str) -> HttpResponse:
    return _page(request, get_tournament(request, slug))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def of_series(request: SignedInRequest, pk: int) -> HttpResponse:
    return _page(request, get_object_or_404(Series, pk=pk))


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def of_grading(request: SignedInRequest, pk: int) -> HttpResponse:
    grading = get_object_or_404(Grading.objects.select_related("tournament", "series"), pk=pk)
    return _page(request, grading.tournament or grading.series, grading)


def _first_due(source: release.Source, runs: list[Tournament]) -> Grading | None:
    """Return the grading to show. Prefer one that grades `runs`, then one due for release."""
    states = due_releases.GradingStates(source.gradings.select_related("tournament", "series"))
    has_choice = len(states.gradings) > 1
    return min(
        states.gradings,
        key=lambda one: (
            not any(map(one.is_for, runs)),
            has_choice and not states.has_grades(one),
            bool(one.published_at) and not one.has_unpublished_changes,
        ),
        default=None,
    )


def _page(
    request: SignedInRequest, source: release.Source | None, asked_for: Grading | None = None
) -> HttpResponse:
    data, offer = request.POST, shown_offer(source, request.GET)
    grading = asked_for or (_first_due(source, offer.runs) if source else None)
    releases = request.method == "POST" and not is_browsing(data)
    if releases:
        # Only what the page showed is released, not a run that has finished since.
        runs = [run for run in (*offer.runs, *offer.later) if str(run.pk) in data.getlist("run")]
        has_grades = grading is not None and data.get("what") != Choice.RESULTS
        with flash_result(request):
            outcome = release.release(
                runs=runs,
                actor=request.user,
                grading=grading if has_grades else None,
                seen=data.get("seen", ""),
                # The form sends one empty `only`, so that no team does not mean all teams.
                only=posted_keys(data, "only") if "only" in data else None,
                lower=posted_keys(data, "lower"),
                confirmed=data.getlist("confirm"),
            )
            if outcome is None:
                messages.success(request, "Results released.")
            else:
                what = "Results and grades" if runs else "Grades"
                messages.success(request, f"{what} released ({outcome}).")
                if grading and "send" in data:
                    return redirect(send_url(request, grading))
                if grading and grading.is_manual:
                    return redirect("grades:gradebook")
            return redirect((grading if has_grades else source) or "tournaments:list")
        if "only" not in data and grading:
            return redirect(grading)
    context = review_context(source, offer, grading, request.GET, data, is_column=bool(asked_for))
    return render(request, "release/page.html", context, status=422 if releases else 200)
