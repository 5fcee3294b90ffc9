"""Queries for a volunteer's own account keys, hosts, running jobs and contribution."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.db.models import Count, Q, QuerySet, Sum
from django.utils.text import Truncator

from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.volunteers.models import Device, Host, Result, Volunteer
from tournament.volunteers.selectors import is_online
from tournament.volunteers.states import ServerState, ValidateState
from tournament.web.common.templatetags.components import moment
from tournament.web.volunteers.result_phases import Phase, in_phase
from tournament.web.volunteers.standing import Standing
from tournament.web.volunteers.status_text import explain_trust

from .result_rows import ResultRow, build_result_rows

UNSETTLED = (ValidateState.INIT, ValidateState.INCONCLUSIVE)
MAX_PROCESSOR_NAME = 50


@dataclass(frozen=True)
class Contribution:
    """A volunteer's contribution, summed over their hosts.

    `valid` is the number of confirmed results.
    """

    hosts: int = 0
    valid: int = 0
    running: int = 0
    provisional: int = 0
    credit: float = 0.0


@dataclass(frozen=True)
class HostRow:
    host: Host
    state: str
    trust: str
    trust_explanation: str
    admitted: bool
    running: list[ResultRow]

    @property
    def last_seen(self) -> datetime | None:
        return moment(self.host.last_rpc)

    @property
    def is_blocked(self) -> bool:
        return self.trust == "distrusted"

    @property
    def is_key_revoked(self) -> bool:
        return self.host.device is not None and self.host.device.revoked_at is not None

    @property
    def summary(self) -> str:
        """The host's OS and CPU, after its account key's label if the key has a different name."""
        host, key = self.host, self.host.device
        parts = [
            key.label if key and key.name != host.domain_name else "",
            host.os_name or "unknown system",
            counted(host.ncpus, "core") if host.ncpus else "",
            Truncator(host.cpu_model).chars(MAX_PROCESSOR_NAME),
        ]
        return " · ".join(filter(None, parts))

    @property
    def idle_text(self) -> str:
        """The text that is shown while the host has no jobs in progress."""
        if self.is_key_revoked:
            return "This computer receives no work because its account key has been revoked."
        is_available = self.state == "here" and self.admitted and not self.is_blocked
        return "Waiting for work." if is_available else "No jobs in progress."


def devices_of(user: User) -> list[Device]:
    """Return the user's unrevoked account keys, each annotated with its `host_count`."""
    found = Device.objects.filter(user=user, revoked_at=None)
    return list(found.annotate(host_count=Count("hosts", filter=Q(hosts__merged_into=0))))


def volunteer_of(user: User) -> Volunteer | None:
    return Volunteer.objects.filter(user=user).select_related("user").first()


def contribution_of(user: User) -> Contribution:
    """Return the total contribution of the user's hosts, including former ones."""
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
    found = Host.objects.filter(user=user, merged_into=0)
    return found.select_related("device", "user").order_by("-last_rpc", "-pk")


def build_host_rows(hosts: list[Host], viewer: User, standing: Standing) -> list[HostRow]:
    """Return a display row for each host, with its results in progress."""
    running: dict[int, list[ResultRow]] = {host.pk: [] for host in hosts}
    for line in running_on(hosts, viewer):
        running[line.result.host_id or 0].append(line)
    return [build_host_row(host, running[host.pk], standing) for host in hosts]


def running_on(hosts: list[Host], viewer: User) -> list[ResultRow]:
    """Return the results that the hosts are computing, in the order they were sent."""
    rows = Result.objects.filter(host__in=hosts, server_state=ServerState.IN_PROGRESS)
    rows = rows.select_related("workunit").defer("stderr").order_by("sent", "pk")
    return build_result_rows(rows, viewer)


def build_host_row(host: Host, running: list[ResultRow], standing: Standing) -> HostRow:
    admitted = standing.gets_work or standing.works_elsewhere
    return HostRow(
        host=host,
        state="here" if is_online(host.last_rpc) else "away",
        trust=trust_of(host),
        trust_explanation=explain_trust(host, admitted=admitted, is_student=standing.is_barred),
        admitted=admitted,
        running=running,
    )


def trust_of(host: Host) -> str:
    if host.distrusted:
        return "distrusted"
    return "trusted" if host.trusted else "ordinary"


def last_results(host: Host) -> QuerySet[Result]:
    """Return the host's results that are no longer in progress, most recently sent first."""
    over = host.results.filter(server_state=ServerState.OVER)
    return over.select_related("workunit").order_by("-sent", "-pk")
