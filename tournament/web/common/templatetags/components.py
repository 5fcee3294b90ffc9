"""Template filters that format states, times and numbers for `templates/components/`."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from itertools import groupby
from typing import Any

from django import forms, template
from django.contrib.messages.storage.base import Message
from django.forms.boundfield import BoundField
from django.utils import timezone

from tournament.core.sanitize import plain_text
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import MINUTE, minute_of
from tournament.results.agent_status import CHECK_FAILED, FAILING, display_status
from tournament.web.common.check_steps import CheckSteps
from tournament.web.common.deadline_item import closing_words, late_price, late_time
from tournament.web.common.emblems import emblem
from tournament.web.common.failure_card import failure_card
from tournament.web.common.table_columns import as_columns
from tournament.web.guide.hint_links import guide_link
from tournament.web.tournaments.hidden_results_note import hidden_results_note

register = template.Library()
register.filter("condition", display_status)
register.filter("emblem", emblem)
register.filter("place_of", guide_link)
register.filter("check_steps", lambda steps: CheckSteps(steps))
register.filter(late_price)
register.filter(late_time)
register.filter("closing_words", closing_words)
register.filter("columns", as_columns)
register.filter("hidden_results_note", hidden_results_note)
register.simple_tag(failure_card)


@dataclass(frozen=True)
class StateStyle:
    """The colour class, icon and label with which a state is displayed.

    `lasts` is true for a temporary state, which is shown with its duration so far. A state without
    an icon has a pulsing dot instead.
    """

    tone: str
    icon: str
    word: str
    lasts: bool = False


UNKNOWN_STYLE = StateStyle("soft", "dash", "")
STATE_STYLES = {
    # Submissions and checks
    "checking": StateStyle("live", "", "Checking", lasts=True),
    "ready": StateStyle("good", "check", "Ready"),
    "rejected": StateStyle("bad", "cross", "Rejected"),
    FAILING: StateStyle("warn", "warning", "Crashing"),
    CHECK_FAILED: StateStyle("bad", "cross", "Check failed (server error)"),
    # Background work, jobs, tournament entries and tournaments
    "queued": StateStyle("soft", "clock", "Waiting", lasts=True),
    "waiting": StateStyle("soft", "clock", "Waiting", lasts=True),
    "running": StateStyle("live", "", "Running", lasts=True),
    "done": StateStyle("good", "check", "Done"),
    "failed": StateStyle("bad", "cross", "Failed"),
    "draft": StateStyle("soft", "pencil", "Draft"),
    "starting": StateStyle("live", "", "Waiting to start", lasts=True),
    "paused": StateStyle("warn", "pause", "Paused", lasts=True),
    "finished": StateStyle("good", "flag", "Finished"),
    "cancelled": StateStyle("soft", "stop", "Cancelled"),
    "undecided": StateStyle("warn", "question", "Needs a decision"),
    "active": StateStyle("good", "check", "Active"),
    "unranked": StateStyle("soft", "dash", "Unranked"),
    "withdrawn": StateStyle("soft", "dash", "Withdrawn"),
    "disqualified": StateStyle("bad", "stop", "Disqualified"),
    # Invitations
    "open": StateStyle("live", "", "Open"),
    "accepted": StateStyle("good", "check", "Accepted"),
    "declined": StateStyle("soft", "cross", "Declined"),
    "revoked": StateStyle("soft", "dash", "Revoked"),
    "expired": StateStyle("soft", "clock", "Expired"),
    # BOINC results from volunteers' hosts
    "unsent": StateStyle("soft", "clock", "Waiting for a host", lasts=True),
    "computing": StateStyle("live", "", "In progress", lasts=True),
    "judging": StateStyle("live", "", "Validating"),
    "provisional": StateStyle("warn", "clock", "Provisional"),
    "valid": StateStyle("good", "check", "Valid"),
    "refused": StateStyle("bad", "cross", "Rejected"),
    "broken": StateStyle("bad", "cross", "Failed"),
    "missed": StateStyle("warn", "clock", "Deadline missed"),
    "left": StateStyle("soft", "dash", "Abandoned"),
    "late": StateStyle("soft", "clock", "Too late"),
    "unneeded": StateStyle("soft", "dash", "Not needed"),
    # Volunteers and their hosts
    "here": StateStyle("live", "", "Online"),
    "away": StateStyle("soft", "clock", "Offline", lasts=True),
    "trusted": StateStyle("good", "check", "Trusted"),
    "ordinary": StateStyle("soft", "dash", "Standard"),
    "distrusted": StateStyle("bad", "stop", "Blocked"),
    "admitted": StateStyle("good", "check", "Approved"),
    "unadmitted": StateStyle("warn", "clock", "Awaiting approval"),
}
TOAST_STYLES = {
    "error": StateStyle("bad", "warning", ""),
    "warning": StateStyle("warn", "warning", ""),
    "success": StateStyle("good", "check", ""),
}


@register.filter
def state_style(state: str) -> StateStyle:
    """Return a state's style. An unknown state is labelled with its own value."""
    return STATE_STYLES.get(str(state)) or replace(UNKNOWN_STYLE, word=str(state))


