"""Views for browsing a course's current library, and for downloading any of its libraries."""

from __future__ import annotations

import gzip
from functools import lru_cache
from io import BytesIO

from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.views.decorators.http import require_safe

from tournament.core.files import store
from tournament.core.files.downloads import download
from tournament.domain.games.libraries import has_library, load_library
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of
from tournament.web.library.listing import FileText, folder_entries, parent_links
from tournament.web.pages.runtime_images import accepts_gzip

# Shared caches may not keep a library, because its course can become private later.
_CACHE_PRIVATELY = "private, max-age=31536000, immutable"


@require_safe
@requires(Resource.PLAY)
def index(request: HttpRequest) -> HttpResponse:
    library = load_library(game_of(course_of(request)).library)
    context = {"library": library, "entries": folder_entries(library) if library else []}
    return render(request, "library/index.html", context)


@require_safe
@requires(Resource.PLAY)
def browse(request: HttpRequest, path: str) -> HttpResponse:
    library, path = load_library(game_of(course_of(request)).library), path.rstrip("/")
    entries = folder_entries(library, path) if library and path else []
    if library is None or not (entries or path in library.files):
        raise Http404("The course library has no such file.")
    context = {
        "library": library,
        "name": path.rpartition("/")[2],
        "parents": parent_links(path),
        "entries": entries,
        "file": None if entries else FileText(library.files[path]),
    }
    return render(request, "library/browse.html", context)


@require_safe
@requires(Resource.PLAY)
def archive(request: HttpRequest, sha256: str) -> HttpResponseBase:
    """Send the current library or an earlier one, which a replay may name."""
    if not has_library(course_of(request), sha256):
        raise Http404("This course has no such library.")
    is_gzipped = accepts_gzip(request)
    content = _gzipped(sha256) if is_gzipped else store.get(sha256)
    response = download(
        request,
        lambda: BytesIO(content),
        name="library.zip",
        kind="application/zip",
        is_shared=True,
    )
    if response.status_code == 200:
        response["Cache-Control"], response["Vary"] = _CACHE_PRIVATELY, "Accept-Encoding"
        if is_gzipped:
            response["Content-Encoding"] = "gzip"
    return response


@lru_cache(maxsize=2)
def _gzipped(sha256: str) -> bytes:
    """Return a library's archive gzipped, because the stored zip file is uncompressed."""
    return gzip.compress(store.get(sha256), compresslevel=6, mtime=0)
