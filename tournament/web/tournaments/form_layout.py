"""The arrangement of the tournament form's fields, for `tournaments/_form.html`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby

from django.forms import BoundField, Form

from tournament.classroom.series.month_grid import MonthGrid
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.settings_table import SETTINGS, Kind, Section, Setting
from tournament.domain.tournaments.visibility_settings import VISIBILITY
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import TournamentForm

_NUMBERS = (Kind.INTEGER, Kind.SECONDS, Kind.POINTS)
_PLACED_BY_THE_PAGE = ("name", "submissions_close_at", "late_hours", *VISIBILITY)
_OTHER_ADVANCED_FIELDS = {
    Section.TEAMS: ("field",),
    Section.SCHEDULE: ("first_day", "without", "also"),
    Section.VISIBILITY: ("frozen_at", "publish_time", "release_all_at"),
}


@dataclass(frozen=True)
class SettingRow:
    """A setting's field, and the help that follows a few of the fields."""

    form: TournamentForm
    setting: Setting

    @property
    def field(self) -> BoundField:
        return self.form[self.setting.name]

    @property
    def css_class(self) -> str:
        classes = []
        if self.field.use_fieldset:
            classes.append("choices choices-one" if self.setting.choices else "choices")
        if self.setting.name == "starts_itself":
            classes.append("if-once")
        return " ".join(filter(None, (*classes, self.setting.css_class)))

    @property
    def lacks_baselines(self) -> bool:
        return self.setting.name == "baselines" and not self.form.choices.offered["baselines"]

    @property
    def links_to_layouts(self) -> bool:
        return self.setting.name == "layouts"

    @property
    def warnings(self) -> list[str]:
        return self.form.notes if self.setting.name == "backend" else []


@dataclass(frozen=True)
class FoldedSection:
    """A section under *Advanced*. The file `template` renders its contents."""

    id: str
    title: str
    template: str
    has_errors: bool
    rows: Sequence[SettingRow] = ()
    css_class: str = "more"

    @property
    def groups(self) -> list[tuple[bool, list[SettingRow]]]:
        """The rows, in runs that are either all numbers (True) or all other fields (False)."""
        runs = groupby(self.rows, lambda row: row.setting.kind in _NUMBERS)
        return [(are_numbers, list(rows)) for are_numbers, rows in runs]


@dataclass(frozen=True)
class FormLayout:
    """The parts of the form that are shown or unfolded. Only a new tournament has `marks`."""

    form: TournamentForm
    marks: MarksForm | None = None
    is_preview: bool = False

    @property
    def repeats(self) -> bool:
        return isinstance(self.form, SeriesForm)

    @property
    def has_deadline(self) -> bool:
        return "submissions_close_at" in self.form.fields

    @property
    def has_run_dates(self) -> bool:
        return "at" in self.form.fields

    @property
    def series_rate(self) -> str:
        """The late penalty of a run's series, which is not edited here."""
        run = self.form.tournament
        is_graded = any(one.series_id for one in self.form.gradings)
        return rate_sentence(run) if run and is_graded else ""

    @property
    def has_weekly_release(self) -> bool:
        return "publish_time" in self.form.fields

    @property
    def has_choice_of_computers(self) -> bool:
        return "computed_by" in self.form.fields

    @property
    def calendar(self) -> MonthGrid | None:
        return self.form.calendar if isinstance(self.form, SeriesForm) else None

    @property
    def previews(self) -> str:
        """The IDs of the elements that a script updates while the form is filled in."""
        marks = " marks-preview" if self.marks else ""
        return f"summary seeding{' dates' if self.has_run_dates else ''}{marks}"

    @property
    def form_with_errors(self) -> Form | None:
        """The form whose errors are listed at the top. A preview lists none."""
        if self.is_preview:
            return None
        return next(
            (one for one in (self.form, self.marks, *self.form.rate_forms) if one and one.errors),
            None,
        )

    @property
    def has_advanced_errors(self) -> bool:
        has_marks_errors = bool(self.marks and self.marks.has_advanced_errors)
        return has_marks_errors or any(map(self._has_errors, Section))

    @property
    def sections(self) -> list[FoldedSection]:
        return [
            self._section(Section.FORMAT, "format", "Format and rules", "_settings.html"),
            self._section(Section.TEAMS, "participants", "Teams", "_form_teams.html"),
            self._section(Section.SCHEDULE, "schedule", "Schedule", "_form_schedule.html"),
            self._section(Section.VISIBILITY, "visibility", "Results", "_form_results.html"),
            *self._marks_sections(),
            self._section(Section.COMPUTING, "computing", "Computing", "_form_computing.html"),
            self._section(Section.LIMITS, "time-limits", "Time limits", "_form_limits.html"),
        ]

    @property
    def native_teams_note(self) -> str:
        if not (count := self.form.native_teams):
            return ""
        teams, each = ("1 team has", "The") if count == 1 else (f"{count} teams have", "Each")
        consequence = (
            "Such code can play only in a native tournament, which runs outside the sandbox."
            if self.form.offers_native
            else f"{each} team will use its most recent compatible submission, if it has one."
        )
        return (
            f"{teams} submitted code that needs a Python package that the sandbox does not"
            f" provide. {consequence}"
        )

    @cached_property
    def _rows(self) -> dict[Section, list[SettingRow]]:
        """The advanced fields of each section, in the order of the table of settings."""
        rows: dict[Section, list[SettingRow]] = {section: [] for section in Section}
        for name, setting in SETTINGS.items():
            if name in self.form.fields and name not in _PLACED_BY_THE_PAGE:
                rows[setting.section].append(SettingRow(self.form, setting))
        return rows

    def _has_errors(self, section: Section) -> bool:
        names = [row.setting.name for row in self._rows[section]]
        return bool(self.form.errors.keys() & {*names, *_OTHER_ADVANCED_FIELDS.get(section, ())})

    def _section(self, section: Section, key: str, title: str, file: str) -> FoldedSection:
        template = f"tournaments/{file}"
        return FoldedSection(key, title, template, self._has_errors(section), self._rows[section])

    def _marks_sections(self) -> list[FoldedSection]:
        if self.marks is None:
            return []
        template, has_errors = "tournaments/_form_marks.html", self.marks.has_advanced_errors
        return [FoldedSection("grading", "Marks", template, has_errors, css_class="more if-graded")]
