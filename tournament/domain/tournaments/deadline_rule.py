"""The rule for a team's deadline and its late penalty, without models or a clock.

A deadline is shown to the minute and includes that minute: 23:59:30 is on time for 23:59.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta, tzinfo
from typing import NamedTuple

MINUTE = timedelta(minutes=1)


class CommonDeadline(NamedTuple):
    """The deadline for teams without extra time, which is the earliest of the three fields."""

    announced: datetime | None
    start_asked_at: datetime | None = None
    started_at: datetime | None = None

    def closes(self, extended_until: datetime | None = None) -> datetime | None:
        """Return the later of the common deadline and `extended_until`, if either exists."""
        return latest(min(filter(None, self), default=None), extended_until)

    def cutoff(self, extended_until: datetime | None = None) -> datetime | None:
        """Return the last instant to submit, or None if there is no limit.

        Starting the tournament before its deadline closes submissions at once. Starting it during
        the deadline's minute does not shorten that minute.
        """
        closes = self.closes()
        common = end_of(closes) if closes and closes == self.announced else closes
        return latest(common, extended_until and end_of(extended_until))


class Grant(NamedTuple):
    """A one-off extension until `until`.

    `excused_until` is the end of an earlier, penalty-free extension. Revoking this one keeps it.
    """

    until: datetime | None = None
    is_penalised: bool = False
    excused_until: datetime | None = None


class Window(NamedTuple):
    """A period for late submissions that ends at `until`. `is_waived` waives the late penalty."""

    until: datetime
    is_waived: bool = False


class Deadline(NamedTuple):
    closes: datetime
    free_until: datetime | None  # the last deadline without the penalty, if before `closes`
    late_after: datetime | None  # the instant from which late days count, if they do
    has_penalty: bool  # true even if free extra time leaves no time to be late in
    own_until: datetime | None  # the end of the team's own extra time, without the late window
    is_late_window: bool

    @property
    def extra_until(self) -> datetime:
        """When the team's extra time ends, or `closes` if it has none or there is a late window."""
        return self.own_until if self.own_until and not self.is_late_window else self.closes

    def closes_before(self, window_end: datetime) -> bool:
        """Return True if this deadline closes before a late window that ends at `window_end`."""
        return self.closes < window_end

    def days_late(self, moment: datetime, zone: tzinfo) -> int:
        return started_days(self.late_after, moment, zone) if self.late_after else 0


def team_deadline(
    common: CommonDeadline, grant: Grant, accommodation: datetime | None, window: Window | None
) -> Deadline:
    """Return a team's deadline with all its extra time. At least one argument must set a time.

    A late window's penalty starts only after any penalty-free extra time, and after the announced
    deadline, even if the tournament started early.
    """
    own_until = latest(grant.until, accommodation)
    closes = max(filter(None, (common.closes(own_until), window and window.until)))
    excused, has_penalty = latest(accommodation, grant.excused_until), grant.is_penalised
    if window:
        excused = latest(excused, common.announced, None if grant.is_penalised else grant.until)
        has_penalty = not window.is_waived
    free = common.closes(excused)
    return Deadline(
        closes=closes,
        free_until=free if has_penalty and free and free < closes else None,
        late_after=common.cutoff(excused) if has_penalty else None,
        has_penalty=has_penalty,
        own_until=own_until,
        is_late_window=window is not None,
    )


def latest(*moments: datetime | None) -> datetime | None:
    return max(filter(None, moments), default=None)


def minute_of(moment: datetime) -> datetime:
    return moment.astimezone(UTC).replace(second=0, microsecond=0)


def end_of(deadline: datetime) -> datetime:
    """Return the last instant that is on time for `deadline`: 23:59:59.999999 for 23:59."""
    return minute_of(deadline) + MINUTE - timedelta.resolution


def hours_after(deadline: datetime, hours: int, zone: tzinfo) -> datetime:
    """Return the time `hours` after `deadline`, counting 24 hours as a calendar day in `zone`.

    Two days after 23:59 is therefore 23:59, even if the clocks change in between. If the clocks
    repeat or skip that time of day, the later of the two possible instants is used.
    """
    days, rest = divmod(hours, 24)
    if days:
        local = deadline.astimezone(zone) + timedelta(days=days)
        deadline = max(local.replace(fold=fold).astimezone(UTC) for fold in (0, 1))
    return deadline.astimezone(UTC) + timedelta(hours=rest)


def started_days(due: datetime, moment: datetime, zone: tzinfo) -> int:
    """Return the days from `due` to `moment`, rounded up. A DST change gives a 23 or 25 h day."""
    if moment <= due:
        return 0
    days = max((moment - due).days, 1)
    while hours_after(due, 24 * days, zone) < moment:
        days += 1
    return days
