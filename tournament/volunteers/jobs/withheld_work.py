"""Finding the workunits that wait only because students' computers may not have them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable

from django.db.models import Q

from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import LIVE_STATES
from tournament.volunteers.code_access import barred_students
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.selectors import admitted_to, available_hosts
from tournament.volunteers.states import Reach

_Hosts = Iterable[tuple[int, bool]]
"""Each host's owner, and whether the host is trusted."""


def withheld_workunits(waiting: Collection[int]) -> set[int]:
    """Return the waiting workunits that, of the hosts online, only barred students could take.

    The server computes these, so that protecting the code never stalls a tournament.
    """
    found: set[int] = set()
    units = Workunit.objects.filter(pk__in=waiting).only("batch", "reach", "excluded")
    for tournament in Tournament.objects.filter(
        slug__in=units.values("batch"), state__in=LIVE_STATES
    ):
        hosts = available_hosts().filter(admitted_to(tournament.course_id))
        is_barred = Q(user__in=barred_students(tournament))
        barred = set(hosts.filter(is_barred).values_list("user", "trusted"))
        if not barred:
            continue
        others = set(hosts.exclude(is_barred).values_list("user", "trusted"))
        own = list(units.filter(batch=tournament.slug))
        had = _recipients(own)
        found.update(
            unit.pk
            for unit in own
            if _can_take(barred, unit, had[unit.pk]) and not _can_take(others, unit, had[unit.pk])
        )
    return found


def _recipients(units: list[Workunit]) -> defaultdict[int, set[int]]:
    had: defaultdict[int, set[int]] = defaultdict(set)
    sent = Result.objects.filter(workunit__in=units, user__isnull=False)
    for unit, user in sent.values_list("workunit", "user"):
        had[unit].add(user)
    return had


def _can_take(hosts: _Hosts, unit: Workunit, had: set[int]) -> bool:
    return any(
        owner not in unit.excluded and owner not in had
        for owner, is_trusted in hosts
        if is_trusted or unit.reach != Reach.TRUSTED
    )
