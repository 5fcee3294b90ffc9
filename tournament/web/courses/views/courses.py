"""Views for listing, creating, configuring and archiving courses."""

from __future__ import annotations

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from tournament.classroom.courses import checklist, lifecycle
from tournament.classroom.deletion.courses import records_for
from tournament.classroom.term_plan.preview import TermPlan
from tournament.classroom.term_plan.services import create_course_with_plan
from tournament.core.errors import EditConflict, Refusal
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Resource, allowed, course_access, require
from tournament.web.common.access import DEFAULT_SIGN_IN_REASONS, SignedInRequest, requires
from tournament.web.common.current_course import course_of, urlconf_of
from tournament.web.common.flash_messages import flash_result, validated_data
from tournament.web.courses.forms import CourseSettingsForm, NameAndAccessForm, NewCourseForm
from tournament.web.courses.plan_card import PlanCard
from tournament.web.courses.settings_page import render_settings


@require_safe
@requires(Resource.STANDINGS)
def index(request: HttpRequest) -> HttpResponse:
    latest_first = [one for one in reversed(course_access(request.user).values()) if one.is_visible]
    parts = sorted(latest_first, key=lambda one: (bool(one.course.archived_at), not one.role))
    deleted = records_for(request.user.pk) if request.user.pk else []
    can_create = request.user.is_authenticated and request.user.is_instructor
    context = {"parts": parts, "deleted": deleted, "can_create": can_create}
    return render(request, "courses/list.html", context)


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.ACCOUNT, DEFAULT_SIGN_IN_REASONS[Resource.MANAGE])
def create(request: SignedInRequest) -> HttpResponse:
    user = request.user
    taught = [
        pk
        for pk, one in course_access(user).items()
        if allowed(user, Resource.CREATE_COURSE, one.course)
    ]
    if not taught:
        raise PermissionDenied("Only instructors can create courses.")
    form = NewCourseForm(request.POST or None, taught=taught, initial=request.GET.dict())
    notice = ""
    if form.is_valid() and "preview" not in request.POST:
        notice = _obstacle(form.plan, request.POST.get("seen"))
        if not notice and (form.plan is None or "seen" in request.POST):
            try:
                course = _create(form, user)
            except EditConflict as conflict:
                notice = str(conflict)
            except Refusal as refusal:
                form.add_error("name", str(refusal))
            else:
                messages.success(request, f"Created {course}.")
                return redirect(reverse("agents:instructor", urlconf_of(course.slug)))
    card = form.plan and PlanCard(form.plan, form.cleaned_data.get("best") or 0)
    context = {"form": form, "card": card, "notice": notice}
    return render(
        request, "courses/new.html", context, status=422 if form.errors or notice else 200
    )


def _create(form: NewCourseForm, owner: User) -> Course:
    if form.plan is None:
        return lifecycle.create_course(owner=owner, **form.values())
    return create_course_with_plan(plan=form.plan, owner=owner, **form.values())


def _obstacle(plan: TermPlan | None, seen: str | None) -> str:
    """Return why `plan` cannot be copied, or "". `seen` is the digest of the previewed plan."""
    if plan and plan.problems:
        return "Nothing was created, because some dates cannot be used. They are marked below."
    if plan and seen not in (None, plan.digest):
        return "Nothing was created yet, because the plan has changed. Check it again."
    return ""


@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.STAFF)
def settings(request: SignedInRequest) -> HttpResponse:
    course = course_of(request)
    form = CourseSettingsForm(request.POST if request.method == "POST" else None, course=course)
    if form.is_bound:
        require(request.user, Resource.MANAGE, course)
    if form.is_valid():
        try:
            warnings = lifecycle.change_course(course=course, by=request.user, **form.values())
        except lifecycle.TeamsTooLarge as refusal:
            form.add_error("max_team_size", str(refusal))
        except Refusal as refusal:
            form.add_error("name", str(refusal))
        else:
            messages.success(request, "Course settings saved.")
            for warning in warnings:
                messages.warning(request, warning)
            return redirect("course:settings")
    return render_settings(request, form=form)


@require_POST
@requires(Resource.MANAGE)
def confirm_name_and_access(request: SignedInRequest) -> HttpResponse:
    """Save the course's name and who may join it, the first step of the setup checklist."""
    with flash_result(request, "Course settings saved."):
        data = {"time_zone": course_of(request).time_zone, **request.POST.dict()}
        given = validated_data(NameAndAccessForm(data))
        checklist.confirm_name_and_access(course=course_of(request), by=request.user, **given)
    return redirect("agents:instructor")


@require_POST
@requires(Resource.OWN_COURSE)
def archive(request: SignedInRequest) -> HttpResponse:
    """Archive the current course, or reopen it if the POST data has no `archived` value."""
    is_archiving = bool(request.POST.get("archived"))
    with flash_result(request, "Course archived." if is_archiving else "Course reopened."):
        change = lifecycle.archive if is_archiving else lifecycle.reopen
        change(course=course_of(request), by=request.user)
    return redirect("course:settings")
