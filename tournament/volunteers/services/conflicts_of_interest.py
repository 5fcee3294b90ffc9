"""Excluding a user's hosts from existing workunits, for example after the user joins a team."""

from __future__ import annotations

from django.db import transaction
from django.db.models import Q, QuerySet

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import OPEN_JOB_STATES
from tournament.volunteers.models import Workunit

from .abandoned_results import abandon_results


@transaction.atomic
def exclude_from_team_jobs(*, user: User, team: Team) -> int:
    """Exclude a new team member's hosts from the team's unfinished jobs.

    Results that those hosts already have for these jobs do not count. Return the number of
    workunits affected.
    """
    plays = Q(first__team=team) | Q(second__team=team)
    jobs = Job.objects.filter(plays, state__in=OPEN_JOB_STATES)
    return exclude_from_workunits(user, Workunit.objects.filter(label__in=jobs.values("key")))


def exclude_from_workunits(user: User, workunits: QuerySet[Workunit]) -> int:
    """Exclude the user's hosts from those of the given workunits that are still undecided.

    The hosts' results in progress are abandoned. Return the number of workunits affected.
    """
    undecided = workunits.filter(canonical=0, error_mask=0)
    # Find the rows first and lock them by ID, because a locking query locks every row that it
    # scans.
    ids = list(undecided.values_list("pk", flat=True))
    locked = Workunit.objects.select_for_update().filter(pk__in=ids).order_by("pk")
    affected = [unit for unit in locked if user.pk not in unit.excluded]
    for unit in affected:
        unit.excluded = sorted({*unit.excluded, user.pk})
    Workunit.objects.bulk_update(affected, ["excluded"], batch_size=500)
    abandon_results(user=user, workunit__in=[unit.pk for unit in affected])
    return len(affected)
