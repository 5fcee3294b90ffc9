"""The people whom two teams have in common, which can explain their shared code."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection
from itertools import chain

from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Membership
from tournament.domain.tournaments.models import Participant


class TeamPeople:
    """Everyone who is in one of `teams`, played a tournament for it, or uploaded its code."""

    def __init__(self, teams: Collection[int]) -> None:
        self._people: defaultdict[int, set[int]] = defaultdict(set)
        links = (
            (Membership.objects, "team", "user"),
            (Participant.objects, "entry__team", "user"),
            (Agent.objects, "team", "uploaded_by"),
        )
        for rows, team, user in links:
            found = rows.filter(**{f"{team}__in": teams}).order_by().values_list(team, user)
            for its_team, person in found.distinct():
                self._people[its_team].add(person)
        teams_of = Counter(chain.from_iterable(self._people.values()))
        self._users = User.objects.in_bulk([one for one, n in teams_of.items() if one and n > 1])

    def in_both(self, first: int, second: int) -> list[User]:
        shared = self._people[first] & self._people[second] & self._users.keys()
        return [self._users[one] for one in sorted(shared)]
