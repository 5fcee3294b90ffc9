"""The arrangement of the tournament form's fields, for `tournaments/_form.html`.

The form for a new tournament shows only the settings that most people choose. The others are hidden
fields, unless they differ from their defaults, for example in a copied tournament.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby

from django.forms import BoundField, Form

from tournament.core.plurals import listed
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.settings_table import (
    GAME,
    IN_SECTION,
    SETTINGS,
    Kind,
    Section,
)
from tournament.web.common.form_fields import posted_texts
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import ALL, TournamentForm

OWN_GAME = "game"
"""The value of `preview` that asks for the fields of the game."""
MAX_DATES = 20
_NUMBERS = (Kind.INTEGER, Kind.SECONDS, Kind.POINTS)
_FORMAT = IN_SECTION[Section.FORMAT]
_RARE = {
    "Points": IN_SECTION[Section.POINTS],
    "Teams": ("field", *IN_SECTION[Section.TEAMS]),
    "Schedule": (*IN_SECTION[Section.SCHEDULE], "also"),
    "Results": (*IN_SECTION[Section.RESULTS], "release_all_at"),
    "Computing": IN_SECTION[Section.COMPUTING],
}
_CSS_CLASSES = {"Points": "of-points", "release_all_at": "if-weekly"}


@dataclass(frozen=True)
class SettingRow:
    """One field of the tournament form, with any extra help that is shown after it."""

    form: TournamentForm
    name: str

    @property
    def field(self) -> BoundField:
        return self.form[self.name]

    @property
    def is_number(self) -> bool:
        return self.name in SETTINGS and SETTINGS[self.name].kind in _NUMBERS

    @property
    def css_class(self) -> str:
        own = SETTINGS[self.name].css_class if self.name in SETTINGS else ""
        own = _CSS_CLASSES.get(self.name, own)
        if not self.field.use_fieldset:
            return own
        return f"choices {own}" + " choices-one" * (self.field.widget_type == "radioselect")

    @property
    def lacks_baselines(self) -> bool:
        return self.name == "baselines" and not self.form.choices.offered["baselines"]

    @property
    def warnings(self) -> list[str]:
        return self.form.notes if self.name == "backend" else []


@dataclass(frozen=True)
class FoldedSection:
    title: str
    rows: Sequence[SettingRow]
    is_open: bool

    @property
    def id(self) -> str:
        return self.title.lower()

    @property
    def css_class(self) -> str:
        return _CSS_CLASSES.get(self.title, "")

    @property
    def groups(self) -> list[tuple[bool, list[SettingRow]]]:
        """The rows in consecutive groups, as pairs of (whether the fields are numbers, rows)."""
        return [(key, list(rows)) for key, rows in groupby(self.rows, lambda row: row.is_number)]


@dataclass(frozen=True)
class FormLayout:
    """Decides which form sections are shown or expanded. `marks` is None when editing."""

    form: TournamentForm
    marks: MarksForm | None = None
    is_preview: bool = False

    @property
    def repeats(self) -> bool:
        return isinstance(self.form, SeriesForm)

    @property
    def is_new_knockout(self) -> bool:
        """True if the form creates a knockout, which only a preset can choose at this stage."""
        return self.marks is not None and self.form.value("system") == System.KNOCKOUT

    @property
    def has_knockout_fields(self) -> bool:
        return self.marks is None or self.is_new_knockout

    @property
    def series_rate(self) -> str:
        """A read-only sentence on the late penalty that a run gets from its series, or ""."""
        run = self.form.tournament
        is_graded = any(one.series_id for one in self.form.gradings)
        return rate_sentence(run) if run and is_graded else ""

    @property
    def dates(self) -> str:
        days = self.form.run_days if isinstance(self.form, SeriesForm) else []
        return f"Runs: {listed([f'{day:%-d %b}' for day in days], MAX_DATES)}." if days else ""

    @property
    def suggested_rounds(self) -> str:
        """JSON for the script that fills in *Rounds* when the format changes."""
        return json.dumps({one: self.form.suggested_rounds(one) for one in System.values})

    @property
    def form_with_errors(self) -> Form | None:
        """The form whose errors are listed at the top. A preview lists none."""
        if self.is_preview:
            return None
        return next(
            (one for one in (self.form, self.marks, *self.form.rate_forms) if one and one.errors),
            None,
        )

    @cached_property
    def has_own_game(self) -> bool:
        form = self.form
        return self._edits_game or bool(form.game_fields.differences(form.choices.game_fields))

    @property
    def _edits_game(self) -> bool:
        return self.form.data.get("preview") == OWN_GAME or bool(self.form.errors.keys() & GAME)

    @cached_property
    def sections(self) -> list[FoldedSection]:
        errors = self.form.errors.keys()
        shown = {} if self.is_new_knockout and not errors & _FORMAT else {"Format": _FORMAT}
        shown |= {
            title: names
            for title, names in _RARE.items()
            if self.marks is None or any(map(self._is_set, names))
        }
        found = [
            FoldedSection(title, self._rows(names), bool(errors & names))
            for title, names in shown.items()
        ]
        if self.has_own_game:
            found.append(FoldedSection("Game", self._rows(GAME), self._edits_game))
        return found

    @property
    def hidden_values(self) -> list[tuple[str, str]]:
        names = [*_FORMAT, *GAME, *(name for names in _RARE.values() for name in names)]
        names += ["late_hours"] if self.is_new_knockout else []
        shown = {row.name for section in self.sections for row in section.rows}
        rows = (row for row in self._rows(names) if row.name not in shown)
        return [(row.name, text) for row in rows for text in posted_texts(row.field)]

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

    def _rows(self, names: Sequence[str]) -> list[SettingRow]:
        return [SettingRow(self.form, name) for name in names if name in self.form.fields]

    def _is_set(self, name: str) -> bool:
        if name not in self.form.fields:
            return False
        usual = {"field": ALL, "starts_itself": True}.get(
            name, self.form.choices.defaults.get(name)
        )
        field = self.form[name]
        return bool(field.errors) or field.field.has_changed(usual, field.value())
