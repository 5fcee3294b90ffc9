"""Queries for the instructors' pages about volunteers, hosts, the queue, results and activity."""

from __future__ import annotations

import time
from collections import Counter
from dataclasses import dataclass
from datetime import datetime
from functools import cache, partial
from typing import Any

from django.db.models import Case, Count, Exists, Max, OuterRef, Q, QuerySet, When
from django.urls import reverse

from tournament.domain.courses.models import TEACHING, AnyCourse, Enrolment
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.selectors import TodoItem
from tournament.volunteers.code_access import (
    barred_students,
    has_secret_pairings,
    students_choice,
    waiting_students,
)
from tournament.volunteers.models import (
    FOR_TABS,
    Device,
    Host,
    ProjectEvent,
    Result,
    Volunteer,
    Workunit,
)
from tournament.volunteers.project import playable_apps
from tournament.volunteers.selectors import (
    admitted_to,
    available_hosts,
    online_filter,
    other_courses_batches,
    visible_to,
)
from tournament.volunteers.states import AssimilateState, Reach, ServerState
from tournament.web.common.templatetags.components import moment
from tournament.web.volunteers.result_phases import Phase, in_phase, phase_of
from tournament.web.volunteers.standing import Standing
from tournament.web.volunteers.wait_reasons import (
    Attempt,
    OnlineHost,
    WaitingWorkunit,
    explain_wait,
)

from .own_hosts import HostRow, build_host_row
from .result_rows import ResultRow, build_result_row, job_key, jobs_by_key

# --- People ------------------------------------------------------------------------------------


def people(*, show: str = "", course: AnyCourse) -> QuerySet[Volunteer]:
    """Return the volunteers that the course may see, with those awaiting approval first.

    Each is annotated with a host count and the time of last contact. `show` is "waiting",
    "admitted", or "" for all.
    """
    found = Volunteer.objects.select_related("user", "admitted_by").annotate(
        host_count=Count("user__hosts", filter=Q(user__hosts__merged_into=0)),
        last_rpc=Max("user__hosts__last_rpc"),
        is_in=Case(When(admitted_to(course), then=True), default=False),
        is_barred=Case(When(user__in=waiting_students(course), then=True), default=False),
        teaches=Exists(
            Enrolment.objects.filter(course=course, user=OuterRef("user"), role__in=TEACHING)
        ),
    )
    found = found.filter(visible_to(course), user__is_active=True)
    if show == "waiting":
        found = found.filter(is_in=False)
    elif show == "admitted":
        found = found.filter(is_in=True)
    return found.order_by("is_in", "-created_at", "-pk")


def waiting_people(course: AnyCourse) -> int:
    """Count the volunteers who are not yet approved, except those who have revoked every key."""
    keys = Device.objects.filter(user=OuterRef("user"))
    is_offering = Exists(keys.filter(revoked_at=None)) | ~Exists(keys.exclude(name=FOR_TABS))
    return people(show="waiting", course=course).filter(is_offering).count()


def todo_items(course: AnyCourse) -> list[TodoItem]:
    """Return an instructor's to-do items for volunteers who wait for an approval or a decision."""
    if not uses_volunteers():
        return []
    items, url = [], reverse("volunteers:people")
    if waiting := waiting_people(course):
        subject = "1 volunteer is" if waiting == 1 else f"{waiting} volunteers are"
        items.append(TodoItem(f"{subject} waiting for approval", url))
    offers = Volunteer.objects.filter(user__in=waiting_students(course), user__is_active=True)
    if offers.exists() and students_choice(course) is None:
        items.append(TodoItem("Decide whether students may lend their computers", url))
    return items


# --- Hosts -------------------------------------------------------------------------------------

HOST_FILTERS = {
    "here": "Online",
    "trusted": "Trusted",
    "distrusted": "Blocked",
}


def all_hosts(*, show: str = "", course: AnyCourse) -> QuerySet[Host]:
    """Return the volunteers' hosts, most recently seen first.

    `show` is a key of `HOST_FILTERS`, or "" for all hosts.
    """
    found = Host.objects.filter(visible_to(course), merged_into=0, user__isnull=False)
    if show == "here":
        found = found.filter(online_filter())
    elif show == "trusted":
        found = found.filter(trusted=True)
    elif show == "distrusted":
        found = found.exclude(distrusted="")
    is_in = Case(When(admitted_to(course), then=True), default=False)
    is_barred = Case(When(user__in=waiting_students(course), then=True), default=False)
    found = found.annotate(is_in=is_in, is_barred=is_barred)
    return found.select_related("user").order_by("-last_rpc", "-pk")


def host_rows(hosts: list[Any]) -> list[HostRow]:
    return [build_host_row(host, [], Standing(host.is_in, host.is_barred)) for host in hosts]


# --- The queue ---------------------------------------------------------------------------------


@dataclass(frozen=True)
class QueueRow:
    """An unfinished workunit's row. `wait_reason` is empty while a host is computing it."""

    workunit: Workunit
    results: list[ResultRow]
    wait_reason: str
    job: Job | None = None

    @property
    def since(self) -> datetime | None:
        return moment(self.workunit.created)


def workunits_of(course: AnyCourse) -> QuerySet[Workunit]:
    return Workunit.objects.exclude(batch__in=other_courses_batches(course))


