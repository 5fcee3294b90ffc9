"""Views for listing and downloading the site's runtime images.

A runtime image is the WebAssembly build of Python and the engine in which agents run. With the same
image, anyone can play matches exactly as the site does.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path
from threading import Lock

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseNotModified
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_safe

from pacman_engine.runtime.versions import version_of
from pymw_bridge.boinc.transfer.compression import compress, compressed_copy
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.wasmtime_versions import RELEASE
from tournament import __version__
from tournament.core.files.downloads import download as send
from tournament.core.files.runtime_images import store
from tournament.core.plurals import listed
from tournament.core.sandbox_backends import BUILD_COMMAND, current_image_or_none, missing_numpy
from tournament.domain.permissions import Resource, hidden_courses
from tournament.domain.tournaments.selectors import pinned_images
from tournament.web.common.access import requires
from tournament.web.replays.views import CACHE_IMMUTABLE

PYTHON_VERSION = "3.14"
MAX_NAMED_TOURNAMENTS = 5
_GZIP = re.compile(r"\bgzip\b(?!\s*;\s*q=0(?!\.\d*[1-9]))")
_COMPRESSION_LOCK = Lock()


@dataclass(frozen=True)
class ImageRow:
    """A row in the list of runtime images, with the names of the tournaments that use the image."""

    image: Image
    is_current: bool
    tournaments: list[str]

    @property
    def engine_version(self) -> str:
        return version_of(self.image)

    @property
    def played_in(self) -> str:
        return listed(self.tournaments, MAX_NAMED_TOURNAMENTS)

    @property
    def url(self) -> str:
        return reverse("image", args=[self.image.sha256])


@require_safe
@requires(Resource.IMAGE)
def runtime(request: HttpRequest) -> HttpResponse:
    """Render the page that describes the current runtime image and older images still in use."""
    current = current_image_or_none()
    pinned = pinned_images(unnamed=hidden_courses(request.user))
    rows = [
        ImageRow(
            image, current is not None and image.sha256 == current.sha256, pinned[image.sha256]
        )
        for image in store().all()
        if image.sha256 in pinned or image == current
    ]
    context = {
        "current": next((one for one in rows if one.is_current), None),
        "older": [one for one in rows if not one.is_current],
        "wasmtime": RELEASE,
        "fuel_table": WASMTIME,
        "version": __version__,
        "site_url": settings.SITE_URL,
        "python": PYTHON_VERSION,
        "build": BUILD_COMMAND,
        "missing_numpy": missing_numpy(),
        "builds_here": request.user.is_authenticated and request.user.is_instructor,
    }
    return render(request, "runtime_image.html", context)


@require_safe
@requires(Resource.IMAGE)
def download(request: HttpRequest, sha256: str) -> HttpResponseBase:
    """Send the runtime image with the given SHA-256 digest, gzipped if the client accepts that.

    The digest identifies the content, so the response may be cached permanently.
    """
    image = store().get(sha256)
    if image is None:
        raise Http404("Runtime image not found.")
    gzipped = _gzipped_path(image) if accepts_gzip(request) else None
    etag = f'"{sha256}.gz"' if gzipped else f'"{sha256}"'
    if request.headers.get("If-None-Match") == etag:
        response: HttpResponseBase = HttpResponseNotModified()
    else:
        path, name = gzipped or image.path, f"{sha256}.wasm"
        response = send(
            request, lambda: path.open("rb"), name=name, kind="application/wasm", is_shared=True
        )
        if response.status_code != 200:
            return response
        # for the browser's script, which counts uncompressed bytes
        response["Image-Length"] = image.path.stat().st_size
        if gzipped:
            response["Content-Encoding"] = "gzip"
    response["Vary"] = "Accept-Encoding"
    response["Cache-Control"] = CACHE_IMMUTABLE
    response["ETag"] = etag
    response["X-Content-Type-Options"] = "nosniff"
    return response


def accepts_gzip(request: HttpRequest) -> bool:
    return bool(_GZIP.search(request.headers.get("Accept-Encoding", "")))


def _gzipped_path(image: Image) -> Path | None:
    """Return the path of the gzipped copy, created on first use, or None if it cannot be stored."""
    with _COMPRESSION_LOCK:
        compress(image.path)
    return compressed_copy(image.path)
