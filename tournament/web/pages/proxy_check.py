"""What the site takes a request for: told to the doctor, who asks through the proxy."""

from __future__ import annotations

from django.core import signing
from django.http import Http404, HttpRequest, JsonResponse
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_safe

from tournament.domain.accounts import throttle

PATH = "arrival/"
HEADER = "X-Arrival"
"""The header with a pass: only who knows the key of the site can make one."""
_MINUTE = 60


def new_pass() -> str:
    """Good for a minute."""
    return _signer().sign("doctor")


@csrf_exempt  # so that whatever else is sent here is refused before it is read
@require_safe
def arrival(request: HttpRequest) -> JsonResponse:
    """The name, scheme and address that the site takes for the visitor's."""
    try:
        _signer().unsign(request.headers.get(HEADER, ""), max_age=_MINUTE)
    except signing.BadSignature as error:
        raise Http404 from error
    seen = {
        "host": request.get_host(),
        "secure": request.is_secure(),
        "address": throttle.place(request),
        "forwarded": "X-Forwarded-For" in request.headers,
        "port": request.META.get("REMOTE_PORT", ""),
    }
    return JsonResponse(seen)


def _signer() -> signing.TimestampSigner:
    return signing.TimestampSigner(salt="arrival")
