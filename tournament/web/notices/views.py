"""Views for listing a user's notifications and marking them as read."""

from __future__ import annotations

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from tournament.classroom.series.calendar_feed import feed_url
from tournament.domain.accounts.models import User
from tournament.domain.permissions import Resource
from tournament.results.notices.selectors import notices_of, unread
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import validated_data

from .forms import EmailSettingsForm

PER_PAGE = 20


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.ACCOUNT)
def index(request: SignedInRequest) -> HttpResponse:
    """List the user's notifications in this course, and save the user's email settings on POST."""
    user, course = request.user, course_of(request)
    if request.method == "POST":
        User.objects.filter(pk=user.pk).update(**validated_data(EmailSettingsForm(request.POST)))
        messages.success(request, "Email settings saved.")
        return redirect("notices:list")
    context = {
        "page": Paginator(notices_of(user.pk, course), PER_PAGE).get_page(request.GET.get("page")),
        "form": EmailSettingsForm(
            initial={name: getattr(user, name) for name in EmailSettingsForm.base_fields}
        ),
        "calendar": feed_url(course, request.user.pk),
    }
    return render(request, "notices/list.html", context)


@require_POST
@requires(Resource.ACCOUNT)
def mark_all_read(request: SignedInRequest) -> HttpResponse:
    unread(request.user.pk, course_of(request)).update(is_read=True)
    return redirect("notices:list")
