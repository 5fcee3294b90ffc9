"""The form for the rules by which results become marks."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import date
from decimal import Decimal
from typing import Any

from django import forms
from django.db.models import Q

from tournament.classroom.grades.missing_baselines import expected_baselines
from tournament.classroom.grades.models import PARTS, Grading
from tournament.classroom.series.models import Series
from tournament.core.number_parsing import format_number, parse_number
from tournament.core.plurals import counted
from tournament.domain.agents.models import BY_STRENGTH, Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.web.common.form_fields import FastCheckboxSelect
from tournament.web.common.number_fields import DecimalField, IntegerField

MAX_SCHEDULED_TOURNAMENTS = 14
MAX_BEST_RUNS = 100
FULL_MARKS = 100
RUN_FIELDS = ("best_runs", "first_day", "last_day")
_TABLE_PARTS = ("for_place", "for_points", "for_playing")
_ADVANCED = (
    "late_penalty",
    "late_penalty_cap",
    "first_day",
    "last_day",
    "absent_get_zero",
    "is_shown_to_students",
    "confidence",
    "nights",
    "for_baselines",
)
_BLANK_MEANS = dict.fromkeys((*PARTS, "late_penalty"), Decimal()) | {"best_runs": 1, "nights": 1}


def _rising_marks(teams: list[int]) -> list[list[Any]]:
    return [
        [team, str(max(1, round(FULL_MARKS * step / len(teams))))]
        for step, team in enumerate(teams, 1)
    ]


class _MarksField(DecimalField):
    """A field in which spaces alone count as blank."""

    def to_python(self, value: Any) -> Any:
        return super().to_python(value.strip() if isinstance(value, str) else value)


def _marks(label: str, help_text: str = "", **attrs: Any) -> DecimalField:
    return _MarksField(
        label=label,
        help_text=help_text,
        min_value=0,
        max_value=1000,
        decimal_places=2,
        required=False,
        widget=forms.TextInput(attrs={"placeholder": "0", **attrs}),
    )


def _part(label: str, help_text: str) -> DecimalField:
    return _marks(label, help_text, **{"data-marks": "part"})


def _percent(label: str, help_text: str) -> DecimalField:
    return DecimalField(
        label=label,
        help_text=help_text,
        min_value=0,
        max_value=100,
        decimal_places=2,
        required=False,
    )


def _day(label: str, help_text: str) -> forms.DateField:
    widget = forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d")
    return forms.DateField(label=label, help_text=help_text, required=False, widget=widget)


class MarksForm(forms.Form):
    """The rules of a grading. After validation, `settings` has the values for `schemes.save`.

    `run_days` has the dates of a repeating tournament, and may be assigned until validation. None
    means that the tournament runs once. A text field that a post lacks keeps the value in
    `grading`, because the forms of earlier releases had fewer fields.

    Marks are accepted only for the baselines that play. `expected` has their IDs if the tournament
    is being created, and otherwise they follow from `source`.
    """

    use_required_attribute = False

    for_place = _part("Rank", "All for first place, falling evenly to 0 for last.")
    for_points = _part("Tournament points", "In proportion to the points won.")
    for_playing = _part("Participation", "For every team that plays.")
    best_runs = IntegerField(
        label="Runs that count",
        help_text="The grade is the average of this many best runs.",
        min_value=1,
        max_value=MAX_BEST_RUNS,
        required=False,
    )
    late_penalty = _percent(
        "Late penalty per day (%)", "Of the maximum, for extra time that has a penalty."
    )
    late_penalty_cap = _percent("Highest late penalty (%)", "Leave blank for no limit.")
    first_day = _day("First graded day", "Earlier runs do not count.")
    last_day = _day("Last graded day", "Later runs do not count.")
    absent_get_zero = forms.BooleanField(
        label="Students who did not take part get 0",
        help_text="Otherwise, they get no grade. This includes withdrawn teams.",
        required=False,
    )
    is_shown_to_students = forms.BooleanField(
        label="Show these rules to students",
        help_text="They can then read the rules before you release any grade.",
        required=False,
    )
    confidence = IntegerField(
        label="Required confidence (%)",
        help_text="Leave blank to go by pairings won. With a number, it must be that certain that"
        " the team is stronger than the baseline.",
        min_value=50,
        max_value=99,
        required=False,
    )
    nights = IntegerField(
        label="Runs to compare with baselines",
        help_text="More than 1 adds the submission's pairings in earlier runs.",
        min_value=1,
        max_value=MAX_SCHEDULED_TOURNAMENTS,
        required=False,
    )
    for_baselines = _part(
        "Marks shared among baselines",
        "Added to the total. Each ticked baseline that a team beats earns an equal share.",
    )

    def __init__(
        self,
        data: Any,
        *,
        grading: Grading,
        prefix: str | None = None,
        run_days: Iterable[date] | None = None,
        expected: Collection[int] | None = None,
    ) -> None:
        super().__init__(data, initial=forms.model_to_dict(grading), prefix=prefix)
        self.grading, self.run_days = grading, run_days
        self.source: Tournament | Series | None = grading.tournament or grading.series
        self.expected = expected
        self.settings: dict[str, Any] = {}
        for name in (*PARTS, "late_penalty"):
            self.initial[name] = self.initial[name] or None
        self._add_baseline_fields()
        if grading.pk is None:
            playing = self._playing_baselines()
            self.initial["baselines"] = grading.baselines or playing
            if not grading.most:
                self._suggest_marks(playing)

    def _playing_baselines(self) -> list[int]:
        """Return the offered baselines that can earn marks, weakest first."""
        expected = self.expected
        if expected is None and self.source and self.baseline_names:
            expected = expected_baselines(self.source)
        return [team for team in self.baseline_names if expected is None or team in expected]

    def _suggest_marks(self, baselines: list[int]) -> None:
        for team, marks in _rising_marks(baselines):
            self.initial[f"threshold_{team}"] = Decimal(marks)
        if not baselines:
            self.initial["for_points"] = FULL_MARKS

    def _add_baseline_fields(self) -> None:
        grading, tournament = self.grading, self.grading.tournament
        offered = Q(pk__in=[*grading.baselines, *grading.threshold_marks])
        if tournament and tournament.started_at:
            offered |= Q(pk__in=tournament.entries.values("team"))
        else:
            offered |= Q(retired=False)
        teams = Team.objects.filter(offered, course=grading.course_id, is_baseline=True)
        self.baseline_names = dict(teams.order_by(*BY_STRENGTH).values_list("pk", "name"))
        if not (self.baseline_names and (grading.nights > 1 or (tournament and tournament.night))):
            del self.fields["nights"]
        if not self.baseline_names:
            del self.fields["for_baselines"], self.fields["confidence"]
            return
        self.fields["baselines"] = forms.TypedMultipleChoiceField(
            label="Baselines that share these marks",
            choices=self.baseline_names,
            coerce=int,
            required=False,
            widget=FastCheckboxSelect,
        )
        for team, name in self.baseline_names.items():
            self.fields[f"threshold_{team}"] = _marks(f"Beats {name}", **{"data-marks": "baseline"})
            self.initial[f"threshold_{team}"] = grading.threshold_marks.get(team)
        if tournament and tournament.system == System.BASELINES:
            self.fields[
                "confidence"
            ].help_text += (
                " Winning 3\N{EN DASH}0 in matches gives 93%, and 2\N{EN DASH}1 gives 68%."
            )

    def parts(self) -> list[forms.BoundField]:
        return [self[name] for name in _TABLE_PARTS]

    def thresholds(self) -> list[forms.BoundField]:
        return [self[f"threshold_{team}"] for team in self.baseline_names]

    def total(self) -> str:
        """Return the highest possible grade, formatted for display."""
        parts, thresholds = (
            [parse_number(str(field.value())) or Decimal() for field in fields]
            for fields in ([self[name] for name in PARTS if name in self.fields], self.thresholds())
        )
        return format_number(sum(parts, max(thresholds, default=Decimal())))

    @property
    def has_advanced_values(self) -> bool:
        """Whether *Advanced* must be open, because it has an error or a value that was chosen."""
        fields = [self[name] for name in _ADVANCED if name in self.fields]
        return "baselines" in self.errors or any(
            field.errors or str(field.value() or "") not in ("", str(_BLANK_MEANS.get(field.name)))
            for field in fields
        )

    def was_posted(self, name: str) -> bool:
        return self.add_prefix(name) in self.data

    def uses_runs(self) -> bool:
        return self.run_days is not None

    def clean_late_penalty_cap(self) -> Decimal | None:
        cap: Decimal | None = self.cleaned_data["late_penalty_cap"]
        if cap == 0:
            raise forms.ValidationError("Enter more than 0, or leave this blank for no limit.")
        return cap

    def clean(self) -> None:
        data = self.cleaned_data
        if not self.uses_runs():
            for name in RUN_FIELDS:
                data.pop(name, None)
                self.errors.pop(name, None)
        self._fill_in_blanks()
        if data.get("for_baselines") and not data.get("baselines"):
            self.add_error("baselines", "Choose at least one baseline.")
        if self.errors:
            return
        thresholds = {
            team: worth for team in self.baseline_names if (worth := data[f"threshold_{team}"])
        }
        self.settings = {
            "for_baselines": 0,
            **{name: value for name, value in data.items() if hasattr(self.grading, name)},
            "thresholds": [[team, format_number(worth)] for team, worth in thresholds.items()],
        }
        if not (thresholds or any(map(data.get, PARTS))):
            self.add_error("for_points", "Give more than 0 marks for at least one row.")
        if self.run_days is not None:
            self._check_runs(set(self.run_days))
        if not (isinstance(self.source, Tournament) and self.source.started_at):
            self._check_baselines_play(thresholds)

    def _check_baselines_play(self, thresholds: Iterable[int]) -> None:
        uses = [(f"threshold_{team}", team) for team in thresholds]
        if self.settings["for_baselines"]:
            uses += [("baselines", team) for team in self.settings["baselines"]]
        playing = self._playing_baselines() if uses else []
        for field, team in uses:
            if team not in playing:
                name = self.baseline_names[team]
                self.add_error(
                    field, f"{name} does not play in this tournament, so it can earn no marks."
                )

    def _fill_in_blanks(self) -> None:
        data, marks = self.cleaned_data, self.grading.threshold_marks
        stored = forms.model_to_dict(self.grading)
        stored |= {f"threshold_{team}": marks.get(team) for team in self.baseline_names}
        for name in data.keys() & stored.keys():
            is_text = isinstance(self.fields[name], forms.IntegerField | forms.DateField)
            if is_text and not self.was_posted(name):
                data[name] = stored[name]
            if data[name] is None:
                data[name] = _BLANK_MEANS.get(name)

    def _check_runs(self, days: set[date]) -> None:
        data = self.cleaned_data
        first, last = data["first_day"] or date.min, data["last_day"] or date.max
        runs = sum(first <= day <= last for day in days)
        if last < first:
            self.add_error("last_day", "The last day must not be before the first day.")
        elif runs < data["best_runs"]:
            period = " on the graded days" if runs < len(days) else ""
            self.add_error("best_runs", f"The tournament has only {counted(runs, 'run')}{period}.")
