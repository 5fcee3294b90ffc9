"""The people whom two teams have in common, which can explain their shared code."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator
from datetime import datetime
from itertools import chain

from tournament.domain.agents.models import Agent, ImportedSubmitter, Membership
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Participant


class TeamPeople:
    """Finds the people of `course` who have been in two of the `teams`, which may be in any course.

    Joining a team after `until` does not count, because it cannot explain earlier code.
    """

    def __init__(self, course: int, teams: Collection[int], until: datetime) -> None:
        self._users: defaultdict[int, set[int]] = defaultdict(set)
        for team, user in _memberships(teams, until):
            self._users[team].add(user)
        teams_of = Counter(chain.from_iterable(self._users.values()))
        movers = [user for user, count in teams_of.items() if count > 1]
        found = Enrolment.objects.filter(course=course, user__in=movers).select_related("user")
        self._enrolments = {one.user_id: one for one in found}

    def in_both(self, first: int, second: int) -> list[Enrolment]:
        shared = self._users[first] & self._users[second] & self._enrolments.keys()
        return [self._enrolments[one] for one in sorted(shared)]


def _memberships(teams: Collection[int], until: datetime) -> Iterator[tuple[int, int]]:
    """Yield (team ID, user ID) for current members, and for past ones found in other records."""
    members = Membership.objects.filter(team__in=teams, joined_at__lte=until)
    players = Participant.objects.filter(entry__team__in=teams, joined_at__lte=until)
    uploads = Agent.objects.filter(team__in=teams, uploaded_by__isnull=False)
    yield from members.values_list("team", "user")
    yield from players.order_by().values_list("entry__team", "user").distinct()
    yield from uploads.order_by().values_list("team", "uploaded_by").distinct()
    leavers = Enrolment.objects.filter(last_team__in=teams).values_list("last_team", "user")
    yield from ((team, user) for team, user in leavers if team)
    imports = ImportedSubmitter.objects.filter(team__in=teams).values_list("people", flat=True)
    submitters = [(int(key), team) for one in imports for key, team in one.items() if team]
    enrolled = Enrolment.objects.filter(pk__in=dict(submitters)).values_list("pk", "user")
    users = dict(enrolled)
    yield from ((team, users[key]) for key, team in submitters if key in users)
