"""The page Play, empty or with an uploaded version in it, and the opponents that it fetches."""

from __future__ import annotations

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe

from pacman_engine.agents import BASELINE, good_team_names
from pacman_engine.cli.new import STYLES, starter
from pacman_engine.comparison import OPPONENTS, USUAL_MATCHES
from pacman_engine.layout import DEFAULT_LAYOUT
from tournament.accounts.permissions import Resource, require
from tournament.accounts.purposes import purpose, requires
from tournament.agents.forms import UploadForm
from tournament.agents.models import Agent
from tournament.agents.queue_place import TITLES
from tournament.agents.views.matches import FOR_THE_TEAM
from tournament.background.backends import missing_numpy
from tournament.courses.addresses import course_of, part_of
from tournament.files import store
from tournament.files.policy import with_editor
from tournament.guide.hint_places import places
from tournament.layouts.selectors import offered_layouts
from tournament.practice.selectors import conditions_of, own_versions

from . import selectors


@with_editor
@require_safe
@requires(Resource.PLAY)
def page(request: HttpRequest) -> HttpResponse:
    return _page(request, None)


@with_editor
@require_safe
@purpose(FOR_THE_TEAM)
def version(request: HttpRequest, pk: int) -> HttpResponse:
    """With ?file=NAME&line=NUMBER its script opens it there."""
    agent = get_object_or_404(Agent.objects.select_related("team"), pk=pk)
    require(request.user, Resource.SOURCE, agent.team)
    return _page(request, agent)


@gzip_page
@require_safe
@requires(Resource.PLAY)
def team(request: HttpRequest, sha256: str) -> HttpResponse:
    """The archive of a baseline or of a published version."""
    if not selectors.is_public(sha256):
        raise Http404("This team does not exist, or its code has not been published.")
    ours = selectors.baseline_of(sha256)
    content = ours.to_zip() if ours else store.get(sha256)
    return HttpResponse(content, content_type="application/zip")


def _page(request: HttpRequest, agent: Agent | None) -> HttpResponse:
    baselines = selectors.baselines()
    context = {
        "agent": agent,
        "baselines": {name: baselines[name] for name in good_team_names()},
        "published": selectors.published(course_of(request)),
        "uploaded": own_versions(part_of(request).team),
        "usual": OPPONENTS,
        "usual_matches": USUAL_MATCHES,
        "board": DEFAULT_LAYOUT,
        "upload": UploadForm(),
        "given": {
            "images": selectors.images(),
            "withoutNumpy": missing_numpy(),
            "starter": starter(STYLES[0]),
            "baseline": selectors.address_of(baselines[BASELINE].sha256),
            "boards": {
                layout.name: layout.text for layout in offered_layouts(course=course_of(request))
            },
            "conditions": conditions_of(course_of(request).pk),
            "steps": TITLES,
            "hintPlaces": places(),
        },
    }
    return render(request, "play/page.html", context)
