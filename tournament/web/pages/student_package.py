"""Views that serve the running version of this project as a wheel for students to install."""

from __future__ import annotations

import io
import re
import subprocess
import sys
import tempfile
import zipfile
from functools import cache
from importlib.metadata import Distribution, distribution
from pathlib import Path

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_safe

from tournament import __version__
from tournament.core.files.downloads import download as send_file
from tournament.core.sandbox_backends import missing_numpy
from tournament.domain.games.selectors import game_of
from tournament.domain.permissions import Resource
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of

PROJECT = "pacman-tournament"
WHEEL = f"{PROJECT.replace('-', '_')}-{__version__}-py3-none-any.whl"
DIST_INFO = f"{PROJECT.replace('-', '_')}-{__version__}.dist-info"
_ANY_VERSION = re.compile(r"pacman_tournament-\d+(\.\d+)*-py3-none-any\.whl")
_INSTALLER_FILES = {"INSTALLER", "REQUESTED", "direct_url.json", "uv_cache.json"}
"""Metadata files that an installer adds and that do not belong in a wheel."""


@require_safe
@requires(Resource.IMAGE)
def get_started(request: HttpRequest) -> HttpResponse:
    wheel_url = f"{settings.SITE_URL}{reverse('kit', args=[WHEEL])}"
    context = {
        "wheel": wheel_url,
        "file": WHEEL,
        "site_url": settings.SITE_URL,
        "missing_numpy": missing_numpy(),
        "has_library": bool(game_of(course_of(request)).library),
    }
    return render(request, "get_started.html", context)


@require_safe
@requires(Resource.IMAGE)
def download(request: HttpRequest, name: str) -> HttpResponseBase:
    """Send the project's wheel. Students pass this view's URL to `pip install`."""
    if name != WHEEL:
        if _ANY_VERSION.fullmatch(name):  # course handouts contain the URL of an earlier release
            return redirect("kit", WHEEL)
        raise Http404("Package not found. The Get started page has the install command.")
    return send_file(
        request,
        lambda: io.BytesIO(wheel_bytes()),
        name=WHEEL,
        kind="application/zip",
        is_shared=True,
    )


@cache
def wheel_bytes() -> bytes:
    """Return a wheel of the running version of the project, built once per process on first use."""
    is_checkout = (settings.BASE_DIR / "pyproject.toml").is_file()
    return _build_wheel() if is_checkout else _repack_wheel(distribution(PROJECT))


def _build_wheel() -> bytes:
    with tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", folder]
        subprocess.run(command, cwd=settings.BASE_DIR, check=True, capture_output=True)  # noqa: S603
        return (Path(folder) / WHEEL).read_bytes()


def _repack_wheel(installed: Distribution) -> bytes:
    """Rebuild the wheel of an installed package from the files listed in its `RECORD`."""
    listed = [
        file
        for file in installed.files or ()
        if file.hash and ".." not in file.parts and file.name not in _INSTALLER_FILES
    ]
    record = [f"{file},{file.hash.mode}={file.hash.value},{file.size}" for file in listed]
    wheel = io.BytesIO()
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED) as archive:
        for file in listed:
            archive.writestr(file.as_posix(), file.read_binary())
        name = f"{DIST_INFO}/RECORD"
        archive.writestr(name, "\n".join([*record, f"{name},,", ""]))
    return wheel.getvalue()
