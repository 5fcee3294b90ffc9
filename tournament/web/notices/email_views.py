"""Views for unsubscribing from emails and for the staff's list of undelivered emails."""

from __future__ import annotations

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.undelivered_mail import Email, send_all_again, undelivered
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.results.notices.unsubscribe import Subscription
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of

PER_PAGE = 50


@csrf_exempt  # mail providers post here without cookies; the token authorises the request
@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
def unsubscribe(request: HttpRequest, token: str) -> HttpResponse:
    """Show the unsubscribe page, and cancel the email subscription on POST.

    A GET request must not unsubscribe, because virus scanners open every link in an email.
    """
    subscription = Subscription.from_token(token)
    if subscription is None:
        return render(request, "notices/unsubscribe.html", status=404)
    if request.method == "POST":
        subscription.cancel()
    return render(request, "notices/unsubscribe.html", {"subscription": subscription})


@require_safe
@requires(Resource.STAFF)
def index(request: HttpRequest) -> HttpResponse:
    emails = undelivered(course_of(request))
    context = {
        "page": Paginator(emails, PER_PAGE).get_page(request.GET.get("page")),
        "any_failed": any(not email.mail.is_deferred for email in emails),
    }
    return render(request, "notices/undelivered.html", context)


@require_POST
@requires(Resource.TEAMS)
def resend(request: HttpRequest) -> HttpResponse:
    count = send_all_again(_selected(request))
    messages.success(request, f"{counted(count, 'email')} queued.")
    return redirect("notices:undelivered")


@require_POST
@requires(Resource.TEAMS)
def dismiss(request: HttpRequest) -> HttpResponse:
    count = sum(email.dismiss() for email in _selected(request))
    messages.success(request, f"{counted(count, 'email')} dismissed.")
    return redirect("notices:undelivered")


def _selected(request: HttpRequest) -> list[Email]:
    key = request.POST.get("email")
    return [email for email in undelivered(course_of(request)) if key in ("all", email.key)]
