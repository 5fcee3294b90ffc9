"""The preview of the tournaments and gradings that a new course will copy from an earlier one."""

from __future__ import annotations

from calendar import day_name
from dataclasses import dataclass
from datetime import date, datetime
from typing import NamedTuple

from tournament.classroom.grades.gradebook.totals import share_of
from tournament.classroom.series.models import Series
from tournament.classroom.teams.baselines import best_published
from tournament.classroom.term_plan.columns import ColumnCopy
from tournament.classroom.term_plan.dates import ShiftedDate
from tournament.classroom.term_plan.preview import TermPlan
from tournament.classroom.term_plan.tournaments import TournamentCopy, key_of
from tournament.core.number_parsing import format_number
from tournament.core.plurals import counted, listed
from tournament.domain.games.labels import joined


class DateRow(NamedTuple):
    label: str
    old: str
    new: str


class PlanItem(NamedTuple):
    """A tournament of the course being copied. `summary` is empty if it will be left out."""

    key: str
    name: str
    summary: str = ""
    dates: tuple[DateRow, ...] = ()
    problems: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()


@dataclass(frozen=True)
class PlanCard:
    """The preview of the tournaments and gradings that a new course copies from an earlier one.

    Up to `best` of the earlier course's published submissions become extra baselines.
    """

    plan: TermPlan
    best: int

    @property
    def shift_text(self) -> str:
        shift, began = self.plan.shift, self.plan.began
        if began is None:
            return "This plan has no dates."
        direction = "later" if shift.weeks > 0 else "earlier"
        moved = f"are {counted(abs(shift.weeks), 'week')} {direction}" if shift.weeks else "stay"
        return (
            f"All dates {moved}, so the plan begins on {shift.day(began):%A %-d %B %Y}. Weekdays"
            f" and times of day are kept, in the time zone {shift.new_zone}."
        )

    @property
    def items(self) -> list[PlanItem]:
        left_out = (PlanItem(key_of(one), one.name) for one in self.plan.left_out)
        return [*map(_item, self.plan.tournaments), *left_out]

    @property
    def columns(self) -> list[tuple[str, str]]:
        """The name of each copied grading, with its share of the total."""
        gradings = sorted(
            (one.original for one in self.plan.copied_columns), key=lambda one: one.pk
        )
        shares = ((one, share_of(one, gradings)) for one in gradings)
        return [
            (one.name, "Not in the total" if share is None else f"{format_number(share)}%")
            for one, share in shares
        ]

    @property
    def warnings(self) -> list[str]:
        found = _warnings(self.plan.columns)
        if dropped := [f"“{one}”" for one in self.plan.dropped]:
            found.append(f"Columns that are left out with their tournament: {listed(dropped)}.")
        former_teams = len(best_published(self.plan.former)[: self.best])
        if former_teams and any(map(_takes_all_baselines, self.plan.tournaments)):
            found.append(
                f"The new course gets {counted(former_teams, 'more baseline')} from published"
                " submissions. Each plays in every tournament that takes all baselines. You can"
                " change the number under Advanced."
            )
        return found


def _takes_all_baselines(copy: TournamentCopy) -> bool:
    return copy.settings.get("baselines") is None


def _item(copy: TournamentCopy) -> PlanItem:
    dates = [*copy.dates, *(row for column in copy.columns for row in column.dates)]
    return PlanItem(
        key=key_of(copy.source),
        name=copy.source.name,
        summary=f"{_start_text(copy)}{_window_text(copy)}. {_results_text(copy)}.",
        dates=tuple(map(_row, dates)),
        problems=tuple(copy.problems),
        warnings=(*copy.warnings, *_warnings(copy.columns)),
    )


def _warnings(columns: list[ColumnCopy]) -> list[str]:
    return [text for column in columns for text in column.warnings]


def _start_text(copy: TournamentCopy) -> str:
    series = copy.source
    if not isinstance(series, Series):
        return "Starts at its deadline" if copy.settings["starts_itself"] else "You start it"
    days = [f"{day_name[day]}s" for day in series.weekdays] if "first_day" in copy.own else []
    when = "daily" if len(days) == len(day_name) else f"on {joined(days) or 'selected dates'}"
    before = f" ({len(series.days)} before)" if len(series.days) != len(copy.runs) else ""
    return f"{counted(len(copy.runs), 'run')}{before}, {when} at {series.at:%H:%M}"


def _window_text(copy: TournamentCopy) -> str:
    hours = copy.settings.get("late_hours")
    return f", with a late window of {counted(hours, 'hour')}" if hours else ""


def _results_text(copy: TournamentCopy) -> str:
    own = copy.own
    if copy.results == "public":
        return "Results are public at once"
    withheld = f"Results are {copy.results}"
    if own.get("publish_weekday") is not None:
        weekly = f"{day_name[own['publish_weekday']]}s at {own['publish_time']:%H:%M}"
        return f"{withheld}, and released on {weekly}"
    return f"{withheld} until {'the release time' if own['public_at'] else 'you release them'}"


def _row(row: ShiftedDate) -> DateRow:
    return DateRow(row.label, _text(row.old), "Not copied" if row.new is None else _text(row.new))


def _text(value: date | list[date]) -> str:
    if isinstance(value, list):
        return ", ".join(day.strftime("%-d\N{NO-BREAK SPACE}%b") for day in value) or "None"
    day = f"{value:%a %-d %b %Y}"
    return f"{day}, {value:%H:%M}" if isinstance(value, datetime) else day
