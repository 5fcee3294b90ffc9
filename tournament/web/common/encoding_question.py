"""The question that every import asks about a file that is not Unicode."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import ExitStack
from functools import wraps
from typing import Any, cast

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect, render

from pacman_engine.text_decoding import NotUnicode
from tournament.classroom.submission_import import waiting_uploads
from tournament.core import code_pages
from tournament.core.errors import Refusal

from .access import View
from .current_course import course_of
from .forms.origin import origin_of

_FILES, _TICKET, _ANSWER = "file", "waiting_upload", "encoding"
_CHOICE = "encoding_choice"
_NOT_REPEATED = ("csrfmiddlewaretoken", _TICKET, _ANSWER)


def chosen_encoding(posted: Mapping[str, Any]) -> str:
    """Return the user's answer to the question, or "" if there is none."""
    answer: str = posted.get(_ANSWER, "")
    return answer if answer in code_pages.CODE_PAGES else ""


def offer_change(request: HttpRequest, encoding: str, ticket: str, action: str) -> None:
    """Make the page name the chosen encoding, with a button that has `action` ask again."""
    fields = _fields(request, ticket) if action == request.get_full_path() else [(_TICKET, ticket)]
    label = code_pages.CODE_PAGES[encoding]
    vars(request)[_CHOICE] = {"label": label, "action": action, "fields": fields}


def asks_for_encoding(view: View) -> View:
    """Decorate a view that reads the uploads named `file`, and may raise NotUnicode.

    The view must raise the exception before it saves anything. The user then chooses an encoding,
    and the view is called again with the same fields and files, and with a `chosen_encoding`.
    """

    @wraps(view)
    def decorated(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        with ExitStack() as stack:
            if ticket := request.POST.get(_TICKET):
                files = waiting_uploads.restored(ticket, **_place(request))
                try:
                    request.FILES.setlist(_FILES, stack.enter_context(files))
                except Refusal as refusal:
                    messages.error(request, str(refusal))
                    return redirect(_form_page(request))
                stack.callback(request.FILES.pop, _FILES)  # A retry restores them again.
                if encoding := chosen_encoding(request.POST):
                    offer_change(request, encoding, ticket, request.get_full_path())
            try:
                return view(request, *args, **kwargs)
            except NotUnicode as error:
                return _ask(request, error)

    return cast("View", decorated)


def _place(request: HttpRequest) -> dict[str, Any]:
    return {"course": course_of(request).pk, "page": request.path}


def _form_page(request: HttpRequest) -> str:
    origin = origin_of(request)
    return (origin and origin.page) or request.get_full_path()


def _fields(request: HttpRequest, ticket: str) -> list[tuple[str, str]]:
    posted = ((name, value) for name, values in request.POST.lists() for value in values)
    return [*(pair for pair in posted if pair[0] not in _NOT_REPEATED), (_TICKET, ticket)]


def _ask(request: HttpRequest, error: NotUnicode) -> HttpResponse:
    vars(request).pop(_CHOICE, None)
    if error.is_damaged:
        messages.error(request, code_pages.damage_of(error))
        return redirect(_form_page(request))
    files, readings = request.FILES.getlist(_FILES), code_pages.readings_of(error)
    context = {
        "file_names": ", ".join(file.name or "" for file in files),
        "cause": code_pages.cause_of(error),
        "advice": code_pages.advice_for(error),
        "usual": [one for one in readings if one.is_usual],
        "others": [one for one in readings if not one.is_usual],
        "fields": _fields(request, waiting_uploads.keep(files, **_place(request))),
        "form_page": _form_page(request),
    }
    response = render(request, "encodings/question.html", context)
    response["Cache-Control"] = "private, no-store"
    return response
