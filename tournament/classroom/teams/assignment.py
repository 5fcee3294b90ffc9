"""Staff puts people into teams. Each function raises Refusal, and then has changed nothing."""

from __future__ import annotations

import random
from collections.abc import Collection, Mapping
from itertools import count, cycle, islice

from django.db import transaction
from django.db.models import Count

from tournament.core.database.locks import hold
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.models import Invitation, Membership, Team
from tournament.domain.agents.people import COUNTED, people
from tournament.domain.agents.states import InvitationState
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.states import LIVE_STATES
from tournament.volunteers.services.abandon import hold_hosts
from tournament.volunteers.services.conflicts import keep_from_own_jobs

from . import membership


def place(course: Course, moves: Mapping[User, Team | None]) -> None:
    """Moves people of a locked course, all at once; None is out of their team.

    Its tournaments are locked from then on: none begins with half of the moves.
    """
    now = Membership.objects.filter(course=course, user__in=list(moves))
    before = dict(now.values_list("user", "team"))
    joins = {user: team for user, team in moves.items() if team and before.get(user.pk) != team.pk}
    hold_hosts(user__in=list(joins))
    if course.tournaments.filter(state__in=LIVE_STATES).exists():
        for user in joins:
            if not user.is_placeholder:
                keep_from_own_jobs(user=user, team=joins[user])
    touched = {*before.values(), *(team.pk for team in joins.values())}
    hold(course.tournaments.all())
    hold(Team.objects.filter(pk__in=touched))
    hold(User.objects.filter(pk__in=[user.pk for user in moves]))
    now.filter(user__in=[user for user in moves if user in joins or not moves[user]]).delete()
    Membership.objects.bulk_create(
        Membership(course=course, user=user, team=team) for user, team in joins.items()
    )
    _refuse_crowds(touched)
    membership.name_leads(touched)


def move(*, course: Course, user: User, to: Team | str | None) -> None:
    """Into a team, a new one of this name, or none."""

    def change() -> None:
        if not people(lock(course)).filter(user=user).exists():
            raise Refusal(
                "Nothing was changed, because this person created an account or left the course"
                " after you opened the page. Reload the page."
            )
        place(course, {user: membership.new_teams(course, [to])[0] if isinstance(to, str) else to})

    atomically(change)


def merge(*, team: Team, into: Team) -> None:
    """All members go over; versions and results stay with the team that is empty then."""

    def change() -> None:
        place(lock(team.course_id), dict.fromkeys(team.members.all(), into))
        sent = Invitation.objects.filter(team=team, state=InvitationState.OPEN)
        sent.update(state=InvitationState.REVOKED)

    atomically(change)


def draw(*, course: Course, size: int, roster_only: bool = False) -> list[Team]:
    """New teams by lot of all students without one, as equal as can be; nobody is left alone."""

    def change() -> list[Team]:
        alone = people(lock(course), "alone").filter(COUNTED)
        users = [one.user for one in alone if one.on_roster or not roster_only]
        if not users:
            raise Refusal(
                f"Every student{' on the roster' if roster_only else ''} is already in a team."
            )
        random.SystemRandom().shuffle(users)
        number = max(1, len(users) // 2) if size == 2 else -(-len(users) // size)
        taken = set(course.teams.values_list("name_key", flat=True))
        free = (name for n in count(1) if same_name_key(name := f"Team {n}") not in taken)
        made = membership.new_teams(course, list(islice(free, number)))
        place(course, dict(zip(users, cycle(made))))
        return made

    return atomically(change)


@transaction.atomic
def make_lead(*, member: Membership) -> None:
    lock(member.course_id)
    Membership.objects.filter(team=member.team_id).update(is_lead=False)
    if not Membership.objects.filter(pk=member.pk).update(is_lead=True):
        raise Refusal(f"{member.user} is no longer in this team.")


def _refuse_crowds(keys: Collection[int]) -> None:
    sizes = Team.objects.filter(pk__in=keys).annotate(size=Count("memberships"))
    if team := sizes.filter(size__gt=membership.MAX_MEMBERS).order_by("pk").first():
        raise Refusal(
            f"{team} would have {team.size} members, but the limit is {membership.MAX_MEMBERS}."
        )
