"""The wording of a deadline in `components/deadline_item.html`."""

from __future__ import annotations

from tournament.domain.tournaments.team_deadlines import TeamDeadline


def closing_words(deadline: TeamDeadline) -> str:
    """Return the start of a sentence that continues with "on" and the deadline's date."""
    if deadline.extension is None:
        return "Submissions close"
    reason = deadline.extension.reason
    return f"Your extra time ({reason}) ends" if reason else "Your extra time ends"
