"""Assignment of students to teams by course staff.

If a function raises Refusal, its transaction is rolled back and nothing is changed.
"""

from __future__ import annotations

import random
from collections.abc import Collection, Mapping
from itertools import count, cycle, islice

from django.db import transaction
from django.db.models import Count, F

from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.enrolled_people import NOT_CLOSED, people
from tournament.domain.agents.models import Invitation, Membership, Team
from tournament.domain.agents.states import InvitationState
from tournament.domain.courses import activity
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.states import LIVE_STATES
from tournament.volunteers.services.abandoned_results import lock_hosts
from tournament.volunteers.services.conflicts_of_interest import exclude_from_team_jobs

from . import membership
from .move_notices import Move, notify_moved


def apply_moves(
    course: Course, moves: Mapping[User, Team | None], *, silent: Collection[User] = ()
) -> dict[int, int]:
    """Move several users between teams at once. A team of None removes the user from their team.

    The caller must hold the lock on the course. This function also locks the course's tournaments,
    so that none can start with only some of the moves applied. Raises Refusal if a team would
    become too large. Returns the IDs of the users' earlier teams.

    Everyone whose team changes is notified, except the `silent` users: those who made the change
    themselves, are leaving the course, or get another notification about it.
    """
    current = Membership.objects.filter(course=course, user__in=list(moves))
    old_teams = {one.user_id: one.team for one in current.select_related("team")}
    before = {user: team.pk for user, team in old_teams.items()}
    joins = {user: team for user, team in moves.items() if team and before.get(user.pk) != team.pk}
    lock_hosts(user__in=list(joins))
    if course.tournaments.filter(state__in=LIVE_STATES).exists():
        for user in joins:
            if not user.is_placeholder:
                exclude_from_team_jobs(user=user, team=joins[user])
    touched = {*before.values(), *(team.pk for team in joins.values())}
    lock_rows(course.tournaments.all())
    lock_rows(Team.objects.filter(pk__in=touched))
    lock_rows(User.objects.filter(pk__in=[user.pk for user in moves]))
    moving = [user for user in moves if user in joins or not moves[user]]
    current.filter(user__in=moving).delete()
    leaving = [user for user in moving if user.pk in before]
    membership.renew_join_links({before[user.pk] for user in leaving})
    Membership.objects.bulk_create(
        Membership(course=course, user=user, team=team) for user, team in joins.items()
    )
    membership.require_members(joins.values())
    _check_team_sizes(touched)
    membership.assign_missing_leads(touched)
    registered = [user.pk for user in leaving if not user.is_placeholder]
    membership.revoke_known_invitations(teams={before[pk] for pk in registered}, users=registered)
    told = set(moving).difference(silent)
    notify_moved(course.pk, (Move(user, old_teams.get(user.pk), moves[user]) for user in told))
    return before


def move(*, course: Course, user: User, to: Team | str | None, by: User | None = None) -> None:
    """Move a user to an existing team, to a new team with the name `to`, or to none (None)."""

    def change() -> None:
        if not people(lock(course)).filter(user=user).exists():
            raise Refusal(
                "Nothing was changed, because this person created an account or left the course"
                " after you opened the page. Reload the page."
            )
        team = membership.create_empty_teams(course, [to])[0] if isinstance(to, str) else to
        before = apply_moves(course, {user: team}).get(user.pk)
        if before != (team and team.pk):
            old = " from " + mention(Team.objects.get(pk=before)) if before else ""
            new = " to " + mention(team) if team else " to no team"
            activity.log(course, by, "Moved " + activity.name_in(course, user) + old + new + ".")

    atomically(change)


def merge(*, team: Team, into: Team, by: User | None = None) -> None:
    """Move all members of `team` to the team `into`, and revoke the open invitations to `team`.

    Submissions and results stay with the emptied team.
    """

    def change() -> None:
        apply_moves(lock(team.course_id), dict.fromkeys(team.members.all(), into))
        sentence = "Moved all members of " + mention(team) + " to " + mention(into) + "."
        activity.log(team.course, by, sentence)
        sent = Invitation.objects.filter(team=team, state=InvitationState.OPEN)
        sent.update(state=InvitationState.REVOKED)

    atomically(change)


def assign_randomly(
    *, course: Course, size: int, roster_only: bool = False, by: User | None = None
) -> list[Team]:
    """Randomly assign all students without a team to new teams, and return those teams.

    The teams are as equal in size as possible, and have at most `size` members. As an exception, if
    `size` is 2, a leftover student joins a pair if the course allows teams of three. With
    `roster_only`, students who are not on the imported roster are skipped.
    """

    def change() -> list[Team]:
        row = lock(course)
        if size > row.max_team_size:
            raise Refusal(f"{membership.size_limit_text(row)} Choose a smaller team size.")
        alone = people(row, "alone").filter(NOT_CLOSED)
        users = [one.user for one in alone if one.on_roster or not roster_only]
        if not users:
            raise Refusal(
                f"Every student{' on the roster' if roster_only else ''} is already in a team."
            )
        random.SystemRandom().shuffle(users)
        allows_trio = size == 2 and row.max_team_size > 2
        number = max(1, len(users) // 2) if allows_trio else -(-len(users) // size)
        taken = set(course.teams.values_list("name_key", flat=True))
        free = (name for n in count(1) if same_name_key(name := f"Team {n}") not in taken)
        created = membership.create_empty_teams(course, list(islice(free, number)))
        apply_moves(row, dict(zip(users, cycle(created))))
        students, teams = counted(len(users), "student"), counted(number, "new team")
        activity.log(row, by, f"Assigned {students} randomly to {teams}.")
        return created

    return atomically(change)


@transaction.atomic
def make_lead(*, member: Membership, by: User | None = None) -> None:
    course = lock(member.course_id)
    name = activity.name_in(course, member.user)
    activity.log(course, by, "Made " + name + " the lead of " + mention(member.team) + ".")
    Membership.objects.filter(team=member.team_id).update(is_lead=False)
    if not Membership.objects.filter(pk=member.pk).update(is_lead=True):
        raise Refusal(f"{member.user} is no longer in this team.")


def _check_team_sizes(keys: Collection[int]) -> None:
    sizes = Team.objects.filter(pk__in=keys).annotate(size=Count("memberships"))
    if team := sizes.filter(size__gt=F("course__max_team_size")).order_by("pk").first():
        limit = team.course.max_team_size
        raise Refusal(f"{team} would have {team.size} members, but the limit is {limit}.")
