"""The wording of a deadline in `components/deadline_item.html`."""

from __future__ import annotations

from datetime import datetime

from tournament.domain.tournaments.team_deadlines import TeamDeadline


def announced_time(deadline: TeamDeadline) -> datetime | None:
    """Return the time that follows `closing_words`. A late window comes second until it opens."""
    return deadline.next_due if deadline.is_window_ahead else deadline.closes


def closing_words(deadline: TeamDeadline) -> str:
    """Return the start of a sentence that continues with "on" and the deadline's date."""
    extension = deadline.extension
    if extension is None:
        return "Submissions close"
    if deadline.is_late_window and not deadline.is_window_ahead:
        return "The late window closes"
    if deadline.is_window_ahead and extension.own_until != deadline.next_due:
        return "Submissions close"
    reason = extension.reason
    return f"Your extra time ({reason}) ends" if reason else "Your extra time ends"
