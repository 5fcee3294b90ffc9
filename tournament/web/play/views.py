"""Views for the *Play* page and for the opponents' code that the page downloads."""

from __future__ import annotations

from typing import Any

from django.core.serializers.json import DjangoJSONEncoder
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.utils.cache import patch_cache_control
from django.utils.html import json_script
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from pacman_engine.agents import BASELINE
from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.layout import DEFAULT_LAYOUT
from pacman_engine.match.replay import ReplayError
from pacman_engine.rules import Rules
from pacman_engine.teams.faults import Side
from tournament.core.files import store
from tournament.core.http.csp import with_editor
from tournament.core.sandbox_backends import missing_numpy
from tournament.domain.agents import public_sources
from tournament.domain.agents.models import Agent, Team
from tournament.domain.games.selectors import game_layouts, game_of
from tournament.domain.permissions import Resource, hidden_courses, require
from tournament.web.agents.check_progress import STEP_TITLES
from tournament.web.agents.forms import UploadForm
from tournament.web.agents.views.trial_matches import TEAM_ONLY_REASON
from tournament.web.common.access import requires, sign_in_reason
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.match_viewer import FindMatch
from tournament.web.guide.hint_links import hint_urls
from tournament.web.play import opponents
from tournament.web.play.draft_storage import draft_storage
from tournament.web.play.game_description import GameDescription
from tournament.web.play.library_details import library_details
from tournament.web.play.recorded_match import recorded_match
from tournament.web.play.submissions import check_fault, submission_files, team_submissions


@with_editor
@require_safe
@requires(Resource.PLAY)
def page(request: HttpRequest) -> HttpResponse:
    """Render the *Play* page. With `?data`, send the current list of the team's submissions."""
    if "data" in request.GET:
        return _private_json(team_submissions(current_access(request).team))
    return _page(request, None)


@with_editor
@require_safe
@sign_in_reason(TEAM_ONLY_REASON)
def open_submission(request: HttpRequest, pk: int) -> HttpResponse:
    """Render the *Play* page with a submission's code in the editor.

    With `?file=NAME&line=NUMBER`, the page's script opens that file at that line. With `?diff=ID`,
    it shows the changes since another submission. With `?data`, send the submission's files.
    """
    agent = get_object_or_404(Agent.objects.select_related("team"), pk=pk)
    require(request.user, Resource.SOURCE, agent.team)
    if "data" in request.GET:
        return _private_json(submission_files(agent))
    return _page(request, agent)


@with_editor
@require_safe
@sign_in_reason(TEAM_ONLY_REASON)
def debug_match(request: HttpRequest, find: FindMatch, side: str, **url_args: Any) -> HttpResponse:
    """Render the *Play* page with a recorded match and the submission that played on `side`.

    `find` looks up one kind of match, as for the views in `match_viewer`. With `?data`, send the
    match itself, which the page's script requests.
    """
    match = find(request, **url_args)
    if side not in match.logs:
        raise Http404("This side of the match cannot be debugged.")
    team = match.logs[Side(side)].team
    require(request.user, Resource.SOURCE, team)
    if "data" not in request.GET:
        agent = next(one for one in match.load_agents() if one.team_id == team.pk)
        return _page(request, agent, debug_side=side)
    try:
        return _private_json(recorded_match(match, Side(side), course_of(request)))
    except ReplayError as error:
        raise Http404(f"This replay cannot be loaded: {error}") from error


@gzip_page
@require_safe
@requires(Resource.PLAY)
def team_archive(request: HttpRequest, sha256: str) -> HttpResponse:
    """Send the code of a baseline or a published submission as a zip archive."""
    if not public_sources.is_public(sha256, hidden_courses(request.user)):
        raise Http404("This team does not exist, or its code has not been published.")
    baseline = public_sources.baseline_of(sha256)
    content = baseline.to_zip() if baseline else store.get(sha256)
    response = HttpResponse(content, content_type="application/zip")
    if not baseline:
        patch_cache_control(response, private=True)
    return response


def _private_json(document: dict[str, Any]) -> HttpResponse:
    response = JsonResponse(document)
    patch_cache_control(response, private=True, no_store=True)
    return response


def _page(request: HttpRequest, agent: Agent | None, debug_side: str = "") -> HttpResponse:
    baselines = public_sources.baselines()
    team = agent.team_id if agent else current_access(request).team
    game = game_of(course_of(request))
    boards = {layout.name: layout.text for layout in game_layouts(game)}
    context = {
        "debug_side": debug_side,
        **opponents.page_context(
            course_of(request),
            Rules.named(game.rules),
            boards,
            Team.objects.get(pk=team) if team else None,
        ),
        "game": GameDescription(game),
        "upload": UploadForm(),
        "given": {
            "images": public_sources.image_digests(),
            "withoutNumpy": missing_numpy(),
            "board": DEFAULT_LAYOUT if DEFAULT_LAYOUT in boards else next(iter(boards)),
            "starter": starter(STYLES[0]),
            "baseline": public_sources.download_url(baselines[BASELINE].sha256),
            "boards": boards,
            "game": game.document(),
            "library": library_details(game.library),
            "team": team_submissions(team),
            "storage": draft_storage(request),
            "teamUrl": f"{reverse('play:page')}?data",
            "submission": agent.pk if agent else None,
            "fault": check_fault(agent) if agent and not debug_side else None,
            "steps": STEP_TITLES,
            "hintPlaces": hint_urls(),
        },
    }
    context["given_script"] = json_script(context["given"], "play-given", _CompactEncoder)
    response = render(request, "play/page.html", context)
    patch_cache_control(response, private=True, no_store=True)  # It has the key to the drafts.
    return response


class _CompactEncoder(DjangoJSONEncoder):
    item_separator, key_separator = ",", ":"
