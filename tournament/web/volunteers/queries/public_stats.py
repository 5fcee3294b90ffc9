"""Queries for public information about volunteers: totals, the ranking and the platforms."""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import Count, F, Q, QuerySet, Sum

from tournament.volunteers.models import AppVersion, Host, Volunteer
from tournament.volunteers.selectors import available_hosts
from tournament.web.volunteers.setup_instructions import Platform


@dataclass(frozen=True)
class OnlineCapacity:
    """The number of volunteers' hosts that are online and may get work, and their cores."""

    hosts: int = 0
    cores: int = 0


@dataclass(frozen=True)
class Totals:
    """The total contribution of all volunteers. `valid` is the number of confirmed results."""

    volunteers: int = 0
    hosts: int = 0
    valid: int = 0
    credit: float = 0.0


def online_capacity() -> OnlineCapacity:
    sums = available_hosts().aggregate(hosts=Count("pk"), cores=Sum("ncpus"))
    return OnlineCapacity(hosts=sums["hosts"], cores=sums["cores"] or 0)


def totals() -> Totals:
    hosts = Host.objects.filter(user__isnull=False)
    sums = hosts.aggregate(
        hosts=Count("pk", filter=Q(merged_into=0)), valid=Sum("valid"), credit=Sum("credit")
    )
    known = {name: value or 0 for name, value in sums.items()}
    return Totals(volunteers=contributors().count(), **known)


def contributors() -> QuerySet[Volunteer]:
    """Return the volunteers with credit, highest first, annotated for the ranking table."""
    counts = {
        "host_count": Count("user__hosts", filter=Q(user__hosts__merged_into=0)),
        "valid": Sum("user__hosts__valid"),
    }
    found = Volunteer.objects.filter(credit__gt=0).annotate(**counts)
    return found.select_related("user").order_by(F("credit").desc(), "pk")


def rank_of(volunteer: Volunteer) -> int | None:
    """Return the volunteer's rank by credit, or None if they have no credit yet."""
    if volunteer.credit <= 0:
        return None
    return Volunteer.objects.filter(credit__gt=volunteer.credit).count() + 1


def platforms() -> list[str]:
    """Return the names of the platforms for which the volunteer app is published."""
    usable = AppVersion.objects.workers().order_by("platform")
    return list(usable.values_list("platform", flat=True).distinct())


def platform_details() -> list[Platform]:
    """Return the BOINC platforms for which this site publishes the volunteer app.

    Each platform comes with the number of its hosts that have returned a valid result. Platforms
    that are known to work come first.
    """
    confirmed_hosts = Host.objects.filter(
        user__isnull=False, merged_into=0, distrusted="", valid__gt=0
    )
    counts = dict(confirmed_hosts.order_by().values_list("platform").annotate(Count("pk")))
    found = [Platform(name, counts.get(name, 0)) for name in platforms()]
    return sorted(found, key=lambda one: (one.confirmed == 0, bool(one.warning), one.description))
