"""Template filters behind templates/pieces: how states, times and numbers are shown."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from itertools import groupby
from typing import Any

from django import forms, template
from django.forms.boundfield import BoundField
from django.utils import timezone

from tournament.core.sanitize import plain_text
from tournament.domain.tournaments import deadlines
from tournament.results.agent_status import BROKEN, FAILING, condition
from tournament.web.guide.hint_links import place_of

register = template.Library()
register.filter(condition)


@dataclass(frozen=True)
class Look:
    """How a state is shown: a tone (class), an icon, a word; `lasts` if it is about to change."""

    tone: str
    icon: str
    word: str
    lasts: bool = False


UNKNOWN = Look("soft", "dash", "")
LOOKS = {
    # agents and checks
    "checking": Look("live", "", "Checking", lasts=True),
    "ready": Look("good", "check", "Ready"),
    "rejected": Look("bad", "cross", "Rejected"),
    FAILING: Look("warn", "warning", "Crashing"),
    BROKEN: Look("bad", "cross", "Check failed (server error)"),
    # background work, jobs, entries, tournaments
    "queued": Look("soft", "clock", "Waiting", lasts=True),
    "waiting": Look("soft", "clock", "Waiting", lasts=True),
    "running": Look("live", "", "Running", lasts=True),
    "done": Look("good", "check", "Done"),
    "failed": Look("bad", "cross", "Failed"),
    "draft": Look("soft", "pencil", "Draft"),
    "starting": Look("live", "", "Waiting for checks", lasts=True),
    "paused": Look("warn", "pause", "Paused", lasts=True),
    "finished": Look("good", "flag", "Finished"),
    "cancelled": Look("soft", "stop", "Cancelled"),
    "undecided": Look("warn", "question", "Needs a decision"),
    "active": Look("good", "check", "Active"),
    "withdrawn": Look("soft", "dash", "Withdrawn"),
    "disqualified": Look("bad", "stop", "Disqualified"),
    # invitations
    "open": Look("live", "", "Open"),
    "accepted": Look("good", "check", "Accepted"),
    "declined": Look("soft", "cross", "Declined"),
    "revoked": Look("soft", "dash", "Revoked"),
    "expired": Look("soft", "clock", "Expired"),
    # results of volunteers' hosts
    "unsent": Look("soft", "clock", "Waiting for a host", lasts=True),
    "computing": Look("live", "", "In progress", lasts=True),
    "judging": Look("live", "", "Validating"),
    "provisional": Look("warn", "clock", "Provisional"),
    "valid": Look("good", "check", "Valid"),
    "refused": Look("bad", "cross", "Rejected"),
    "broken": Look("bad", "cross", "Failed"),
    "missed": Look("warn", "clock", "Deadline missed"),
    "left": Look("soft", "dash", "Abandoned"),
    "late": Look("soft", "clock", "Too late"),
    "unneeded": Look("soft", "dash", "Not needed"),
    # volunteers and their hosts
    "here": Look("live", "", "Online"),
    "away": Look("soft", "clock", "Offline", lasts=True),
    "trusted": Look("good", "check", "Trusted"),
    "ordinary": Look("soft", "dash", "Standard"),
    "distrusted": Look("bad", "stop", "Blocked"),
    "admitted": Look("good", "check", "Approved"),
    "unadmitted": Look("warn", "clock", "Awaiting approval"),
}
OUTCOME_MARKS = {
    "win": "W",
    "draw": "D",
    "loss": "L",
    "waiting": "·",
    "running": "…",
    "undecided": "?",
    "void": "void",
    "cancelled": "\N{EN DASH}",
}


register.filter("place_of", place_of)


@register.filter
def tone(state: str) -> str:
    """The tone of a state: good, warn, bad, live or soft."""
    return LOOKS.get(str(state), UNKNOWN).tone


@register.filter
def state_icon(state: str) -> str:
    """The name of a state's icon."""
    return LOOKS.get(str(state), UNKNOWN).icon


@register.filter
def state_word(state: str) -> str:
    """The word for a state; anything that is no state stays as it is."""
    return LOOKS.get(str(state), UNKNOWN).word or str(state)


@register.filter
def outcome_mark(outcome: str) -> str:
    """One letter or sign for an outcome in a cross-table."""
    return OUTCOME_MARKS.get(str(outcome), "·")


@register.filter
def signed(number: float | None) -> str:
    """A difference with its sign, with a real minus sign."""
    if number is None:
        return ""
    return f"{number:+}".replace("-", "\N{MINUS SIGN}") if number else "0"


@register.filter
def band_name(number: int | str) -> str:
    """A to Z, then AA; nothing for 0 or no number."""
    if not number:
        return ""
    more, letter = divmod(int(number) - 1, 26)
    return band_name(more) + chr(ord("A") + letter)


@register.filter
def margin(score: int | None) -> int:
    """How far apart the sides ended."""
    return abs(score or 0)


@register.filter
def took(seconds: float | None) -> str:
    """A short duration with its unit: 0.4 s, or under 0.1 s."""
    if seconds is None:
        return ""
    return f"{seconds:.1f} s" if seconds >= 0.1 else "under 0.1 s"


@register.filter
def moment(seconds: float | None) -> datetime | None:
    """Seconds since the epoch, as BOINC counts, as a date; None for never (0)."""
    return datetime.fromtimestamp(seconds, tz=UTC) if seconds else None


