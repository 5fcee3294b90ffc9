"""Instructors' pages for overseeing volunteers, hosts, the work queue, results and activity."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from typing import Any

from django.conf import settings
from django.contrib import messages
from django.core.paginator import Page, Paginator
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_POST, require_safe

from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.master_lease import current_master
from tournament.volunteers.code_access import students_choice, waiting_students
from tournament.volunteers.models import Host, Volunteer
from tournament.volunteers.selectors import visible_to
from tournament.volunteers.services import hosts as trusting
from tournament.volunteers.services import people as admitting
from tournament.volunteers.services import workunits
from tournament.volunteers.services.students import set_students_choice
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.flash_messages import flash_result
from tournament.web.volunteers.forms import ReasonForm
from tournament.web.volunteers.people_rows import PersonRow
from tournament.web.volunteers.queries import staff
from tournament.web.volunteers.queries.public_stats import platform_details, platforms
from tournament.web.volunteers.queries.result_rows import build_result_rows
from tournament.web.volunteers.result_phases import Phase

PER_PAGE = 50
TABS = {
    "people": "People",
    "all_hosts": "Hosts",
    "queue": "Queue",
    "results": "Results",
    "log": "Activity log",
}
APPROVAL_NOTE = "Their hosts can receive work within a few minutes."
STUDENTS_NOTE = "Students' hosts receive no work until you allow students' computers."
STUDENTS_CHOSEN = {
    True: "Students' computers can now receive this course's jobs.",
    False: "Students' computers receive none of this course's jobs.",
}
PEOPLE_FILTERS = {"": "All", "waiting": "Waiting", "admitted": "Approved"}
HOST_FILTERS = {"": "All", **staff.HOST_FILTERS}


@require_safe
@requires(Resource.MANAGE)
def people(request: HttpRequest) -> HttpResponse:
    show = _choice(request, PEOPLE_FILTERS)
    page = _paginate(request, staff.people(show=show, course=course_of(request)))
    waiting = [str(one.pk) for one in page if not one.is_in]
    context = {
        "page": page,
        "people": [PersonRow(one) for one in page],
        "show": show,
        "waiting": ",".join(waiting),
        "count": len(waiting),
        "students_choice": students_choice(course_of(request)),
    }
    return _render_tab(request, "people", filters=_filters(PEOPLE_FILTERS, show), **context)


@require_safe
@requires(Resource.MANAGE)
def hosts(request: HttpRequest) -> HttpResponse:
    show = _choice(request, HOST_FILTERS)
    page = _paginate(request, staff.all_hosts(show=show, course=course_of(request)))
    lines = staff.host_rows(list(page))
    context = {"page": page, "lines": lines, "show": show, "platforms": platform_details()}
    return _render_tab(request, "all_hosts", filters=_filters(HOST_FILTERS, show), **context)


@require_safe
@requires(Resource.MANAGE)
def queue(request: HttpRequest) -> HttpResponse:
    page = _paginate(request, staff.open_workunits(course_of(request)))
    wait, master = staff.oldest_wait(course_of(request)), current_master() is not None
    context = {
        "page": page,
        "lines": staff.queue_rows(list(page), course_of(request), master=master),
        "counts": staff.workunit_counts(course_of(request)),
        "oldest": "" if wait is None else format_duration(wait),
        "master": master,
        "platforms": platforms(),
        "poll": format_duration(settings.VOLUNTEER_POLL),
        "patience": _fallback_delay(),
        "keep_days": settings.VOLUNTEER_KEEP_DAYS,
    }
    return _render_tab(request, "queue", **context)


@require_safe
@requires(Resource.MANAGE)
def results(request: SignedInRequest) -> HttpResponse:
    labels = {"": "All", **dict(Phase.choices)}
    show = _choice(request, labels)
    page = _paginate(request, staff.results_in(Phase(show) if show else None, course_of(request)))
    counts = {str(phase): n for phase, n in staff.result_counts(course_of(request)).items()}
    counts[""] = sum(counts.values())
    shown = {value: label for value, label in labels.items() if counts.get(value) or value == show}
    keep_days = settings.VOLUNTEER_KEEP_DAYS
    lines = build_result_rows(page, request.user)
    context = {"page": page, "lines": lines, "show": show, "keep_days": keep_days}
    return _render_tab(request, "results", filters=_filters(shown, show, counts), **context)


@require_safe
@requires(Resource.MANAGE)
def log(request: HttpRequest) -> HttpResponse:
    return _render_tab(request, "log", page=_paginate(request, staff.events(course_of(request))))


@require_POST
@requires(Resource.MANAGE)
def admit(request: SignedInRequest, pk: int) -> HttpResponse:
    volunteer = _volunteer(request, pk)
    admitting.admit(user=volunteer.user, actor=request.user, course=course_of(request))
    messages.success(request, f"Approved {volunteer}. {_approval_note(request, [volunteer])}")
    return redirect("volunteers:people")


@require_POST
@requires(Resource.MANAGE)
def admit_all(request: SignedInRequest) -> HttpResponse:
    """Approve the volunteers that the submitted page listed as waiting.

    Volunteers who signed up after the page was rendered are not approved.
    """
    posted_ids = request.POST.get("people", "").split(",")[:PER_PAGE]
    shown = [int(pk) for pk in posted_ids if re.fullmatch(r"\d{1,9}", pk, re.ASCII)]
    waiting = staff.people(show="waiting", course=course_of(request)).filter(pk__in=shown)
    for volunteer in waiting:
        admitting.admit(user=volunteer.user, actor=request.user, course=course_of(request))
    count = len(waiting)
    note = _approval_note(request, waiting)
    messages.success(request, f"Approved {counted(count, 'volunteer')}. {note}")
    return redirect("volunteers:people")


def _approval_note(request: HttpRequest, approved: Iterable[Volunteer]) -> str:
    students = waiting_students(course_of(request))
    has_students = students.filter(user__in=[one.user_id for one in approved]).exists()
    return STUDENTS_NOTE if has_students else APPROVAL_NOTE


@require_POST
@requires(Resource.MANAGE)
def choose_for_students(request: SignedInRequest) -> HttpResponse:
    """Decide whether the course's students may compute its jobs."""
    is_allowed = request.POST.get("choice") == "allow"
    with flash_result(request, STUDENTS_CHOSEN[is_allowed]):
        set_students_choice(course=course_of(request), actor=request.user, is_allowed=is_allowed)
    return redirect("volunteers:people")


