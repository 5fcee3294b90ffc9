"""The dashboard's lists. The query parameter `show` selects one by its key."""

from __future__ import annotations

from dataclasses import dataclass

READY, CRASHING, MISSING, CHECKING = "ready", "crashing", "missing", "checking"
ALL, EXTENDED, ALONE, INACTIVE = "all", "extended", "alone", "inactive"


@dataclass(frozen=True)
class Filter:
    """A list on the dashboard. `subject` and `text` prefill an email to everyone on the list."""

    key: str
    label: str
    heading: str
    empty: str
    subject: str = ""
    text: str = ""


_FILTERS = (
    Filter(ALL, "All teams", "All teams", "There are no teams yet."),
    Filter(
        READY,
        "Ready",
        "Ready teams",
        "No team is ready.",
        "Your team is ready to play",
        "Your team's active submission has passed the check and is ready to play.",
    ),
    Filter(
        CRASHING,
        "Crashing",
        "Crashing teams",
        "No team is crashing.",
        "Your team's agent is crashing",
        "Your team's active submission is forfeiting matches because of errors. Please fix them"
        " and submit again.",
    ),
    Filter(
        MISSING,
        "No submission",
        "Teams without a submission",
        "Every team has submitted.",
        "Your team has no submission yet",
        "Your team has no submission that can play yet. Please submit your agent and make sure"
        " that it passes the check.",
    ),
    Filter(CHECKING, "Being checked", "Teams waiting for a check", "No team is waiting."),
    Filter(
        EXTENDED,
        "Extra time",
        "Teams with extra time",
        "No team has extra time.",
        "Your team's extra time",
        "Your team has extra time. The My team page shows your deadline.",
    ),
    Filter(
        ALONE,
        "Without a team",
        "Students without a team",
        "Every student is in a team.",
        "You are not in a team yet",
        "You are not in a team yet, and you need one to submit an agent.",
    ),
    Filter(INACTIVE, "Inactive", "Inactive teams", "No team is empty or retired."),
)
FILTERS = {one.key: one for one in _FILTERS}
