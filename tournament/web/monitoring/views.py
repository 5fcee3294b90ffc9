"""Views for monitoring systems."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.views.decorators.http import require_safe


@require_safe
def healthz(request: HttpRequest) -> HttpResponse:
    """Report that this web process answers requests."""
    return HttpResponse("ok\n", content_type="text/plain; charset=utf-8")
