"""Middleware that brings a refused form back as it was filled in.

Many views answer a refusal with an error message and a redirect to the form's page, which would
show an empty form. The posted values wait in the session until that page is requested.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import urljoin, urlsplit

from django.contrib import messages
from django.http import HttpRequest, HttpResponse

_KEY = "refused_form"
_NOT_TYPED = ("hidden", "password", "file", "submit", "button")
_CHOICES = ("checkbox", "radio")

Values = Mapping[str, list[str]]


class RefusedFormMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        if not request.session.accessed:
            return response
        if request.method == "POST":
            _remember(request, response)
        elif request.session.get(_KEY, {}).get("page") == request.path:
            refused = request.session.pop(_KEY)
            if not response.streaming and b"<form" in response.content:
                response.content = refill(response.text, refused["action"], refused["values"])
        return response


def _remember(request: HttpRequest, response: HttpResponse) -> None:
    request.session.pop(_KEY, None)
    found = request.resolver_match
    if found is None or found.namespace == "accounts" or response.status_code != 302:
        return  # The account pages show their forms again themselves, and must store no password.
    if request.user.is_authenticated and _has_error(request) and "password" not in request.POST:
        request.session[_KEY] = {
            "page": urlsplit(urljoin(request.path, response["Location"])).path,
            "action": request.path,
            "values": dict(request.POST.lists()),
        }


def _has_error(request: HttpRequest) -> bool:
    storage: Any = messages.get_messages(request)
    levels = [message.level for message in storage]
    storage.used = False  # The next page still shows them.
    return messages.ERROR in levels


def refill(page: str, action: str, values: Values) -> str:
    """Return the page with `values` in its form that posts to `action`, which is unfolded.

    Hidden fields keep the page's values, because they describe what the page shows now. Of several
    forms with that action, the one whose fields best fit the post is filled.
    """
    import lxml.html  # Few requests need it.

    def fit(form: Any) -> int:
        hidden = form.xpath(".//input[@type='hidden']")
        same = sum(one.value in values.get(one.name, ()) for one in hidden)
        return same + len({one.name for one in form.inputs} & values.keys())

    root = lxml.html.document_fromstring(page)
    posts = [one for one in root.forms if one.method == "POST"]
    forms = [one for one in posts if urlsplit(one.action or action).path == action]
    if not forms:
        return page
    form = max(forms, key=fit)
    fields = [one for one in form.inputs if one.name and one.get("type") not in _NOT_TYPED]
    if not fields:
        return page
    for field in fields:
        _fill(field, values.get(field.name, []))
    for details in form.iterancestors("details"):
        details.set("open", "")
    return str(lxml.html.tostring(root.getroottree(), encoding="unicode"))


def _fill(field: Any, given: list[str]) -> None:
    if field.get("type") in _CHOICES:
        field.checked = field.get("value", "on") in given
    elif field.tag == "select":
        for option in field.iter("option"):
            option.attrib.pop("selected", None)
            if option.get("value", option.text) in given:
                option.set("selected", "")
    elif given:
        text = "".join(one for one in given.pop(0) if one >= " " or one in "\t\n")  # for lxml
        # A browser drops the first line break of a text area.
        field.value = "\n" + text if field.tag == "textarea" else text
