"""People who become a party to jobs that are out already."""

from __future__ import annotations

from django.db import transaction
from django.db.models import Q, QuerySet

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import OPEN_JOB_STATES
from tournament.volunteers.models import Workunit

from .abandon import give_up_results


@transaction.atomic
def keep_from_own_jobs(*, user: User, team: Team) -> int:
    """Hosts of a new member of a team get none of its jobs any more, and what they have of them
    counts for nothing; returns how many workunits that are."""
    plays = Q(first__team=team) | Q(second__team=team)
    jobs = Job.objects.filter(plays, state__in=OPEN_JOB_STATES)
    return keep_from(user, Workunit.objects.filter(label__in=jobs.values("key")))


def keep_from(user: User, workunits: QuerySet[Workunit]) -> int:
    """The same for those of these workunits that are not decided."""
    open_ones = workunits.filter(canonical=0, error_mask=0)
    # Found first, and locked by their numbers: a locking search locks whatever it looks at.
    numbers = list(open_ones.values_list("pk", flat=True))
    locked = Workunit.objects.select_for_update().filter(pk__in=numbers).order_by("pk")
    own = [unit for unit in locked if user.pk not in unit.excluded]
    for unit in own:
        unit.excluded = sorted({*unit.excluded, user.pk})
    Workunit.objects.bulk_update(own, ["excluded"], batch_size=500)
    give_up_results(user=user, workunit__in=[unit.pk for unit in own])
    return len(own)
