"""The runtime images of this site, for everybody who wants to play exactly as it does."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path
from threading import Lock

from django.http import Http404, HttpRequest, HttpResponse, HttpResponseNotModified
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_safe

from pacman_engine.versions import version_of
from pymw_bridge.boinc.transfer.compressed import compress, compressed
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.wasmtime_versions import RELEASE
from tournament.core.files.downloads import download as send
from tournament.core.files.images import store
from tournament.core.sandbox_backends import BUILD, current_image_or_none, missing_numpy
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.selectors import pinned_images
from tournament.web.common.access import requires
from tournament.web.replays.views import FOR_EVER

PYTHON = "3.14"
NAMED = 5
_GZIP = re.compile(r"\bgzip\b(?!\s*;\s*q=0(?!\.\d*[1-9]))")
_PACKING = Lock()


@dataclass(frozen=True)
class Shown:
    """An image as its page shows it, with the names of the tournaments that are pinned to it."""

    image: Image
    is_current: bool
    tournaments: list[str]

    @property
    def engine_version(self) -> str:
        return version_of(self.image)

    @property
    def played_in(self) -> str:
        """The latest of these tournaments by name, and how many more there are."""
        more = len(self.tournaments) - NAMED
        names = ", ".join(self.tournaments[:NAMED])
        return f"{names} and {more} more" if more > 0 else names

    @property
    def url(self) -> str:
        return reverse("image", args=[self.image.sha256])


@require_safe
@requires(Resource.IMAGE)
def runtime(request: HttpRequest) -> HttpResponse:
    """What the sandbox runs in, to look at and to download; older ones below."""
    current = current_image_or_none()
    pinned = pinned_images()
    shown = [
        Shown(image, current is not None and image.sha256 == current.sha256, pinned[image.sha256])
        for image in store().all()
        if image.sha256 in pinned or image == current
    ]
    context = {
        "current": next((one for one in shown if one.is_current), None),
        "older": [one for one in shown if not one.is_current],
        "wasmtime": RELEASE,
        "fuel_table": WASMTIME,
        "python": PYTHON,
        "build": BUILD,
        "missing_numpy": missing_numpy(),
        "builds_here": request.user.is_authenticated and request.user.is_instructor,
    }
    return render(request, "runtime.html", context)


@require_safe
@requires(Resource.IMAGE)
def download(request: HttpRequest, sha256: str) -> HttpResponseBase:
    """An image under its name, which means its content for ever."""
    image = store().get(sha256)
    if image is None:
        raise Http404("Runtime image not found.")
    takes_gzip = _GZIP.search(request.headers.get("Accept-Encoding", ""))
    packed = _packed(image) if takes_gzip else None
    etag = f'"{sha256}.gz"' if packed else f'"{sha256}"'
    if request.headers.get("If-None-Match") == etag:
        response: HttpResponseBase = HttpResponseNotModified()
    else:
        path, name = packed or image.path, f"{sha256}.wasm"
        response = send(request, lambda: path.open("rb"), name=name, kind="application/wasm")
        if response.status_code != 200:
            return response
        response["Image-Length"] = image.path.stat().st_size  # scripts count unpacked bytes
        if packed:
            response["Content-Encoding"] = "gzip"
    response["Vary"] = "Accept-Encoding"
    response["Cache-Control"] = FOR_EVER
    response["ETag"] = etag
    response["X-Content-Type-Options"] = "nosniff"
    return response


def _packed(image: Image) -> Path | None:
    """Its compressed copy, made for the first who asks; None where it cannot be kept."""
    with _PACKING:
        compress(image.path)
    return compressed(image.path)
