"""Excluding a user's hosts from existing workunits, for example after the user joins a team."""

from __future__ import annotations

from collections.abc import Collection

from django.db import transaction
from django.db.models import Q, QuerySet

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import MergedAccount, Team
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.states import OPEN_JOB_STATES
from tournament.volunteers.models import Workunit

from .abandoned_results import abandon_results


def accounts_of(users: Collection[int], course: int) -> set[int]:
    """Return the IDs in `users`, plus those of accounts merged into theirs in the course."""
    merges = MergedAccount.objects.filter(person__course=course, person__user__in=users)
    return {*users, *(user for user in merges.values_list("user", flat=True) if user)}


def exclude_from_team_jobs(*, user: User, team: Team) -> int:
    """Exclude a new team member's hosts from the team's unfinished jobs.

    This includes the hosts of accounts that were merged into the member's account. Return the
    number of workunits affected.
    """
    return exclude_from_jobs(accounts_of([user.pk], team.course_id), [team])


@transaction.atomic
def exclude_from_jobs(users: set[int], teams: Collection[Team]) -> int:
    """Exclude the hosts of the users with these IDs from the teams' unfinished jobs.

    Results that those hosts already have for these jobs do not count. Return the number of
    workunits affected.
    """
    plays = Q(first__team__in=teams) | Q(second__team__in=teams)
    jobs = Job.objects.filter(plays, state__in=OPEN_JOB_STATES)
    return exclude_from_workunits(users, Workunit.objects.filter(label__in=jobs.values("key")))


def exclude_from_workunits(users: set[int], workunits: QuerySet[Workunit]) -> int:
    """Exclude the users' hosts from those of the given workunits that are still undecided.

    The hosts' results in progress are abandoned. Return the number of workunits affected.
    """
    undecided = workunits.filter(canonical=0, error_mask=0)
    # Find the rows first and lock them by ID, because a locking query locks every row that it
    # scans.
    ids = list(undecided.values_list("pk", flat=True))
    locked = Workunit.objects.select_for_update().filter(pk__in=ids).order_by("pk")
    affected = [unit for unit in locked if not users.issubset(unit.excluded)]
    for unit in affected:
        unit.excluded = sorted({*unit.excluded, *users})
    Workunit.objects.bulk_update(affected, ["excluded"], batch_size=500)
    abandon_results(user__in=users, workunit__in=[unit.pk for unit in affected])
    return len(affected)
