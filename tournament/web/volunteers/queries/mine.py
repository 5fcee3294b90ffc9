"""What a volunteer sees of their own: devices, hosts, what runs, what was given."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.db.models import Count, Q, QuerySet, Sum

from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.volunteers.models import Device, Host, Result, Volunteer
from tournament.volunteers.selectors import admitted_to, is_here
from tournament.volunteers.states import ServerState, ValidateState
from tournament.web.common.templatetags.components import moment
from tournament.web.volunteers.result_phases import Phase, in_phase
from tournament.web.volunteers.status_text import trust_words

from .result_rows import ResultLine, lines_of

UNSETTLED = (ValidateState.INIT, ValidateState.INCONCLUSIVE)


@dataclass(frozen=True)
class Contribution:
    """What somebody gave; `valid` counts results that were confirmed."""

    hosts: int = 0
    valid: int = 0
    running: int = 0
    provisional: int = 0
    credit: float = 0.0


@dataclass(frozen=True)
class HostLine:
    """A host with what it computes now."""

    host: Host
    state: str
    trust: str
    trust_words: str
    admitted: bool
    running: list[ResultLine]

    @property
    def seen(self) -> datetime | None:
        return moment(self.host.last_rpc)


def devices_of(user: User) -> list[Device]:
    """The devices whose keys are valid, each with `host_count`. One query."""
    found = Device.objects.filter(user=user, revoked_at=None)
    return list(found.annotate(host_count=Count("hosts", filter=Q(hosts__merged_into=0))))


def volunteer_of(user: User) -> Volunteer | None:
    """The person as a volunteer, if they ever began to be one. One query."""
    return Volunteer.objects.filter(user=user).select_related("user").first()


def is_admitted(user: User, volunteer: Volunteer | None, course: AnyCourse = FIRST) -> bool:
    """Whether their hosts get work of the course, or will as soon as they begin. One query."""
    if volunteer is None:
        own = user.enrolments.filter(course=course, has_left=False)
        return (own if user.invited else own.filter(admitted_to(course))).exists()
    return Volunteer.objects.filter(admitted_to(course), pk=volunteer.pk).exists()


def contribution_of(user: User) -> Contribution:
    """What the person's hosts gave, also those that are gone. Two queries."""
    own = Host.objects.filter(user=user)
    sums = own.aggregate(
        hosts=Count("pk", filter=Q(merged_into=0)), valid=Sum("valid"), credit=Sum("credit")
    )
    waiting = Result.objects.filter(user=user, validate_state__in=UNSETTLED).aggregate(
        running=Count("pk", filter=in_phase(Phase.COMPUTING)),
        provisional=Count("pk", filter=in_phase(Phase.PROVISIONAL)),
    )
    return Contribution(**{name: value or 0 for name, value in (sums | waiting).items()})


def hosts_of(user: User) -> QuerySet[Host]:
    """The person's hosts, the one seen last first."""
    found = Host.objects.filter(user=user, merged_into=0)
    return found.select_related("device", "user").order_by("-last_rpc", "-pk")


def host_lines(hosts: list[Host], *, admitted: bool) -> list[HostLine]:
    """The hosts with what they compute. Two queries."""
    running: dict[int, list[ResultLine]] = {host.pk: [] for host in hosts}
    for line in running_on(hosts):
        running[line.result.host_id or 0].append(line)
    return [host_line(host, running[host.pk], admitted=admitted) for host in hosts]


def running_on(hosts: list[Host]) -> list[ResultLine]:
    """What these hosts compute, in the order in which it was sent. Two queries."""
    rows = Result.objects.filter(host__in=hosts, server_state=ServerState.IN_PROGRESS)
    return lines_of(rows.select_related("workunit").defer("stderr").order_by("sent", "pk"))


def host_line(host: Host, running: list[ResultLine], *, admitted: bool) -> HostLine:
    """One host with what it computes; no query."""
    return HostLine(
        host=host,
        state="here" if is_here(host.last_rpc) else "away",
        trust=trust_of(host),
        trust_words=trust_words(host, admitted=admitted),
        admitted=admitted,
        running=running,
    )


def trust_of(host: Host) -> str:
    """trusted, distrusted or ordinary."""
    if host.distrusted:
        return "distrusted"
    return "trusted" if host.trusted else "ordinary"


def last_results(host: Host) -> QuerySet[Result]:
    """What became of all that the host was ever sent, the latest first."""
    over = host.results.filter(server_state=ServerState.OVER)
    return over.select_related("workunit").order_by("-sent", "-pk")
