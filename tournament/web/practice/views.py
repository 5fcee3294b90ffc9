"""Views for requesting practice matches and comparisons, and for following their progress."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from pacman_engine.layout import Layout
from pacman_engine.trials.comparison import TYPICAL_MATCHES
from tournament.classroom.courses.lifecycle import change_course
from tournament.classroom.practice import opponents, selectors, services
from tournament.classroom.practice.models import Practice, PracticeState
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Team
from tournament.domain.agents.selectors import team_of
from tournament.domain.games.selectors import game_layouts, game_of
from tournament.domain.permissions import Resource, allowed, is_member, require
from tournament.web.agents.team_header import team_header
from tournament.web.common.access import SignedInRequest, may, requires, sign_in_reason
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result, validated_data

from .forms import ComparisonForm, PracticeForm, PracticeLimitsForm
from .match_results import with_results
from .privacy_form import Privacy
from .progress_card import ProgressCard

PRIVATE_MESSAGE = "Only the teams involved can see these practice matches."
PER_PAGE = 24
MAX_RECENT_PRACTICES = 8


@requires(Resource.ACCOUNT)
@require_http_methods(["GET", "HEAD", "POST"])
def index(request: SignedInRequest) -> HttpResponse:
    """Show and handle the forms for practice matches and for comparing two submissions.

    A POST request is a comparison if it has the `old` field, which names the earlier submission.
    """
    team = team_of(request.user, course_of(request))
    if team is None:
        return redirect("agents:my_team")
    versions, offered = selectors.own_versions(team.pk), opponents.available_to(team)
    boards, posted = game_layouts(game_of(team.course_id)), request.method == "POST"
    compares = "old" in request.POST
    forms = {
        "practice": PracticeForm(
            request.POST if posted and not compares else None,
            versions=versions,
            offered=offered,
            boards=boards,
        ),
        "comparison": ComparisonForm(
            request.POST if compares else None, versions=versions, offered=offered
        ),
    }
    form = forms["comparison" if compares else "practice"]
    if form.is_valid():
        require(request.user, Resource.UPLOAD, team)
        try:
            return redirect(
                _start_practice(form.cleaned_data, boards, in_browser="browser" in request.POST)
            )
        except Refusal as refusal:
            form.add_error(None, str(refusal))
    context = {
        **forms,
        "team": team,
        "header": team_header(team),
        "versions": versions,
        "can_compare": len(versions) > 1,
        "usual_matches": TYPICAL_MATCHES,
        "quota": selectors.quota_of(team),
        "practices": selectors.with_titles(
            selectors.practices_of(team, private=True)[:MAX_RECENT_PRACTICES]
        ),
    }
    return render(request, "practice/index.html", context, status=422 if posted else 200)


def _start_practice(data: dict[str, Any], boards: list[Layout], *, in_browser: bool) -> str:
    """Start the practice run that a form's cleaned `data` requests, and return its page's URL.

    If `data` has the key "old", the run compares two submissions. If `in_browser` is also True,
    nothing is started on the server. The returned URL then leads to a page that plays the
    comparison in the browser.
    """
    if "old" not in data:
        return services.practise(**data).get_absolute_url()
    if in_browser:
        return f"{reverse('play:version', args=[data['new'].pk])}?old={data['old'].pk}"
    return services.compare(**data, boards=boards).get_absolute_url()


@requires(Resource.ACCOUNT)
@require_POST
def allow(request: SignedInRequest) -> HttpResponse:
    team, wanted = team_of(request.user, course_of(request)), bool(request.POST.get("allowed"))
    if team is not None:
        require(request.user, Resource.UPLOAD, team)
        when = "now" if wanted else "no longer"
        with flash_result(request, f"Other teams can {when} practise against your team."):
            services.allow(team=team, allowed=wanted)
    return redirect("practice:index")


@requires(Resource.MANAGE)
@require_POST
def set_limits(request: SignedInRequest) -> HttpResponse:
    with flash_result(request, "Practice limits saved."):
        limits = validated_data(PracticeLimitsForm(request.POST))
        change_course(course=course_of(request), by=request.user, **limits)
    return redirect("course:settings")


@require_safe
@requires(Resource.STANDINGS)
def team_practices(request: HttpRequest, slug: str) -> HttpResponse:
    team = get_object_or_404(Team, slug=slug)
    found = selectors.practices_of(team, private=allowed(request.user, Resource.LOGS, team))
    page = Paginator(found, PER_PAGE).get_page(request.GET.get("page"))
    context = {"team": team, "page": page, "practices": selectors.with_titles(page)}
    return render(request, "practice/list.html", context)


@require_safe
@sign_in_reason(PRIVATE_MESSAGE)
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    practice = get_visible_practice(request, pk)
    own = _own_team(request, practice)
    may_publish = own is not None and not course_of(request).archived_at
    context = {
        **_progress_context(request, practice),
        "title": selectors.with_titles([practice])[0][1],
        "own": own,
        "privacy": Privacy(practice, is_requester=own == practice.team) if may_publish else None,
    }
    return render(request, "practice/detail.html", context)


@require_safe
def live(request: HttpRequest, pk: int) -> HttpResponse:
    return render(
        request,
        "practice/_progress.html",
        _progress_context(request, get_visible_practice(request, pk)),
    )


@require_POST
def stop(request: HttpRequest, pk: int) -> HttpResponse:
    return redirect(stop_practice(request, pk))


def stop_practice(request: HttpRequest, pk: int) -> Practice:
    """Stop a practice run, if the user is an instructor or in the team that requested it."""
    practice = get_visible_practice(request, pk)
    if not may(request, Resource.MANAGE):
        require(request.user, Resource.UPLOAD, practice.team)
    services.end(practice=practice, state=PracticeState.CANCELLED, why="Stopped early.")
    return practice


@require_POST
def publish(request: HttpRequest, pk: int) -> HttpResponse:
    practice = get_visible_practice(request, pk)
    team = _own_team(request, practice) or practice.team
    require(request.user, Resource.UPLOAD, team)
    services.publish(practice=practice, team=team, wanted=bool(request.POST.get("wanted")))
    return redirect(practice)


def get_visible_practice(request: HttpRequest, pk: int) -> Practice:
    """Return the practice run with this primary key, if the visitor may see it.

    Anyone may see a public run. A private run requires permission to read the debug logs of one of
    its teams. Raise `SignInNeeded` or `PermissionDenied` if the visitor lacks that permission.
    """
    found = Practice.objects.select_related("team", "partner", "agent__team", "old__team")
    practice = get_object_or_404(found, pk=pk)
    if not practice.is_public:
        require(request.user, Resource.LOGS, _own_team(request, practice) or practice.team)
    return practice


def _own_team(request: HttpRequest, practice: Practice) -> Team | None:
    teams = (practice.team, practice.partner)
    return next((team for team in teams if team and is_member(request.user, team)), None)


def _progress_context(request: HttpRequest, practice: Practice) -> dict[str, Any]:
    matches = list(practice.matches.all())
    comparison = selectors.comparison_of(practice, matches)
    rows = Paginator(selectors.result_rows(practice, matches), PER_PAGE)
    page = rows.get_page(request.GET.get("page"))
    queue = selectors.queue_status(practice) if practice.is_open else None
    return {
        "practice": practice,
        "card": ProgressCard(practice, queue, selectors.tally_text(matches)),
        "comparison": comparison and comparison.document(),
        "page": page,
        "results": with_results(page),
        "may_stop": may(request, Resource.MANAGE) or is_member(request.user, practice.team),
    }