@require_POST
@requires(Resource.MANAGE)
def revoke_admission(request: SignedInRequest, pk: int) -> HttpResponse:
    volunteer = _volunteer(request, pk)
    admitting.revoke_admission(user=volunteer.user, actor=request.user, course=course_of(request))
    messages.success(request, f"Revoked approval for {volunteer}.")
    return redirect("volunteers:people")


TRUST_ACTIONS: dict[str, tuple[Callable[..., object], str]] = {
    "trust": (trusting.trust, "is now trusted."),
    "untrust": (trusting.untrust, "is no longer trusted."),
    "restore": (trusting.restore, "has been restored and can receive work again."),
}


@require_POST
@requires(Resource.MANAGE)
def change_trust(request: HttpRequest, pk: int, action: str) -> HttpResponse:
    """Mark a host as trusted, revoke that trust, or restore a blocked host."""
    host = _host(request, pk)
    act, done = TRUST_ACTIONS[action]
    try:
        act(host=host, actor=request.user)
    except trusting.CannotTrust as error:
        messages.error(request, str(error))
    else:
        messages.success(request, f"{host} {done}")
    return redirect("volunteers:host", pk)


@require_POST
@requires(Resource.MANAGE)
def distrust(request: SignedInRequest, pk: int) -> HttpResponse:
    """Block a host, so that its results no longer count. The host's owner sees the reason."""
    host = _host(request, pk)
    form = ReasonForm(request.POST)
    if not form.is_valid():
        messages.error(
            request, "Enter a reason for blocking this host. The host's owner will see the reason."
        )
        return redirect("volunteers:host", pk)
    again = trusting.distrust(host=host, reason=form.cleaned_data["reason"], actor=request.user)
    jobs = trusting.describe_reruns(again)
    messages.success(request, f"{host} is now blocked, and its results no longer count. {jobs}")
    return redirect("volunteers:host", pk)


WORKUNIT_ACTIONS: dict[str, tuple[Callable[..., object], str]] = {
    "abort": (workunits.abort, "Job aborted. Hosts that are working on it will be told to stop."),
    "reissue": (workunits.reissue, "Job reissued. Other hosts can now take it."),
}


@require_POST
@requires(Resource.MANAGE)
def workunit(request: HttpRequest, pk: int, action: str) -> HttpResponse:
    found = get_object_or_404(staff.workunits_of(course_of(request)), pk=pk)
    act, done = WORKUNIT_ACTIONS[action]
    try:
        act(workunit=found, actor=request.user)
    except workunits.WorkunitEnded as error:
        messages.error(request, str(error))
    else:
        messages.success(request, done)
    return redirect("volunteers:queue")


def _render_tab(request: HttpRequest, current: str, **context: Any) -> HttpResponse:
    waiting = staff.waiting_people(course_of(request))
    context["parts"] = [
        {
            "url": reverse(f"volunteers:{name}"),
            "word": label,
            "current": name == current,
            "count": waiting if name == "people" else 0,
        }
        for name, label in TABS.items()
    ]
    return render(request, f"volunteers/staff/{current}.html", context)


def _fallback_delay() -> str:
    """Return how long a job waits before this server plays it, as text, or "" if it never does."""
    fallback = settings.PYMW_INTERFACE == "fallback"
    return format_duration(settings.VOLUNTEER_PATIENCE) if fallback else ""


def _paginate(request: HttpRequest, rows: QuerySet[Any]) -> Page[Any]:
    return Paginator(rows, PER_PAGE).get_page(request.GET.get("page"))


def _choice(request: HttpRequest, labels: dict[str, str]) -> str:
    show = request.GET.get("show", "")
    return show if show in labels else ""


def _filters(
    labels: dict[str, str], current: str, counts: dict[str, int] | None = None
) -> list[dict[str, Any]]:
    return [
        {
            "url": f"?show={value}" if value else "?",
            "word": label,
            "current": value == current,
            "count": counts.get(value, 0) if counts is not None else None,
        }
        for value, label in labels.items()
    ]


def _volunteer(request: HttpRequest, pk: int) -> Volunteer:
    return get_object_or_404(
        Volunteer.objects.select_related("user"), visible_to(course_of(request)), pk=pk
    )


def _host(request: HttpRequest, pk: int) -> Host:
    return get_object_or_404(staff.all_hosts(course=course_of(request)), pk=pk)
