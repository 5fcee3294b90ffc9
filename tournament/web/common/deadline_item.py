"""The wording of a deadline in `components/deadline_item.html`."""

from __future__ import annotations

from django.utils import timezone

from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.late_rate import NO_PENALTY
from tournament.domain.tournaments.team_deadlines import TeamDeadline


def closing_words(deadline: TeamDeadline) -> str:
    """Return the text before a deadline's date, such as "Due" or "Your extra time ends on"."""
    extension = deadline.extension
    if extension is None:
        return "Due"
    if deadline.is_penalty_ahead:
        return "With your extra time, due" if extension.own_until == deadline.next_due else "Due"
    return "The late window closes on" if deadline.is_late_window else "Your extra time ends on"


def late_time(deadline: TeamDeadline) -> str:
    """Return text such as ", or late until DATE" to follow the deadline, or ""."""
    zone = timezone.get_current_timezone()
    if deadline.is_penalty_ahead and deadline.closes:
        return f", or late until {format_moment(deadline.closes, zone)}"
    if deadline.penalty_after and not deadline.is_late_window:
        return f" (late since {format_moment(deadline.penalty_after, zone)})"
    return ""


def late_price(deadline: TeamDeadline) -> str:
    """Return the sentence about the late penalty, or "" if there is none."""
    return "" if deadline.rate_sentence == NO_PENALTY else deadline.rate_sentence
