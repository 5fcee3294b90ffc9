"""The form for defining a grading scheme."""

from __future__ import annotations

from datetime import date
from decimal import Decimal
from typing import Any

from django import forms
from django.db.models import Q

from tournament.classroom.grades.models import PARTS, Grading
from tournament.classroom.grades.schemes import version_of
from tournament.classroom.series.models import Series
from tournament.core.number_parsing import format_number, parse_number
from tournament.core.plurals import counted
from tournament.domain.accounts.names import clean_title
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.web.common.form_fields import FastCheckboxSelect
from tournament.web.common.number_fields import DecimalField, IntegerField

MAX_SCHEDULED_TOURNAMENTS = 14
MAX_BEST_RUNS = 100
_SERIES_FIELDS = ("best_runs", "first_day", "last_day")
Source = Tournament | Series | None


class _PartField(DecimalField):
    """Points for one part of a grading scheme. A blank field means 0."""

    def to_python(self, value: Any) -> Any:
        return super().to_python(value.strip() or "0" if isinstance(value, str) else value)


def _part(label: str, help_text: str) -> DecimalField:
    return _PartField(
        label=label, help_text=help_text, min_value=0, max_value=1000, decimal_places=2
    )


def _day(label: str, help_text: str) -> forms.DateField:
    widget = forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d")
    return forms.DateField(label=label, help_text=help_text, required=False, widget=widget)


def _key(source: Source) -> str:
    return f"{source._meta.model_name}-{source.pk}" if source else ""


