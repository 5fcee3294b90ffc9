"""Views for monitoring systems."""

from __future__ import annotations

from django.conf import settings
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.utils.crypto import constant_time_compare
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe
from prometheus_client import CONTENT_TYPE_PLAIN_0_0_4, generate_latest

from . import readiness
from .metrics import SiteCollector


@require_safe
def healthz(request: HttpRequest) -> HttpResponse:
    return _text("ok")


@require_safe
def readyz(request: HttpRequest) -> HttpResponse:
    """Report the status of each check, or only of those named in `check` parameters.

    The reasons for failures can contain names and paths, so they require the metrics token.
    """
    names = request.GET.getlist("check") or list(readiness.CHECKS)
    if not set(names) <= set(readiness.CHECKS):
        return _text(f"Unknown check. Choose from: {', '.join(readiness.CHECKS)}.", status=400)
    results = {name: result for name, result in readiness.results().items() if name in names}
    is_ready = all(result.is_ok for result in results.values())
    body: dict[str, object] = {
        "status": readiness.Status.OK if is_ready else readiness.Status.FAILED,
        "checks": {name: result.status for name, result in results.items()},
    }
    if _has_token(request):
        body["problems"] = {name: one.problems for name, one in results.items() if one.problems}
        if warnings := [text for one in results.values() for text in one.warnings]:
            body["warnings"] = warnings
    return JsonResponse(body, status=200 if is_ready else 503)


@require_safe
@gzip_page
def metrics(request: HttpRequest) -> HttpResponse:
    if not settings.METRICS_TOKEN:
        return _text("Metrics are disabled. Set METRICS_TOKEN to enable them.", status=404)
    if not _has_token(request):
        response = _text("Send the header `Authorization: Bearer TOKEN`.", status=401)
        response["WWW-Authenticate"] = 'Bearer realm="metrics"'
        return response
    return HttpResponse(generate_latest(SiteCollector()), content_type=CONTENT_TYPE_PLAIN_0_0_4)


def _has_token(request: HttpRequest) -> bool:
    scheme, _, token = request.headers.get("Authorization", "").partition(" ")
    return (
        bool(settings.METRICS_TOKEN)
        and scheme.lower() == "bearer"
        and constant_time_compare(token.strip(), settings.METRICS_TOKEN)
    )


def _text(line: str, *, status: int = 200) -> HttpResponse:
    return HttpResponse(f"{line}\n", status=status, content_type="text/plain; charset=utf-8")
