"""Views for a course's announcements, which only the people in the course can read."""

from __future__ import annotations

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.core.errors import EditConflict, Refusal
from tournament.domain.permissions import Resource
from tournament.results.notices import announcements
from tournament.results.notices.models import Announcement
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of, current_access
from tournament.web.common.flash_messages import flash_result

from .forms import EditForm, PostForm

PER_PAGE = 5


def _readable(request: HttpRequest) -> QuerySet[Announcement]:
    access = current_access(request)
    if not access.role:
        raise PermissionDenied("Announcements are for the people in the course.")
    return access.course.announcements.all()


@requires(Resource.ACCOUNT)
@require_safe
def index(request: HttpRequest) -> HttpResponse:
    page = Paginator(_readable(request), PER_PAGE).get_page(request.GET.get("page"))
    return render(request, "announcements/list.html", {"page": page})


@requires(Resource.ACCOUNT)
@require_safe
def detail(request: HttpRequest, pk: int) -> HttpResponse:
    announcement = get_object_or_404(_readable(request), pk=pk)
    return render(request, "announcements/detail.html", {"announcement": announcement})


@requires(Resource.TEAMS)
@require_http_methods(["GET", "HEAD", "POST"])
def create(request: SignedInRequest) -> HttpResponse:
    form = PostForm(request.POST or None)
    if form.is_valid() and "preview" not in request.POST:
        with flash_result(request, "Announcement posted."):
            announcements.post(course=course_of(request), by=request.user, **form.cleaned_data)
        return redirect("announcements:list")
    return render(request, "announcements/form.html", {"form": form})


@requires(Resource.TEAMS)
@require_http_methods(["GET", "HEAD", "POST"])
def edit(request: SignedInRequest, pk: int) -> HttpResponse:
    announcement = get_object_or_404(_readable(request), pk=pk)
    form = EditForm(request.POST or None, initial=vars(announcement))
    has_conflict = False
    if form.is_valid() and "preview" not in request.POST:
        try:
            announcements.edit(announcement=announcement, by=request.user, **form.cleaned_data)
        except EditConflict as conflict:
            has_conflict = True
            form = EditForm(form.cleaned_data | {"revision": announcement.revision})
            form.add_error(None, str(conflict))
        except Refusal as refusal:
            form.add_error(None, str(refusal))
        else:
            messages.success(request, "Announcement saved.")
            return redirect(announcement)
    context = {"form": form, "announcement": announcement, "has_conflict": has_conflict}
    return render(request, "announcements/form.html", context)


@requires(Resource.TEAMS)
@require_POST
def delete(request: SignedInRequest, pk: int) -> HttpResponse:
    announcement = get_object_or_404(_readable(request), pk=pk)
    with flash_result(request, "Announcement deleted."):
        announcements.delete(announcement=announcement, by=request.user)
    return redirect("announcements:list")