@register.filter
def state_word(state: str) -> str:
    return state_style(state).word


@register.filter
def toast_style(message: Message) -> StateStyle:
    return TOAST_STYLES.get(message.level_tag, TOAST_STYLES["success"])


@register.filter
def signed(number: float | None) -> str:
    """Format a number with an explicit plus sign or typographic minus sign. Zero has no sign."""
    if number is None:
        return ""
    return f"{number:+}".replace("-", "\N{MINUS SIGN}") if number else "0"


@register.filter
def margin(score: int | None) -> int:
    return abs(score or 0)


@register.filter
def moment(seconds: float | None) -> datetime | None:
    """Convert a BOINC timestamp (seconds since the epoch) to a datetime, or 0 (never) to None."""
    return datetime.fromtimestamp(seconds, tz=UTC) if seconds else None


@register.filter
def credit(cobblestones: float | None) -> str:
    """Format BOINC credit, with more decimals for smaller amounts: "1,731", "17.3" or "0.14"."""
    amount = cobblestones or 0.0
    digits = 0 if amount >= 100 or not amount else 1 if amount >= 10 else 2
    return f"{amount:,.{digits}f}"


@register.filter
def plain(text: str | None) -> str:
    return plain_text(text or "")


AGE_UNITS = (
    (timedelta(minutes=1), 1, "s"),
    (timedelta(hours=1), 60, "min"),
    (timedelta(days=1), 3600, "h"),
    (timedelta(days=60), 86400, "d"),
)


@register.filter
def ago(when: datetime | None) -> str:
    """Format a past time as "just now" or "3 min ago", or as a date after 60 days."""
    if when is None:
        return ""
    if timezone.now() - when < timedelta(seconds=10):
        return "just now"
    age = _age(when)
    return f"{age} ago" if age else _day(when)


def since(when: datetime | None) -> str:
    """Format the time elapsed since `when` as "for 3 min", or as "since DATE" after 60 days."""
    if when is None:
        return ""
    age = _age(when)
    return f"for {age}" if age else f"since {_day(when)}"


@register.filter
def time_in(began: datetime, style: StateStyle) -> str:
    """Return "for 3 min" for a temporary state, and "3 min ago" for any other state."""
    return since(began) if style.lasts else ago(began)


COUNTDOWN_UNITS = (
    (timedelta(hours=2), timedelta(minutes=1), "min"),
    (timedelta(days=2), timedelta(hours=1), "h"),
    (timedelta.max, timedelta(days=1), "days"),
)


@register.filter
def until(when: datetime) -> str:
    """Format the time until `when`, rounded down, as in "in 90 min". Return "" for a past time."""
    left = when - timezone.now()
    if left <= timedelta(0):
        return ""
    size, unit = next((size, unit) for limit, size, unit in COUNTDOWN_UNITS if left < limit)
    return f"in {max(1, left // size)} {unit}"


@register.filter
def seconds_until(when: datetime) -> int:
    return int((when - timezone.now()).total_seconds())


@register.filter
def date_and_time(moment: datetime) -> str:
    return deadlines.format_moment(moment, timezone.get_current_timezone())


@register.filter
def closing_time(deadline: datetime) -> datetime:
    """Return the instant that countdowns run to. A deadline of 23:59 closes at midnight."""
    return minute_of(deadline) + MINUTE


def _age(when: datetime) -> str:
    """Format the time since `when` in a single unit, such as "3 min". Return "" after 60 days."""
    age = timezone.now() - when
    for limit, seconds, unit in AGE_UNITS:
        if age < limit:
            return f"{max(1, int(age.total_seconds() // seconds))} {unit}"
    return ""


def _day(when: datetime) -> str:
    return timezone.localtime(when).strftime("%-d %b %Y")


@register.filter
def lines(text: str | None) -> list[str]:
    """Split captured output into lines, replacing control characters with visible symbols."""
    return plain_text(text or "").removesuffix("\n").split("\n")


@register.filter
def is_checkbox(field: BoundField) -> bool:
    """Return True if the field is a single checkbox, whose label is placed after the input."""
    return isinstance(field.field.widget, forms.CheckboxInput)


@register.filter
def frame_runs(frames: Iterable[dict[str, Any]] | None) -> list[dict[str, Any]]:
    """Group consecutive traceback frames by whether they are in the team's own files."""
    runs = groupby(frames or [], key=lambda frame: bool(frame.get("own")))
    return [{"own": own, "frames": list(group)} for own, group in runs]


@register.filter
def join_id(prefix: str, number: int) -> str:
    """Concatenate a prefix and a number, which Django's `add` filter would try to add."""
    return f"{prefix}{number}"


@register.simple_tag
def page_url(number: int, name: str, query: str, anchor: str) -> str:
    """Return the relative URL of one page of a list. See `components/pagination.html`."""
    url = f"?{name or 'page'}={number}"
    if query:
        url += f"&{query}"
    return f"{url}#{anchor}" if anchor else url


@register.filter
def search_query(search: str) -> str:
    """Return the query string that keeps an already URL-encoded search in pagination links."""
    return f"q={search}" if search else ""