def _results_of(course: AnyCourse) -> QuerySet[Result]:
    return Result.objects.exclude(workunit__batch__in=other_courses_batches(course))


def open_workunits(course: AnyCourse) -> QuerySet[Workunit]:
    """Return the workunits whose outcome has not been assimilated yet, oldest first."""
    unfinished = (AssimilateState.INIT, AssimilateState.READY)
    return workunits_of(course).filter(assimilate_state__in=unfinished).order_by("pk")


def workunit_counts(course: AnyCourse) -> dict[str, int]:
    rows = workunits_of(course).aggregate(
        open=Count("pk", filter=~Q(assimilate_state=AssimilateState.DONE)),
        done=Count("pk", filter=Q(canonical__gt=0)),
        failed=Count("pk", filter=~Q(error_mask=0)),
    )
    return dict(rows)


def result_counts(course: AnyCourse) -> dict[Phase, int]:
    states = ("server_state", "outcome", "validate_state")
    rows = _results_of(course).order_by().values_list(*states).annotate(n=Count("pk"))
    found: Counter[Phase] = Counter()
    for *numbers, n in rows:
        found[phase_of(*numbers)] += n
    return dict(found)


def queue_rows(workunits: list[Workunit], course: AnyCourse, *, master: bool) -> list[QueueRow]:
    results = _result_lines(workunits)
    jobs = jobs_by_key(workunit.key for workunit in workunits)
    apps = playable_apps()
    hosts_for = cache(partial(online_hosts, course))
    lines = []
    for workunit in workunits:
        attempts, job = results[workunit.pk], jobs.get(job_key(workunit.key))
        present = hosts_for(job.tournament if job and has_secret_pairings(job.tournament) else None)
        reason = explain_wait(_waiting(workunit, attempts, apps), present, master=master)
        lines.append(QueueRow(workunit, attempts, reason, job))
    return lines


def waiting_states(workunits: list[Workunit]) -> list[WaitingWorkunit]:
    """Return, for each workunit, the facts that determine which hosts may take it."""
    results, apps = _result_lines(workunits), playable_apps()
    return [_waiting(workunit, results[workunit.pk], apps) for workunit in workunits]


def _result_lines(workunits: list[Workunit]) -> dict[int, list[ResultRow]]:
    lines: dict[int, list[ResultRow]] = {workunit.pk: [] for workunit in workunits}
    rows = Result.objects.filter(workunit__in=workunits).select_related("host", "user")
    for row in rows.defer("stderr").order_by("pk"):
        lines[row.workunit_id].append(build_result_row(row))
    return lines


def _waiting(workunit: Workunit, lines: list[ResultRow], apps: set[str]) -> WaitingWorkunit:
    return WaitingWorkunit(
        reach=Reach(workunit.reach),
        attempts=[
            Attempt(line.phase, line.result.user_id or 0, line.result.for_trusted) for line in lines
        ],
        excluded=frozenset(workunit.excluded),
        being_checked=workunit.need_validate,
        has_result=bool(workunit.canonical),
        has_failed=bool(workunit.error_mask),
        has_program=workunit.app_name in apps,
    )


def online_hosts(course: AnyCourse, tournament: Tournament | None = None) -> list[OnlineHost]:
    """Return the online hosts of the course's volunteers, as candidates for the tournament's jobs.

    A host counts as busy if it has a job for each of its cores.
    """
    in_progress = Count("results", filter=Q(results__server_state=ServerState.IN_PROGRESS))
    barred = barred_students(tournament) if tournament else waiting_students(course)
    is_barred = Case(When(user__in=barred, then=True), default=False)
    hosts = available_hosts().filter(admitted_to(course))
    return [
        OnlineHost(host.user_id or 0, host.trusted, host.under_way >= host.ncpus, host.is_barred)
        for host in hosts.annotate(under_way=in_progress, is_barred=is_barred)
    ]


def results_in(phase: Phase | None, course: AnyCourse) -> QuerySet[Result]:
    """Return the course's BOINC results, newest first, optionally only those in one `Phase`."""
    found = _results_of(course).filter(in_phase(phase) if phase else Q())
    return found.select_related("workunit", "host", "user").defer("stderr").order_by("-pk")


# --- Activity log --------------------------------------------------------------------------------


def events(course: AnyCourse) -> QuerySet[ProjectEvent]:
    outsiders = Volunteer.objects.exclude(visible_to(course)).values("user")
    foreign = Q(user__in=outsiders) | Q(host__user__in=outsiders)
    # An event about a workunit names its tournament, even after the workunit has been deleted.
    teaching = Enrolment.objects.filter(course=course, role__in=TEACHING).values("user")
    foreign |= Q(action__in=("abort", "reissue"), workunit=None) & ~Q(actor__in=teaching)
    found = ProjectEvent.objects.exclude(
        foreign | Q(workunit__batch__in=other_courses_batches(course))
    )
    return found.select_related("actor", "user", "host__user", "workunit")


def oldest_wait(course: AnyCourse) -> float | None:
    """Return the age in seconds of the oldest unsent result, or None if there is none."""
    unsent = _results_of(course).filter(server_state=ServerState.UNSENT).order_by("created")
    created = unsent.values_list("created", flat=True).first()
    return None if created is None else max(0.0, time.time() - created)