@register.filter
def credit(cobblestones: float | None) -> str:
    """Credit with as many digits as it takes to see that there is some: 1,731, 17.3 or 0.14."""
    amount = cobblestones or 0.0
    digits = 0 if amount >= 100 or not amount else 1 if amount >= 10 else 2
    return f"{amount:,.{digits}f}"


@register.filter
def plain(text: str | None) -> str:
    """Text from elsewhere; control characters are shown, not obeyed."""
    return plain_text(text or "")


@register.filter
def lasts(state: str) -> bool:
    """True for a state that something is waited for in: "running for 3 min"."""
    return LOOKS.get(str(state), UNKNOWN).lasts


STEPS = (
    (timedelta(minutes=1), 1, "s"),
    (timedelta(hours=1), 60, "min"),
    (timedelta(days=1), 3600, "h"),
    (timedelta(days=60), 86400, "d"),
)


@register.filter
def ago(when: datetime | None) -> str:
    """How long ago in one rounded unit: "just now", "3 min ago", else the date."""
    if when is None:
        return ""
    if timezone.now() - when < timedelta(seconds=10):
        return "just now"
    age = _age(when)
    return f"{age} ago" if age else _day(when)


@register.filter
def since(when: datetime | None) -> str:
    """How long already, for a state that lasts: "for 3 min", else "since" the date."""
    if when is None:
        return ""
    age = _age(when)
    return f"for {age}" if age else f"since {_day(when)}"


LEFT = (
    (timedelta(hours=2), timedelta(minutes=1), "min"),
    (timedelta(days=2), timedelta(hours=1), "h"),
    (timedelta.max, timedelta(days=1), "days"),
)


@register.filter
def until(when: datetime) -> str:
    """How long until then, rounded down: "in 90 min", "in 3 days"; empty once it has passed."""
    left = when - timezone.now()
    if left <= timedelta(0):
        return ""
    size, unit = next((size, unit) for limit, size, unit in LEFT if left < limit)
    return f"in {max(1, left // size)} {unit}"


@register.filter
def seconds_until(when: datetime) -> int:
    return int((when - timezone.now()).total_seconds())


@register.filter
def date_and_time(moment: datetime) -> str:
    return deadlines.format_moment(moment, timezone.get_current_timezone())


@register.filter
def closing_time(deadline: datetime) -> datetime:
    """Return the first instant that is late. Countdowns run until then."""
    return deadlines.minute_of(deadline) + deadlines.MINUTE


def _age(when: datetime) -> str:
    """The time since then in one rounded unit; empty after two months."""
    age = timezone.now() - when
    for limit, seconds, unit in STEPS:
        if age < limit:
            return f"{max(1, int(age.total_seconds() // seconds))} {unit}"
    return ""


def _day(when: datetime) -> str:
    return timezone.localtime(when).strftime("%-d %b %Y")


@register.filter
def lines(text: str | None) -> list[str]:
    """The lines of captured output; control characters are shown, not obeyed."""
    return plain_text(text or "").removesuffix("\n").split("\n")


@register.filter
def is_checkbox(field: BoundField) -> bool:
    """True for a single checkbox, whose label stands behind it."""
    return isinstance(field.field.widget, forms.CheckboxInput)


@dataclass(frozen=True)
class Column:
    """A column of a table: `kind` is num, text or - (not sortable)."""

    name: str
    kind: str = "text"

    @property
    def sortable(self) -> bool:
        return self.kind != "-"


@register.filter
def columns(words: str) -> list[Column]:
    """The columns that a template writes as "Team|Points:num|Actions:-"."""
    return [
        Column(name, kind or "text")
        for name, _, kind in (w.partition(":") for w in words.split("|"))
    ]


@register.filter
def frame_runs(frames: Iterable[dict[str, Any]] | None) -> list[dict[str, Any]]:
    """Frames of a traceback in runs of own and foreign ones, in their order."""
    runs = groupby(frames or [], key=lambda frame: bool(frame.get("own")))
    return [{"own": own, "frames": list(group)} for own, group in runs]


@register.filter
def last_own(frames: Iterable[dict[str, Any]] | None) -> dict[str, Any] | None:
    """The last frame of a traceback that is in the team's own files."""
    return next((frame for frame in reversed([*(frames or [])]) if frame.get("own")), None)


@register.filter
def join_id(prefix: str, number: int) -> str:
    """A prefix and a number as one word: `add` would try to add them."""
    return f"{prefix}{number}"


@register.filter
def search_query(words: str) -> str:
    """The query string that keeps a search while turning pages; `words` are encoded already."""
    return f"q={words}" if words else ""


FAULT_TITLES = {
    "load": "Your files could not be loaded",
    "create_team": "createTeam failed",
    "start": "An agent failed in registerInitialState",
    "crash": "An agent crashed",
    "illegal": "An agent chose an illegal action",
    "move_time": "A move took too long",
    "warnings": "Too many slow moves",
    "total_time": "An agent used up its total time for the match",
    "memory": "Your agents used too much memory",
    "exit": "An agent's process exited unexpectedly",
    "reply": "An agent sent an invalid reply",
    "final": "An agent failed in its final() method",
}


@register.filter
def fault_title(kind: str) -> str:
    """A fault's kind in words."""
    return FAULT_TITLES.get(str(kind), "Your agent failed")
