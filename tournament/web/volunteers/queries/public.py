"""What everybody may know of the volunteers: totals, and a table with the names they allow."""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import Count, F, Q, QuerySet, Sum

from tournament.volunteers.models import AppVersion, Host, Volunteer
from tournament.volunteers.selectors import admitted, here
from tournament.web.volunteers.instructions import Platform


@dataclass(frozen=True)
class Now:
    """The volunteers' hosts that are here now and may get work."""

    hosts: int = 0
    cores: int = 0


@dataclass(frozen=True)
class Totals:
    """What all volunteers gave so far; `valid` are confirmed results."""

    volunteers: int = 0
    hosts: int = 0
    valid: int = 0
    credit: float = 0.0


def volunteers_now() -> Now:
    """How many hosts of volunteers are here. One query."""
    sums = able_hosts().aggregate(hosts=Count("pk"), cores=Sum("ncpus"))
    return Now(hosts=sums["hosts"], cores=sums["cores"] or 0)


def able_hosts() -> QuerySet[Host]:
    """Volunteers' hosts that are here and may get work."""
    found = Host.objects.filter(here(), admitted("user"), merged_into=0, distrusted="")
    return found.filter(user__isnull=False)


def totals() -> Totals:
    """Two queries."""
    hosts = Host.objects.filter(user__isnull=False)
    sums = hosts.aggregate(
        hosts=Count("pk", filter=Q(merged_into=0)), valid=Sum("valid"), credit=Sum("credit")
    )
    known = {name: value or 0 for name, value in sums.items()}
    return Totals(volunteers=givers().count(), **known)


def givers() -> QuerySet[Volunteer]:
    """Whoever gave something that counted, most first; needs no more queries for the table."""
    counts = {
        "host_count": Count("user__hosts", filter=Q(user__hosts__merged_into=0)),
        "valid": Sum("user__hosts__valid"),
    }
    found = Volunteer.objects.filter(credit__gt=0).annotate(**counts)
    return found.select_related("user").order_by(F("credit").desc(), "pk")


def place_of(volunteer: Volunteer) -> int | None:
    """The person's place in the table; None before anything of theirs counted. One query."""
    if volunteer.credit <= 0:
        return None
    return Volunteer.objects.filter(credit__gt=volunteer.credit).count() + 1


def platforms() -> list[str]:
    """The platforms for which a program is published. One query."""
    usable = AppVersion.objects.workers().order_by("platform")
    return list(usable.values_list("platform", flat=True).distinct())


def platforms_in_words() -> list[Platform]:
    """The same with what is known of them, the ones that are known to work first. Two queries."""
    right = Host.objects.filter(user__isnull=False, merged_into=0, distrusted="", valid__gt=0)
    counts = dict(right.order_by().values_list("platform").annotate(Count("pk")))
    found = [Platform(name, counts.get(name, 0)) for name in platforms()]
    return sorted(found, key=lambda one: (one.confirmed == 0, bool(one.doubt), one.words))
