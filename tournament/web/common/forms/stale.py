"""Middleware that ties a post to the release, course, account, team and data of its page.

It must come before `CourseMiddleware`, because it decides the course of a URL that names none.
"""

from __future__ import annotations

from collections.abc import Callable

from django.contrib import messages
from django.core.signing import BadSignature
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.views.csrf import csrf_failure

from tournament import __version__
from tournament.core.digests import repr_digest
from tournament.domain.agents.models import Team
from tournament.domain.permissions import course_access
from tournament.web.common.browser_data import account_tag
from tournament.web.common.current_course import current_access, prefer_course
from tournament.web.common.lock_retries import has_tried_to_store
from tournament.web.common.private_courses import is_site_view
from tournament.web.common.renamed_teams import with_current_slug
from tournament.web.common.sign_in import ask_to_sign_in
from tournament.web.common.upload_handler import unexplained_size_error

from . import versions
from .origin import FIELD, Origin, read_origin
from .refusals import Unsent, mark_unsent, return_url

_SENT = "last_sent_form"
_NOTHING = "Nothing was changed, because"
EXPIRED = f"{_NOTHING} this form had expired. Check it, and send it again."
UPGRADED = f"{_NOTHING} the site was upgraded after you opened that page."


class StaleFormMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        if _SENT in vars(request) and response.status_code == 302 and has_tried_to_store(request):
            request.session[_SENT] = vars(request)[_SENT]
        return response

    def process_view(self, request: HttpRequest, view: object, *_: object) -> HttpResponse | None:
        if request.method != "POST" or getattr(view, "csrf_exempt", False):
            return None
        try:
            origin = read_origin(request)
        except BadSignature:
            return _refuse(request, f"{_NOTHING} this form has expired. Reload its page.")
        if refusal := _refusal_of_other_release(request, origin):
            return refusal
        if origin and (refusal := _refusal_if_stale(request, origin)):
            return refusal
        if error := unexplained_size_error(request):
            return _refuse(request, error, origin)
        return None


def _refusal_of_other_release(request: HttpRequest, origin: Origin | None) -> HttpResponse | None:
    """Refuse a form that may lack today's fields, because a missing box would count as unticked.

    A browser's form without an origin is older than that field. Signing out always works.
    """
    found = request.resolver_match
    if found and found.url_name == "sign_out":
        return None
    if origin is None:
        is_page = "text/html" in request.headers.get("Accept", "")
        is_old = is_page and "csrfmiddlewaretoken" in request.POST
        return _refuse(request, f"{UPGRADED} Go back, and reload it.") if is_old else None
    if origin.release == __version__:
        return None
    if refusal := _refusal_of_other_account(request, origin):
        return refusal
    version = origin.versions.get(found.view_name if found else "")
    mark_unsent(request, Unsent(conflict=version.partition(":")[2].split() if version else None))
    if _is_from_script(request):
        return _refuse(request, f"{UPGRADED} Reload it.")
    return _refuse(request, f"{UPGRADED} Check the form, and send it again.", origin)


def _refusal_if_stale(request: HttpRequest, origin: Origin) -> HttpResponse | None:
    found = request.resolver_match
    if refusal := _refusal_of_other_account(request, origin):
        return refusal
    if found is None or is_site_view(found):
        return None
    shown = course_access(request.user).get(origin.course)
    if shown is None or shown.course.deleted_at:
        is_course_free = found.namespace == "courses"
        return None if is_course_free else _refuse(request, f"{_NOTHING} the course was deleted.")
    prefer_course(request, shown)
    access = current_access(request)
    if not (origin.account and request.user.is_authenticated and access == shown):
        return None
    if access.team != origin.team:
        team = Team.objects.filter(pk=access.team or 0).first()
        now = f"You are now in {team}." if team else "You are now in no team."
        mark_unsent(request, Unsent())
        text = f"{_NOTHING} your team has changed since you opened that page. {now}"
        return _refuse(request, text, origin)
    return _refusal_if_changed(request, origin, found.view_name)


def _refusal_of_other_account(request: HttpRequest, origin: Origin) -> HttpResponse | None:
    if request.user.is_authenticated and origin.account not in ("", account_tag(request)):
        text = f"{_NOTHING} that page was opened with another account."
        return _refuse(request, f"{text} You are now signed in as {request.user}.")
    return None


def _refusal_if_changed(request: HttpRequest, origin: Origin, view: str) -> HttpResponse | None:
    watch = versions.WATCHED.get(view)
    if not (watch and view in origin.versions and watch.applies(request)):
        return None
    if "preview" in request.POST:
        return None
    current = versions.of_page(request, origin.page)
    version, _, shown = origin.versions[view].partition(":")
    post = repr_digest((request.path, origin, sorted(request.POST.lists())))
    if current.get(view, "").partition(":")[0] == version:
        vars(request)[_SENT] = post
        return None
    if request.session.get(_SENT) == post and not _is_from_script(request):  # a double click
        messages.info(request, "You have already sent this form.")
        return redirect(return_url(request, origin))
    if "agents:team" in watch.pages and request.resolver_match:
        page = with_current_slug(origin.page, request.resolver_match.kwargs["slug"])
        if page is None:
            return None  # The post comes again, after `redirect_if_renamed`.
        origin = vars(request)[FIELD] = origin._replace(page=page)
        current = versions.of_page(request, page)
    mark_unsent(request, Unsent(origin._replace(versions=current).signed(), conflict=shown.split()))
    text = f"{_NOTHING} {watch.what} changed after you opened that page. Check it, and try again."
    return _refuse(request, text, origin)


def expired_form(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Django's `CSRF_FAILURE_VIEW`. Signing in again expires the forms in all other tabs."""
    try:  # Django's other reasons mean that the post came from another site.
        origin = read_origin(request) if reason.startswith("CSRF") else None
    except BadSignature:
        origin = None
    if not (origin and origin.account) or _is_from_script(request):
        return render(request, "403_csrf.html", status=403) if origin else csrf_failure(request)
    if not request.user.is_authenticated:
        return ask_to_sign_in(request)
    if refusal := _refusal_of_other_account(request, origin):
        return refusal
    mark_unsent(request, Unsent(origin.signed()))
    return _refuse(request, EXPIRED, origin)


def _refuse(request: HttpRequest, message: str, back_to: Origin | None = None) -> HttpResponse:
    if _is_from_script(request):
        return JsonResponse({"error": message, "message": message, "reload": True}, status=409)
    if back_to is None:
        return render(request, "refused_form.html", {"reason": message}, status=409)
    messages.error(request, message)
    return redirect(return_url(request, back_to))


def _is_from_script(request: HttpRequest) -> bool:
    return "text/html" not in request.headers.get("Accept", "text/html")
