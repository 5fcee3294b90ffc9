"""Parser for typed lists of dates and date ranges, such as "24-31 December, Feb. 12th".

It accepts every common unambiguous format, and rejects other input with an explanation.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date, timedelta

from django.core.exceptions import ValidationError

from .date_normalisation import MONTHS, WEEKDAYS, normalise_dates

# If no years are given, a longer range across New Year was probably typed in reverse order.
_MAX_WRAPPED = timedelta(days=183)
_LEAP_YEAR_GAP = 8


def _abbreviations(names: Iterable[str]) -> str:
    return "|".join(name[:size] for name in names for size in range(len(name), 2, -1))


_DAY = r"(?P<day>\d{1,2})(?:st|nd|rd|th)?(?!\d)"
_MONTH = rf"(?P<month>{_abbreviations(MONTHS)})(?![a-z])\.?"
# Four digits that begin an ISO date belong to the next entry.
_YEAR = r"(?:[ ,/-]*(?P<year>\d{4})(?!\d|[-/.]\d\d?[-/.]\d\d?(?!\d|[-/.]\d{4})))?"
_WEEKDAY = re.compile(rf"(?P<name>{_abbreviations(WEEKDAYS)}|weds)(?![a-z])[., ]*(?:the )?")
_WEEKDAY_AFTER = re.compile(rf" *\({_WEEKDAY.pattern}\)")
_DATE_FORMATS = tuple(
    re.compile(pattern)
    for pattern in (
        r"(?P<year>\d{4})(?P<mark>[-/.]) ?(?P<month>\d{1,2})(?P=mark) ?(?P<day>\d{1,2})(?!\d)",
        r"(?P<a>\d{1,2})(?P<mark>[-/.]) ?(?P<b>\d{1,2})(?P=mark) ?(?P<year>\d{4})(?!\d)",
        r"(?P<a>\d{1,2})(?P<mark>[/.])(?P<b>\d{1,2})(?P=mark)(?P<year>\d\d)(?!\d)",
        rf"{_DAY}-{_MONTH}-(?P<year>\d\d)(?!\d|-[a-z])",
        rf"(?:the )?{_DAY}[. /-]*(?:of )?{_MONTH}{_YEAR}",
        rf"{_MONTH}[ /-]*(?:the )?{_DAY}{_YEAR}",
        r"(?P<a>\d{1,2})(?P<mark>[/.]) ?(?P<b>\d{1,2})(?!\d)",
        rf"(?:the )?{_DAY}{_YEAR}",
    )
)
_RANGE = re.compile(r"\.? *(?:-+|\.\.+|\b(?:to|until|till|through|thru)\b) *")
_SEPARATOR = re.compile(r"(?:[\s,;.&]|\b(?:and|from)\b)*")
# "March 15 27" could mean two days in March, or one day in 2027.
_DAY_OR_YEAR = re.compile(rf"(?<![a-z]){_MONTH} ?{_DAY} \d\d(?= *(?:$|[,;\n]|-|to\b))")


@dataclass(frozen=True)
class _TypedDate:
    """One date as the user typed it. If `is_ambiguous` is set, `day` and `month` may be swapped."""

    text: str
    day: int
    month: int | None = None
    year: int | None = None
    weekday: int | None = None
    month_first: bool = False
    is_numeric: bool = False
    is_ambiguous: bool = False


def parse_ranges(text: str, since: date) -> Iterator[tuple[date, date]]:
    """Yield the first and last day of each date or date range in the text.

    An entry without a year means its first occurrence that does not end before `since`. Raises
    ValidationError if the text is invalid or ambiguous.
    """
    text = normalise_dates(text)
    if doubtful := _DAY_OR_YEAR.search(text):
        raise _unrecognised_error(doubtful[0])
    entries = list(_entries(text))
    dates = _resolve_day_month_order([one for entry in entries for one in entry])
    dates = [one for pair in _pairs(dates) for one in _with_shared_month(*pair)]
    for first, last in _pairs(_with_months(dates)):
        yield _resolve(first, last, since)


def _pairs(dates: list[_TypedDate]) -> Iterator[tuple[_TypedDate, _TypedDate]]:
    return zip(dates[::2], dates[1::2], strict=True)


def _entries(text: str) -> Iterator[tuple[_TypedDate, _TypedDate]]:
    """Yield the first and last date of each range in the text. A single date is a one-day range."""
    position = _skip_separators(text, 0)
    while position < len(text):
        start = position
        first, position = _read(text, start)
        last = first
        if dash := _RANGE.match(text, position):
            last, position = _read(text, dash.end(), entry_start=start)
        yield first, last
        position = _skip_separators(text, position)


def _skip_separators(text: str, position: int) -> int:
    found = _SEPARATOR.match(text, position)
    return found.end() if found else position


def _read(text: str, start: int, entry_start: int | None = None) -> tuple[_TypedDate, int]:
    """Parse the date at position `start`, and return it with the position just after it."""
    weekday = _WEEKDAY.match(text, start)
    position = weekday.end() if weekday else start
    found = next(filter(None, (one.match(text, position) for one in _DATE_FORMATS)), None)
    if found is None:
        rest = text[start if entry_start is None else entry_start :]
        raise _unrecognised_error(re.split(r"[,;\n]", rest, maxsplit=1)[0])
    after = None if weekday else _WEEKDAY_AFTER.match(text, found.end())
    end, named = (after or found).end(), weekday or after
    typed = _typed(text[start:end], found)
    return replace(typed, weekday=_index(named["name"], WEEKDAYS) if named else None), end


def _typed(text: str, found: re.Match[str]) -> _TypedDate:
    parts = found.groupdict()
    year = int(parts["year"]) if parts.get("year") else None
    if year is not None and len(parts["year"]) == 2:
        year += 2000
    if "a" in parts:
        a, b = int(parts["a"]), int(parts["b"])
        if b > 12:
            return _TypedDate(text, b, a, year, month_first=True, is_numeric=True)
        is_ambiguous = a <= 12 and a != b and parts["mark"] != "."  # dots put the day first
        return _TypedDate(text, a, b, year, is_numeric=a != b, is_ambiguous=is_ambiguous)
    if "month" not in parts:
        return _TypedDate(text, int(parts["day"]), None, year)
    name = parts["month"]
    if name.isdigit():
        return _TypedDate(text, int(parts["day"]), int(name), year, month_first=True)
    month_first = found.start("month") < found.start("day")
    return _TypedDate(
        text, int(parts["day"]), _index(name, MONTHS) + 1, year, month_first=month_first
    )


def _index(name: str, names: tuple[str, ...]) -> int:
    return next(index for index, full in enumerate(names) if full.startswith(name[:3]))


def _resolve_day_month_order(dates: list[_TypedDate]) -> list[_TypedDate]:
    """Resolve ambiguous dates such as 1/6 using the day and month order of the other dates.

    In "12/24 - 1/6", the month must be first. Raises ValidationError if the order is unclear.
    """
    orders = {one.month_first for one in dates if one.is_numeric and not one.is_ambiguous}
    ambiguous = next((one for one in dates if one.is_ambiguous), None)
    if ambiguous and len(orders) != 1:
        raise ValidationError(
            f"“{ambiguous.text}” is ambiguous: either number could be the month. Use the month's"
            " name, or the format 2027-02-12."
        )
    return [
        replace(one, day=one.month, month=one.day)
        if one.is_ambiguous and one.month is not None and orders == {True}
        else one
        for one in dates
    ]


def _with_shared_month(first: _TypedDate, last: _TypedDate) -> tuple[_TypedDate, _TypedDate]:
    """Fill in the month and year that both ends of a range share, as in "24-31 December 2026"."""
    if (first.month is None) == (last.month is None):
        return first, last
    source = last if first.month is None else first
    year = first.year or last.year
    start, end = (
        replace(one, month=source.month, month_first=source.month_first, year=year)
        for one in (first, last)
    )
    return start, end


def _with_months(dates: list[_TypedDate]) -> list[_TypedDate]:
    """Fill in the month and year of bare day numbers, as in "March 5, 12 and 19, 2027"."""
    done = list(dates)
    named = [index for index, one in enumerate(dates) if one.month is not None]
    for before, after in zip([-1, *named], [*named, len(dates)], strict=True):
        lone = range(before + 1, after)
        if not lone:
            continue
        follows = before >= 0 and dates[before].month_first
        precedes = after < len(dates) and not dates[after].month_first
        if follows == precedes:
            raise _unrecognised_error(dates[lone[0]].text)
        source = dates[before if follows else after]
        group = range(before - 1, after) if follows else range(before + 1, after + 2)
        year = next((dates[index].year for index in group if dates[index].year), None)
        for index in group:
            one = dates[index]
            if one.month in (None, source.month):
                done[index] = replace(one, month=source.month, year=one.year or year)
    return done


def _resolve(first: _TypedDate, last: _TypedDate, since: date) -> tuple[date, date]:
    if first.year is not None:
        start = _on_or_after(first, since)
        end = _on_or_after(last, start)
    else:
        end = _on_or_after(last, since)
        years = range(end.year, end.year - _LEAP_YEAR_GAP - 1, -1)
        start = next((day for day in _candidates(first, years) if day <= end), end)
    guessed_wrap = None in (first.year, last.year) and start.year != end.year
    if end < start or (guessed_wrap and end - start > _MAX_WRAPPED):
        raise ValidationError(
            f"“{first.text} to {last.text}” ends before it begins. Check the order and the years."
        )
    for typed, day in ((first, start), (last, end)):
        if typed.weekday not in (None, day.weekday()):
            raise ValidationError(
                f"“{typed.text}” does not match the calendar: {day:%-d %B %Y} is a {day:%A}."
            )
    return start, end


def _on_or_after(typed: _TypedDate, since: date) -> date:
    """Convert a typed date. Without a year, it is the first occurrence on or after `since`."""
    if typed.year is not None:
        return _candidates(typed, [typed.year])[0]
    days = _candidates(typed, range(since.year, since.year + _LEAP_YEAR_GAP + 1))
    return next((day for day in days if day >= since), days[-1])


def _candidates(typed: _TypedDate, years: Iterable[int]) -> list[date]:
    days = []
    for year in years:
        with suppress(ValueError):
            days.append(date(year, typed.month or 0, typed.day))
    if not days:
        raise ValidationError(f"“{typed.text}” is not a valid date.")
    return days


def _unrecognised_error(text: str) -> ValidationError:
    return ValidationError(
        f"“{text.strip()[:40]}” was not recognised as a date. Use the format 2027-02-12."
    )
