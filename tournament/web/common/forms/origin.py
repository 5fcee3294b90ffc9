"""A signed hidden field that says for whom, on which page and by which release a form was shown.

`{% csrf_token %}` is redefined to add it, so no form can lack it. A script's post without the field
acts on the state that it finds.
"""

from __future__ import annotations

from typing import Any, NamedTuple
from urllib.parse import urlsplit

from django import template
from django.core import signing
from django.http import HttpRequest
from django.template.defaulttags import CsrfTokenNode
from django.utils.html import format_html

from tournament import __version__
from tournament.web.common.browser_data import account_tag
from tournament.web.common.current_course import current_access

FIELD = "form_origin"
register = template.Library()


class Origin(NamedTuple):
    """`page` is the URL that shows the form again, or "". See also `versions.of_page`."""

    account: str
    course: int
    team: int | None
    page: str
    versions: dict[str, str]
    release: str = ""

    def signed(self) -> str:
        return signing.Signer(salt=FIELD).sign_object(self)


def read_origin(request: HttpRequest) -> Origin | None:
    """Take the field out of the post, so that a page that repeats the post gets a new one.

    Raises BadSignature if the site did not write the field.
    """
    if FIELD in request.POST:
        posted: Any = request.POST.copy()
        signed = posted.pop(FIELD)[-1]
        request.POST = posted
        vars(request)[FIELD] = Origin(*signing.Signer(salt=FIELD).unsign_object(signed))
    return origin_of(request)


def origin_of(request: HttpRequest) -> Origin | None:
    """Return the result of `read_origin`, without reading the request's body."""
    return vars(request).get(FIELD)


@register.simple_tag(takes_context=True)
def csrf_token(context: template.Context) -> str:
    token, request = CsrfTokenNode().render(context), getattr(context, "request", None)
    if not (token and hasattr(request, "session")):
        return token
    if "_new_origin" not in vars(request):
        vars(request)["_new_origin"] = _current(request).signed()  # type: ignore[arg-type]
    signed = vars(request)["_new_origin"]
    return format_html('{}<input type="hidden" name="{}" value="{}">', token, FIELD, signed)


def _current(request: HttpRequest) -> Origin:
    from . import versions  # It imports forms, which a process that only sends email never needs.

    access, posted, page = current_access(request), origin_of(request), _page(request)
    shown = versions.of_page(request, page)
    if posted and "preview" in request.POST:  # The form still has the values that it began with.
        shown |= posted.versions
    return Origin(account_tag(request), access.course.pk, access.team, page, shown, __version__)


def _page(request: HttpRequest) -> str:
    """Return the page's own URL, which is not that of a post or of a live fragment."""
    url = request.get_full_path()
    if posted := origin_of(request):
        return posted.page
    if request.method == "POST" or request.headers.get("X-Requested-With") == "live":
        referrer = urlsplit(request.headers.get("Referer", ""))
        if referrer.netloc != request.get_host():
            return ""
        url = referrer._replace(scheme="", netloc="").geturl()
    return "/" + url.lstrip("/\\")  # never another site
