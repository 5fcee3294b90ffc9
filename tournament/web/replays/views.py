"""Views that serve the GIFs, stills and replays of matches from the file store.

Images are addressed by their SHA-256 digest, so they never change. Caches still keep public ones
for only an hour, because renaming a team withdraws them.
"""

from __future__ import annotations

from django.db.models import Q
from django.http import FileResponse, HttpRequest, HttpResponse, HttpResponseNotModified
from django.http.response import HttpResponseBase
from django.shortcuts import get_list_or_404, get_object_or_404, redirect
from django.utils.http import content_disposition_header
from django.views.decorators.http import require_POST, require_safe

from tournament.core.files import store
from tournament.domain.permissions import Resource, hidden_courses
from tournament.domain.tournaments.models import Match
from tournament.domain.tournaments.visibility import public_jobs
from tournament.results.replays.gif_rendering import regenerate_gif
from tournament.results.replays.labels import labelled_file, labels_of
from tournament.results.replays.models import Gif
from tournament.web.common.access import requires
from tournament.web.common.tournament_lookups import get_match, get_match_with_replay
from tournament.web.replays.file_names import replay_name

CACHE_IMMUTABLE = "public, max-age=31536000, immutable"
_CACHE_IMAGE = "public, max-age=3600, immutable"


@require_safe
@requires(Resource.GIF)
def gif(request: HttpRequest, sha256: str) -> HttpResponseBase:
    return _serve_image(request, sha256, Q(sha256=sha256), "image/gif")


@require_safe
@requires(Resource.GIF)
def still(request: HttpRequest, sha256: str) -> HttpResponseBase:
    return _serve_image(request, sha256, Q(still_sha256=sha256), "image/png")


@require_safe
@requires(Resource.REPLAY)
def replay(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Serve a match's replay as a JSON download, which `pacman_engine verify` can re-simulate."""
    match = get_match_with_replay(request, pk)
    data = labelled_file(match.replay_sha256, labels_of(match))
    response = HttpResponse(data, content_type="application/json")
    response["Content-Disposition"] = content_disposition_header(True, replay_name(match)) or ""
    return response


@require_POST
@requires(Resource.MANAGE)
def redraw_gif(request: HttpRequest, pk: int) -> HttpResponse:
    """Regenerate a match's GIF after rendering failed or the file was lost."""
    match = get_object_or_404(Match.objects.select_related("job").defer("job__spec"), pk=pk)
    if not match.job.pruned_after_days:
        regenerate_gif(match=match)
    return redirect(match.job)


def _serve_image(
    request: HttpRequest, sha256: str, condition: Q, content_type: str
) -> HttpResponseBase:
    # Serve only digests that belong to a match's images, because the store also contains private
    # files.
    gifs, is_shown = Gif.objects.filter(condition), public_jobs("match__job__")
    is_public = gifs.filter(is_shown, match__job__tournament__course__is_private=False).exists()
    if not is_public:
        gifs = gifs.exclude(match__job__tournament__course__in=hidden_courses(request.user))
        if not gifs.filter(is_shown).exists():
            get_match(request, get_list_or_404(gifs)[0].match_id)
    etag = f'"{sha256}"'
    if request.headers.get("If-None-Match") == etag:
        response: HttpResponseBase = HttpResponseNotModified()
    else:
        response = FileResponse(store.path(sha256).open("rb"), content_type=content_type)
    response["Cache-Control"] = _CACHE_IMAGE if is_public else "private, no-cache"
    response["ETag"] = etag
    return response