class GradingForm(forms.Form):
    """The settings of a grading scheme. After validation, `settings` has the values to save.

    The form of earlier releases had no `seen` field. A post without that field changes only the
    optional settings that it contains.
    """

    use_required_attribute = False  # a part may be left blank

    seen = forms.CharField(widget=forms.HiddenInput, required=False)
    name = forms.CharField(max_length=60)
    for_baselines = _part(
        "Baselines beaten", "Each chosen baseline that a team beats earns an equal share."
    )
    for_place = _part(
        "Rank", "Marks decrease with rank, from full marks for first place to 0 for last place."
    )
    for_points = _part(
        "Tournament points",
        "Marks are proportional to the points that the team won in the tournament.",
    )
    for_playing = _part("Participation", "Full marks for every team that took part.")
    confidence = IntegerField(
        label="Required confidence (%)",
        help_text="How certain it must be that a team is stronger than a baseline, on the layouts"
        " played, for the baseline to count as beaten.",
        min_value=50,
        max_value=99,
    )
    nights = IntegerField(
        label="Number of scheduled tournaments to include",
        help_text="Enter 1 to use only this tournament, or more to include earlier ones in the"
        " series. The more matches a submission has played, the more reliably it can be"
        " compared with the baselines.",
        min_value=1,
        max_value=MAX_SCHEDULED_TOURNAMENTS,
    )
    absent_get_zero = forms.BooleanField(
        label="Students who did not take part get 0",
        help_text="Otherwise, these students get no grade. This includes withdrawn teams.",
        required=False,
    )
    is_shown_to_students = forms.BooleanField(
        label="Show these rules to students",
        help_text="Students can read the rules on their grades page before any grade is published.",
        required=False,
    )
    late_penalty = DecimalField(
        label="Late penalty per day (%)",
        help_text="A percentage of the maximum, deducted for each started day that a submission is"
        " late. It applies only to extensions that were granted with a late penalty.",
        min_value=0,
        max_value=100,
        decimal_places=2,
        required=False,
    )
    best_runs = IntegerField(
        label="Runs that count",
        help_text="The grade is the average of the best runs. A missed run is worth 0.",
        min_value=1,
        max_value=MAX_BEST_RUNS,
        required=False,
    )
    first_day = _day("First day", "Earlier runs are ignored.")
    last_day = _day("Last day", "Later runs are ignored.")

    def __init__(self, data: Any, *, grading: Grading) -> None:
        super().__init__(data, initial=forms.model_to_dict(grading))
        self.grading = grading
        self.settings: dict[str, Any] = {}
        self.initial["seen"] = version_of(grading) if grading.pk else ""
        self.initial["late_penalty"] = grading.late_penalty or None
        self._add_source_field()
        self._add_baseline_fields()
        if grading.pk is None and not grading.most:
            self.initial["baselines"] = list(self.baseline_names)
            self.initial["for_baselines" if self.baseline_names else "for_points"] = 100

    def _add_source_field(self) -> None:
        grading, course = self.grading, self.grading.course
        current = grading.tournament or grading.series
        usable = ~Q(state=TournamentState.CANCELLED) | Q(pk=grading.tournament_id)
        groups: dict[str, list[Tournament | Series]] = {
            "Best runs of a series": list(course.series.all()),
            "One tournament": list(course.tournaments.filter(usable)),
        }
        self.sources = {_key(one): one for group in groups.values() for one in group}
        choices: list[tuple[str, Any]] = [("", "Choose later")]
        choices += [
            (title, [(_key(one), one.name) for one in group])
            for title, group in groups.items()
            if group
        ]
        self.initial["source"] = _key(current)
        self.fields["source"] = forms.ChoiceField(
            label="Results to grade",
            choices=choices,
            required=False,
            disabled=bool(grading.published_at),
            help_text="Grades have been published. To grade other results, copy the scheme."
            if grading.published_at
            else "",
            error_messages={"invalid_choice": "This tournament has been cancelled or deleted."},
        )
        if not groups["Best runs of a series"] or (grading.published_at and not grading.series):
            for name in _SERIES_FIELDS:
                del self.fields[name]

    def _add_baseline_fields(self) -> None:
        grading, tournament = self.grading, self.grading.tournament
        offered = Q(pk__in=[*grading.baselines, *grading.threshold_marks])
        if tournament and tournament.started_at:
            offered |= Q(pk__in=tournament.entries.values("team"))
        else:
            offered |= Q(retired=False)
        teams = Team.objects.filter(offered, course=grading.course_id, is_baseline=True)
        self.baseline_names = dict(teams.order_by("pk").values_list("pk", "name"))
        if not (self.baseline_names and (grading.nights > 1 or (tournament and tournament.night))):
            del self.fields["nights"]
        if not self.baseline_names:
            del self.fields["for_baselines"], self.fields["confidence"]
            return
        self.fields["baselines"] = forms.TypedMultipleChoiceField(
            label="Baselines to beat",
            help_text="These baselines share the marks for “Baselines beaten”.",
            choices=self.baseline_names,
            coerce=int,
            required=False,
            widget=FastCheckboxSelect,
        )
        for team, name in self.baseline_names.items():
            self.fields[f"threshold_{team}"] = DecimalField(
                label=f"Beats {name}", min_value=0, max_value=1000, decimal_places=2, required=False
            )
            self.initial[f"threshold_{team}"] = grading.threshold_marks.get(team)
        if tournament and tournament.system == System.BASELINES:
            self.fields["confidence"].help_text += (
                " Only the team's own matches against that baseline count. For example, winning"
                " 3\N{EN DASH}0 gives 93%, and winning 2\N{EN DASH}1 gives 68%."
            )

    def parts(self) -> list[forms.BoundField]:
        return [self[name] for name in PARTS if name in self.fields]

    def thresholds(self) -> list[forms.BoundField]:
        return [self[f"threshold_{team}"] for team in self.baseline_names]

    def series_fields(self) -> list[forms.BoundField]:
        return [self[name] for name in _SERIES_FIELDS if name in self.fields]

    def total(self) -> str:
        """Return the highest possible grade, formatted for display."""
        parts, thresholds = (
            [parse_number(str(field.value())) or Decimal() for field in fields]
            for fields in (self.parts(), self.thresholds())
        )
        return format_number(sum(parts, max(thresholds, default=Decimal())))

    def clean_name(self) -> str:
        return clean_title(self.cleaned_data["name"], max_length=60)

    def clean_late_penalty(self) -> Decimal:
        return self.cleaned_data["late_penalty"] or Decimal()

    def clean_best_runs(self) -> int:
        return self.cleaned_data["best_runs"] or 1

    def clean(self) -> None:
        data, grading = self.cleaned_data, self.grading
        if data.get("for_baselines") and not data.get("baselines"):
            self.add_error("baselines", "Choose at least one baseline.")
        if self.errors:
            return
        if "seen" not in self.data:
            optional = ("source", "is_shown_to_students", "late_penalty", *_SERIES_FIELDS)
            data |= {name: self.initial[name] for name in optional if name not in self.data}
            data["late_penalty"] = self.clean_late_penalty()
        posted = [field for field in self.thresholds() if field.name in self.data]
        marks = {field.name: field.initial for field in self.thresholds()}
        marks |= {field.name: data[field.name] for field in posted}
        thresholds = {
            team: worth for team in self.baseline_names if (worth := marks[f"threshold_{team}"])
        }
        if not (thresholds or any(map(data.get, PARTS))):
            self.add_error(
                "for_points", "At least one part of the grade must be worth more than 0 points."
            )
        source = self.sources.get(data["source"])
        self.settings = {
            "for_baselines": 0,
            **{name: value for name, value in data.items() if hasattr(grading, name)},
            "thresholds": [[team, format_number(worth)] for team, worth in thresholds.items()],
            "tournament": source if isinstance(source, Tournament) else None,
            "series": source if isinstance(source, Series) else None,
        }
        if isinstance(source, Series):
            self._check_runs(source, data["first_day"] or date.min, data["last_day"] or date.max)
        elif source and source.started_at:
            self._check_baselines_played(source, list(thresholds))

    def _check_runs(self, series: Series, first: date, last: date) -> None:
        held = series.nights.exclude(night=None).values_list("night", flat=True)
        runs = sum(bool(day and first <= day <= last) for day in {*series.days, *held})
        if last < first:
            self.add_error("last_day", "The last day must not be before the first day.")
        elif runs < self.cleaned_data["best_runs"]:
            self.add_error(
                "best_runs", f"The series has only {counted(runs, 'run')} in this period."
            )

    def _check_baselines_played(self, tournament: Tournament, thresholds: list[int]) -> None:
        played = set(tournament.entries.values_list("team", flat=True))
        chosen = self.cleaned_data["baselines"] if self.settings["for_baselines"] else []
        uses = [("baselines", team) for team in chosen]
        uses += [(f"threshold_{team}", team) for team in thresholds]
        for field, team in uses:
            if team not in played:
                self.add_error(field, f"{self.baseline_names[team]} did not play in {tournament}.")
