"""Moving a plan's dates to another term."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import NamedTuple
from zoneinfo import ZoneInfo


class ShiftedDate(NamedTuple):
    """A date before and after a plan is copied, in local time. `new` is None if it is dropped."""

    label: str
    old: date | list[date]
    new: date | list[date] | None


@dataclass(frozen=True)
class Shift:
    """A move by whole weeks on the wall clock, so that weekdays and times of day are kept."""

    weeks: int
    old_zone: ZoneInfo
    new_zone: ZoneInfo

    def day(self, old: date) -> date:
        return old + timedelta(weeks=self.weeks)

    def local(self, old: datetime) -> datetime:
        return old.astimezone(self.old_zone)

    def moment(self, old: datetime) -> datetime:
        """Shift a time. Daylight saving may skip or repeat the result (see `clock_change`)."""
        local = self.local(old)
        return datetime.combine(self.day(local.date()), local.time().replace(fold=0), self.new_zone)


def weeks_until(old: date, first_day: date) -> int:
    """Return the number of weeks that moves `old` into the week starting on `first_day`."""
    return -((old - first_day).days // 7)
