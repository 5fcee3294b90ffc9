"""The error page for requests that Django rejects before they reach a view."""

from __future__ import annotations

from django.conf import settings
from django.core.exceptions import RequestDataTooBig, TooManyFieldsSent
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string

from tournament.classroom.tables.table_reader import TOO_LARGE
from tournament.web.common.request_bodies import UnreadBody


def bad_request(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Render the "Bad request" page. For an oversized form, state the limit with status 413."""
    if isinstance(exception, UnreadBody):
        if hasattr(request, "urlconf"):
            return exception.problem.response()
        page = render_to_string("400.html", {"limit": "", "reason": str(exception)})
        return HttpResponse(page, status=exception.problem.status)
    limit = ""
    if isinstance(exception, RequestDataTooBig):
        is_roster = request.resolver_match and "rosters" in request.resolver_match.app_names
        megabytes = settings.DATA_UPLOAD_MAX_MEMORY_SIZE / 10**6
        limit = TOO_LARGE if is_roster else f"A form may contain at most {megabytes:g} MB of text."
    elif isinstance(exception, TooManyFieldsSent):
        limit = f"A form may contain at most {settings.DATA_UPLOAD_MAX_NUMBER_FIELDS} values."
    # Render without the request, because its session and form data may be unreadable.
    page = render_to_string("400.html", {"limit": limit, "reason": ""})
    return HttpResponse(page, status=413 if limit else 400)
