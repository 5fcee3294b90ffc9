"""Join links. Anyone who has a team's link can join the team, within the rules of the course.

`membership.renew_join_links` replaces a team's link whenever the team loses a member.
"""

from __future__ import annotations

from django.db import transaction
from django.utils.crypto import constant_time_compare

from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.agents.selectors import lock_team
from tournament.domain.courses.models import new_join_token

from . import membership

NO_LONGER_VALID = "This join link is no longer valid. Ask a team member for the current link."


@transaction.atomic
def reset(*, team: Team) -> None:
    """Give the team a new join link. Raises Refusal if students cannot change teams."""
    membership.lock_for_students(team.course_id)
    _store_token(team, new_join_token())


@transaction.atomic
def turn_off(*, team: Team) -> None:
    _store_token(team, "")


def find_team(slug: str, token: str) -> Team | None:
    """Return the team that a join link opens, or None if the link is not valid."""
    team = Team.objects.filter(slug=slug).exclude(join_token="").select_related("course").first()
    return team if team and constant_time_compare(team.join_token, token) else None


def join(*, slug: str, token: str, user: User) -> Team:
    """Add `user` to a join link's team and return it. Raises Refusal if that is not possible."""

    def valid_team() -> Team:
        team = find_team(slug, token)
        if team is None:
            raise Refusal(NO_LONGER_VALID)
        return team

    def add_member() -> Team:
        membership.join(team=valid_team(), user=user)
        # Check the link again, because the team is only now locked.
        team = valid_team()
        membership.close_invitations(team, user)
        return team

    return atomically(add_member)


def _store_token(team: Team, token: str) -> None:
    row = lock_team(team.pk)
    row.join_token = token
    row.save(update_fields=["join_token"])
