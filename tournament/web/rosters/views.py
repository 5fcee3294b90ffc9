"""The roster import page, which reads a list of students, previews the changes and applies them."""

from __future__ import annotations

from contextlib import suppress

from django.contrib import messages
from django.core.signing import BadSignature
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods

from tournament.classroom.courses.checklist import is_being_set_up
from tournament.classroom.rosters.services import import_roster
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.encoding_question import asks_for_encoding
from tournament.web.common.flash_messages import flash_result
from tournament.web.common.learning_platform import get_platform, sections_of

from .forms import ReviewForm, RosterUploadForm
from .review_page import RosterReview


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
@asks_for_encoding
def import_page(request: SignedInRequest) -> HttpResponse:
    with suppress(BadSignature):  # no roster has been uploaded yet
        return _review(request, ReviewForm(request.POST))
    data = (request.POST, request.FILES) if request.method == "POST" else ()
    form = RosterUploadForm(*data, upload_too_large=getattr(request, "upload_too_large", False))
    if form.is_valid():
        return _review(request, ReviewForm.of(form.cleaned_data["table"]))
    return render(
        request, "rosters/upload.html", {"form": form}, status=422 if form.errors else 200
    )


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.MANAGE)
def sync(request: SignedInRequest) -> HttpResponse:
    """Fetch the sections' members from the learning platform, and preview them as a roster."""
    get_platform(request)
    with suppress(BadSignature):
        return _review(request, ReviewForm(request.POST))
    with flash_result(request):
        return _review(request, ReviewForm.of_members(sections_of(request)))
    return redirect("agents:people")


def _review(request: SignedInRequest, form: ReviewForm) -> HttpResponse:
    if form.origin and form.origin.issuer != get_platform(request).issuer:
        return redirect("rosters:sync")  # the user IDs are those of another platform
    if form.is_valid() and "import" in request.POST:
        try:
            return _import(request, form)
        except Refusal as refusal:
            form.add_error(None, str(refusal))
    course = course_of(request)
    plan = form.plan(course)
    context = {"form": form, "plan": plan, "review": RosterReview(form, plan, course.max_team_size)}
    return render(request, "rosters/review.html", context, status=422 if form.errors else 200)


def _import(request: SignedInRequest, form: ReviewForm) -> HttpResponse:
    course, remove = course_of(request), form.cleaned_data["remove"]
    done = import_roster(
        course=course,
        plan=lambda: form.plan(course),
        seen=request.POST["import"],
        by=request.user,
        invite=form.cleaned_data["invite"],
        remove=remove,
    )
    left = f", {len(done.missing)} removed" if remove else ""
    summary = f"Roster imported: {len(done.new)} new, {len(done.changed)} changed{left}."
    if unconfirmed := len(done.staff) - sum(step.makes_assistant for step in done.steps):
        summary += f" Staff members left out because you did not tick them: {unconfirmed}."
    if promoted := sum(step.is_promoted for step in done.steps):
        summary += f" New teaching assistants: {promoted}."
    messages.success(request, summary)
    if done.unmatched:
        students = counted(len(done.unmatched), "student is", "students are")
        messages.warning(request, f"{students} not on the list. To merge accounts, sync again.")
    return redirect("agents:instructor" if is_being_set_up(course) else "agents:people")
