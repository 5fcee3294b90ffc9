"""Middleware that brings a refused form back as it was filled in.

Many views answer a refusal with an error message and a redirect, which would show an empty form.
The posted values wait in the session until the form's page is requested, even if the user must
sign in first. If no page has the form any more, the typed text is shown for copying.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NamedTuple
from urllib.parse import unquote, urljoin, urlsplit

from django.conf import settings
from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.middleware.csrf import get_token
from django.template.loader import render_to_string
from django.urls import Resolver404, resolve

from tournament import __version__
from tournament.domain.permissions import course_access
from tournament.web.common.browser_data import account_tag
from tournament.web.common.course_prefix import is_course_view
from tournament.web.common.current_course import split_course_prefix
from tournament.web.common.lock_retries import has_tried_to_store

from .origin import FIELD, Origin, origin_of

_KEY = "unsaved_form"
_TEXT_FIELDS = ("comment", "reason", "text")
_RESTORED = """<p class="toast tone-warn">
<span>The form is as you left it. It has not been saved yet, so send it again.</span></p>"""
SECRET = re.compile("password|proof|csrfmiddlewaretoken")
"""Matches the names of the fields that are never stored or shown again."""


class Unsent(NamedTuple):
    """A refusal before the view ran. With a signed `origin`, the post can be sent again as it is.

    If the stored values have changed, `conflict` has the digests of `shown_values`.
    `needs_sign_in` means that the reason is shown on the sign-in page, and not beside the form.
    """

    origin: str = ""
    conflict: list[str] | None = None
    needs_sign_in: bool = False


def mark_unsent(request: HttpRequest, unsent: Unsent) -> None:
    vars(request)["_unsent"] = unsent


def return_url(request: HttpRequest, origin: Origin) -> str:
    """Return the URL of the form's page, with its course if the URL alone may now mean another."""
    courses, page = course_access(request.user), origin.page or "/"
    path = unquote(urlsplit(page).path)
    if len(courses) > 1 and origin.course in courses and not split_course_prefix(path)[0]:
        with suppress(Resolver404):
            if is_course_view(resolve(path, settings.ROOT_URLCONF)):
                return courses[origin.course].course.get_absolute_url() + page[1:]
    return page


class RefusedFormMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        if request.method == "POST":
            if response.status_code == 302:
                _after_redirect(request, response)
            elif _is_page(response) and origin_of(request):
                _after_page(request, response)
        elif (
            request.session.accessed
            and response.status_code < 500
            and request.session.get(_KEY, {}).get("page") == request.path
        ):
            _bring_back(request, response)
        return response


def _is_page(response: HttpResponse) -> bool:
    is_html = response.get("Content-Type", "").startswith("text/html")
    return is_html and not response.streaming and b"<main" in response.content


def _posted(request: HttpRequest) -> dict[str, Any]:
    origin = origin_of(request)
    return {
        "action": request.get_full_path(),
        "values": {name: one for name, one in request.POST.lists() if not SECRET.search(name)},
        "files": {name: [one.name for one in files] for name, files in request.FILES.lists()},
        "account": origin.account if origin else account_tag(request),
        "release": origin.release if origin else __version__,
        "unsent": vars(request).get("_unsent"),
    }


def _remember(request: HttpRequest, url: str) -> None:
    request.session[_KEY] = _posted(request) | {"page": _path(request, url)}


def _path(request: HttpRequest, url: str) -> str:
    return unquote(urlsplit(urljoin(request.path, url)).path)


def _after_redirect(request: HttpRequest, response: HttpResponse) -> None:
    origin = origin_of(request)
    if origin and origin.account and "_unsent" in vars(request):
        _remember(request, return_url(request, origin))
    elif request.session.accessed and request.user.is_authenticated and _has_error(request):
        # After a partial success, the view knows where to go on.
        if (
            origin
            and origin.page
            and _posted(request)["values"]
            and not has_tried_to_store(request)
        ):
            back = return_url(request, origin)
            if "?" in back or _path(request, back) != _path(request, response["Location"]):
                response["Location"] = back
        _remember(request, response["Location"])
    elif request.session.accessed and request.session.get(_KEY, {}).get("unsent") is None:
        request.session.pop(_KEY, None)


def _has_error(request: HttpRequest) -> bool:
    storage: Any = messages.get_messages(request)
    levels = [message.level for message in storage]
    storage.used = False  # The next page still shows them.
    return messages.ERROR in levels


def _after_page(request: HttpRequest, response: HttpResponse) -> None:
    """Complete a page that refuses a post. Either it has the form, or it is an error page."""
    has_errors = response.status_code >= 400 or b'class="errorlist"><li' in response.content
    if not (has_errors or b'aria-invalid="true"' in response.content):
        return
    from .refill import FormPage  # Few requests need lxml.

    page, posted = FormPage(response.text, request.path), _posted(request)
    origin: Any = origin_of(request)
    if form := page.find(posted["action"], posted["values"]):
        if not posted["files"]:
            return
        form.ask_for_files(posted["files"])
    elif response.status_code >= 400:
        is_outage = response.status_code >= 500  # The session may be unreadable.
        back = ""
        if not is_outage and origin.account == account_tag(request) != "":
            _remember(request, back := return_url(request, origin))
        page.add(_notice(posted, back=back, is_outage=is_outage), at_top=False)
    response.content = str(page)


def _bring_back(request: HttpRequest, response: HttpResponse) -> None:
    if not (account := account_tag(request)):
        return  # The user has yet to sign in.
    posted = request.session.pop(_KEY)
    if posted["account"] != account:
        return
    if response.status_code == 302:
        request.session[_KEY] = posted | {"page": _path(request, response["Location"])}
    if not _is_page(response):
        return
    from .refill import FormPage

    page = FormPage(response.text, request.path)
    unsent = Unsent(*posted["unsent"]) if posted["unsent"] else None
    form = page.find(posted["action"], posted["values"])
    is_current = posted.get("release") == __version__
    if form:
        form.fill(
            posted["values"],
            has_all_fields=is_current,
            keeps_version=bool(unsent),
            conflict=unsent.conflict if unsent else None,
        )
        form.ask_for_files(posted["files"])
    if is_current and unsent and unsent.origin and not (form and form.holds(posted["values"])):
        fields = {"csrfmiddlewaretoken": [get_token(request)], FIELD: [unsent.origin]}
        can_repeat = posted["values"] and not posted["files"]
        notice = _notice(posted, again=fields | posted["values"] if can_repeat else None)
    elif form:
        notice = _RESTORED if unsent and unsent.needs_sign_in and posted["values"] else ""
    else:
        notice = _notice(posted)
    page.add(notice, at_top=response.status_code < 400)
    response.content = str(page)


def _notice(posted: dict[str, Any], **offers: object) -> str:
    """Render the text that the user typed, and the ways to go on, or "" if there are none."""
    values = ((name, one) for name, given in posted["values"].items() for one in given)
    texts = [one for name, one in values if _is_prose(one) or (one and name in _TEXT_FIELDS)]
    context = {"back": "", "again": None, "is_outage": False, **offers}
    if not (texts or any(context.values())):
        return ""
    return render_to_string("components/unsaved_form.html", context | posted | {"texts": texts})


def _is_prose(value: str) -> bool:
    """Tell text that is worth copying from a key, a choice or a number."""
    is_long = len(value.split()) > 1 or not value.isascii()
    return is_long and any(map(str.isalpha, value)) and not value.startswith('{"')
