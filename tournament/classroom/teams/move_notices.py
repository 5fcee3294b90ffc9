"""Notifications for students whose team somebody else has changed."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple
from uuid import uuid4

from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.results.notices.services import Notification, notify_users


class Move(NamedTuple):
    """A user's old and new team. None means no team."""

    user: User
    old: Team | None
    new: Team | None


def notify_moved(course: int, moves: Iterable[Move]) -> None:
    """Notify each user whose team has really changed, so that a repeated action is silent."""
    key = f"team-{uuid4().hex}"
    notifications = {
        one.user.pk: Notification(key, "Your team", sentence, "my-team/", "My team")
        for one in moves
        if not one.user.is_placeholder and (sentence := _describe(one.old, one.new))
    }
    if notifications:
        notify_users(course, notifications)


def _describe(old: Team | None, new: Team | None) -> str:
    if old and new and old != new:
        return "You were moved from " + mention(old) + " to " + mention(new) + "."
    if old and not new:
        return "You were removed from " + mention(old) + "."
    return "You were added to " + mention(new) + "." if new and not old else ""
