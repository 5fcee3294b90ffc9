"""The page on which an instructor settles the cases that `confirmations` lists."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.domain.permissions import Resource, require
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of

from .confirmations import find_choice, open_sections


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def confirm(request: SignedInRequest) -> HttpResponse:
    """List the open cases, or apply a choice to those posted ones that are still open."""
    course = course_of(request)
    if request.method != "POST":
        return render(request, "dashboard/confirm.html", {"sections": open_sections(course)})
    require(request.user, Resource.MANAGE, course)
    if pressed := find_choice(request.POST.get("choice", "")):
        (section, choice), done = pressed, 0
        chosen = set(request.POST.get("cases", "").split())
        for case in (one for one in section.find(course) if str(one.pk) in chosen):
            try:
                choice.apply(case, request.user)
                done += 1
            except Refusal as refusal:
                messages.error(request, str(refusal))
        messages.success(request, f"Saved your choice for {counted(done, 'case')}." if done else "")
    return redirect("dashboard:confirm")
