"""A volunteer's list of hosts, and the page of one host for its owner and the instructors."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.core.exceptions import PermissionDenied
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from tournament.core.plurals import counted
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.labels import format_duration
from tournament.volunteers.models import Host
from tournament.volunteers.selectors import visible_to
from tournament.web.common.access import SignedInRequest, may, requires
from tournament.web.common.current_course import course_of
from tournament.web.volunteers.host_details import HostDetails
from tournament.web.volunteers.queries import own_hosts
from tournament.web.volunteers.queries.result_rows import build_result_rows
from tournament.web.volunteers.standing import Standing, standing_of

from .volunteer import ACCOUNT_REQUIRED, tabs

HOSTS_PER_PAGE = 20
RESULTS_PER_PAGE = 25
NOT_CONNECTED = (
    "None of your computers has connected yet. Run the attach command on a computer, and it will"
    " appear here within a minute."
)


@require_safe
@requires(Resource.ACCOUNT, ACCOUNT_REQUIRED)
def hosts(request: SignedInRequest) -> HttpResponse:
    context = {
        **_list_context(request),
        "tabs": tabs(request, "hosts"),
        "lead": _list_introduction(),
    }
    return render(request, "volunteers/hosts.html", context)


@require_safe
@requires(Resource.ACCOUNT)
def live_hosts(request: SignedInRequest) -> HttpResponse:
    return render(request, "volunteers/_hosts.html", _list_context(request))


@require_safe
@requires(Resource.ACCOUNT, ACCOUNT_REQUIRED)
def host(request: SignedInRequest, pk: int) -> HttpResponse:
    return render(request, "volunteers/host.html", _host_context(request, pk))


@require_safe
@requires(Resource.ACCOUNT)
def live_host(request: SignedInRequest, pk: int) -> HttpResponse:
    return render(request, "volunteers/_host.html", _host_context(request, pk))


def _list_introduction() -> str:
    """Return the warning that a volunteer's list of hosts may be outdated.

    BOINC clients report their progress only periodically, and never report that a job was paused.
    """
    poll = format_duration(settings.VOLUNTEER_POLL)
    return (
        f"Each of your computers reports its progress about every {poll}. Jobs that you have "
        "paused in BOINC are still shown as running."
    )


def _list_context(request: SignedInRequest) -> dict[str, Any]:
    page = Paginator(own_hosts.hosts_of(request.user), HOSTS_PER_PAGE).get_page(
        request.GET.get("page")
    )
    standing = standing_of(request.user, course_of(request))
    found = own_hosts.build_host_rows(list(page), request.user, standing)
    devices = [] if found else own_hosts.devices_of(request.user)
    return {
        "page": page,
        "lines": found,
        "is_live": any(line.state == "here" for line in found),
        "given": own_hosts.contribution_of(request.user),
        "standing": standing,
        "devices": devices,
        "not_connected": NOT_CONNECTED if devices else "",
    }


def _host_context(request: SignedInRequest, pk: int) -> dict[str, Any]:
    found = Host.objects.select_related("user", "device").filter(pk=pk, merged_into=0).first()
    if found is None:
        raise Http404("This computer was not found.")
    known = Host.objects.filter(visible_to(course_of(request)), pk=pk)
    manage = may(request, Resource.MANAGE) and known.exists()
    is_own = found.user_id == request.user.pk
    if not is_own and not manage:
        raise PermissionDenied("This computer belongs to someone else.")
    page = Paginator(own_hosts.last_results(found), RESULTS_PER_PAGE).get_page(
        request.GET.get("page")
    )
    results = build_result_rows(page, request.user)
    running = own_hosts.running_on([found], request.user)
    standing = standing_of(found.user, course_of(request)) if found.user else Standing()
    return {
        "host": found,
        "line": own_hosts.build_host_row(found, running, standing),
        "page": page,
        "results": results,
        "lead": _host_summary(found),
        "details": HostDetails(found, is_own),
        "failures": found.errors + found.missed,
        "nothing": _no_results_message(found),
        "is_own": is_own,
        "may_manage": manage,
    }


def _no_results_message(host: Host) -> str:
    if host.valid or host.invalid or host.errors or host.missed:
        return "No recent results. Records of older results have expired."
    return "This computer has not finished any jobs yet."


def _host_summary(host: Host) -> str:
    if host.is_server:
        return (
            "This is the site's own server. When volunteers' computers cannot confirm a result,"
            " the server plays the matches itself."
        )
    return f"{host.os_name or 'A computer'} with {counted(host.ncpus, 'core')}"
