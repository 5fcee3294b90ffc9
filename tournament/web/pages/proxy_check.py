"""An endpoint that reports how the site sees a request, so `doctor` can test the reverse proxy."""

from __future__ import annotations

from django.core import signing
from django.http import Http404, HttpRequest, JsonResponse
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_safe

from tournament.domain.accounts import throttle

PATH = "arrival/"
HEADER = "X-Arrival"
"""The header that carries the access token, which is signed with the site's secret key."""
_TOKEN_MAX_AGE = 60


def new_token() -> str:
    """Return a signed token that grants access to the proxy check endpoint for one minute."""
    return _signer().sign("doctor")


@csrf_exempt  # so that a POST is rejected before its body is read
@require_safe
def describe_request(request: HttpRequest) -> JsonResponse:
    """Return the host name, scheme, client IP address and port that the site sees, as JSON.

    Respond with 404 unless the `X-Arrival` header contains an unexpired token from `new_token`.
    """
    try:
        _signer().unsign(request.headers.get(HEADER, ""), max_age=_TOKEN_MAX_AGE)
    except signing.BadSignature as error:
        raise Http404 from error
    seen = {
        "host": request.get_host(),
        "secure": request.is_secure(),
        "address": throttle.client_address(request),
        "forwarded": "X-Forwarded-For" in request.headers,
        "port": request.META.get("REMOTE_PORT", ""),
    }
    return JsonResponse(seen)


def _signer() -> signing.TimestampSigner:
    return signing.TimestampSigner(salt="arrival")
