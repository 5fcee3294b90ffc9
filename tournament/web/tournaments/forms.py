"""Forms for setting up a tournament and removing a team from it."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Any

from django import forms
from django.core import signing
from django.core.exceptions import ValidationError
from django.db.models import QuerySet
from django.utils.functional import cached_property

from tournament.classroom.grades.grading_texts import plans
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.problems import Plan
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import AnyCourse, key_of
from tournament.domain.games.comparison import GameFields
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.formats import RankedBy, Schedule, System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.seed_sources import default_source
from tournament.domain.tournaments.settings_table import (
    GAME,
    KNOCKOUT,
    LIMITS,
    MAX_ROUNDS,
    SCORING,
    SETTINGS,
    Backend,
)
from tournament.pipeline.errors import backend_unavailable_message
from tournament.pipeline.planning.seeding import seed_teams
from tournament.pipeline.planning.setting_choices import SettingChoices, stored_settings, with_mazes
from tournament.pipeline.planning.setting_validation import SCHEDULE, validate
from tournament.pipeline.planning.worst_case import WorstCase
from tournament.web.grades.late_rate_form import LateRateForm, is_edited_with_window
from tournament.web.tournaments.release_fields import AT_ONCE, UNLESS_GRADED, ReleaseFields
from tournament.web.tournaments.setting_fields import form_field

ALL, CHOSEN, WITH_BASELINES = "all", "chosen", "baselines"
GAME_CHANGED = (
    "The course's game changed while you were editing. Settings that matched the earlier game"
    " now match the new one."
)
_GAME_SALT = "tournament.form.game"


class TournamentForm(ReleaseFields):
    """The settings that an instructor chooses before the start.

    `initial` has settings as `stored_settings` returns them.
    """

    use_required_attribute = False  # a browser cannot point to an empty field that is folded away

    field = forms.ChoiceField(
        label="Participants",
        choices={
            ALL: "All teams with an active submission, and all baselines",
            WITH_BASELINES: "All teams with an active submission, and selected baselines",
            CHOSEN: "Selected teams only",
        },
        widget=forms.RadioSelect,
    )
    # The course's game when the page was loaded.
    game = forms.CharField(required=False, widget=forms.HiddenInput)
    own_settings: Mapping[str, Any] = {}
    """The settings that a subclass handles itself, each with a fixed value or None."""

    def __init__(
        self,
        data: Mapping[str, Any] | None = None,
        *,
        tournament: Tournament | None = None,
        course: AnyCourse,
        initial: Mapping[str, Any] | None = None,
    ) -> None:
        earlier = stored_settings(tournament) if tournament else dict(initial or {})
        shown: dict[str, Any] = {"field": _participants(earlier)}
        if not earlier.get("submissions_close_at"):  # the box matters once a deadline is entered
            shown["starts_itself"] = True
        super().__init__(data, initial=earlier | shown)
        self.tournament = tournament
        if (edited := self._edited()) and edited.hides_if_graded:
            self.initial["release"] = UNLESS_GRADED
            self.offer_release_by_grading()
        self.choices = SettingChoices(course, earlier)
        self.fields["game"].initial = signing.Signer(salt=_GAME_SALT).sign_object(
            vars(self.choices.game_fields), compress=True
        )
        self.game_warnings: list[str] = []
        for name, default in self.choices.defaults.items():
            if name not in self.own_settings and name not in self.choices.unavailable:
                self._add_field(name, default)

    def _add_field(self, name: str, default: Any) -> None:
        field = self.fields[name] = form_field(SETTINGS[name])
        if field.initial is None or name in GAME:
            field.initial = default
        if isinstance(field, forms.ChoiceField):
            field.choices = self.choices.offered[name]
        if name == "computed_by" and self.initial.get(name) not in self.choices.offered[name]:
            self.initial[name] = default

    @property
    def notes(self) -> list[str]:
        """Messages that explain what each sandbox backend is missing on this server."""
        return [backend_unavailable_message(one) for one in self.choices.backends if one.missing]

    @property
    def offers_native(self) -> bool:
        return Backend.NATIVE in self.choices.offered["backend"]

    @property
    def worst_case(self) -> WorstCase:
        """The worst-case running time. An invalid field counts with its initial value."""
        limits = {name: float(self.value(name)) for name in LIMITS}
        teams = self.choices.count_teams(**self._selected(self.value))
        jobs = Schedule(*map(self.value, SCHEDULE)).jobs(*teams)
        return WorstCase.of(jobs=jobs, length=int(self.value("length")), limits=limits)

    def suggested_rounds(self, system: str) -> int:
        """Return enough rounds to find a Swiss winner, or to play baselines on every layout."""
        if system == System.SWISS:
            return max(3, (self.choices.ready_teams[0] - 1).bit_length())
        layouts = len(self.choices.game_fields.layouts)
        return min(MAX_ROUNDS, -(-layouts // 2)) if system == System.BASELINES else 1

    @property
    def game_fields(self) -> GameFields:
        """The game settings entered in the form. An invalid field gives its initial value."""
        layouts, seeds = (self.value(name) or () for name in ("layouts", "mazes"))
        limits = {name: float(self.value(name)) for name in LIMITS}
        entered = {
            "rules": self.value("rules"),
            "length": int(self.value("length")),
            "limits": limits,
            "layouts": with_mazes(layouts, seeds, self.value("maze_dialect")),
        }
        return self._following(self.choices.game_fields.replaced(entered))

    def _following(self, entered: GameFields) -> GameFields:
        """Return `entered`, updated with changes to the course's game since the form was opened."""
        try:
            seen = signing.Signer(salt=_GAME_SALT).unsign_object(self.data.get("game") or "")
        except signing.BadSignature:
            return entered
        return entered.following(GameFields(**seen), self.choices.game_fields)

    @cached_property
    def native_teams(self) -> int:
        """The number of teams whose code can run only outside the sandbox."""
        if not Agent.objects.filter(native_only=True).exists():
            return 0
        return ready_agents(self.choices.course).filter(native_only=True).count()

    @property
    def seeding_notes(self) -> list[str]:
        """Warnings about the seeds, as they would be if the entered knockout started now."""
        if self.value("system") != System.KNOCKOUT:
            return []
        ready = Agent.objects.filter(state=AgentState.READY).values("team")
        seeding = seed_teams(self._proposal(), list(self.candidates().filter(pk__in=ready)))
        return seeding.notes

    def candidates(self) -> QuerySet[Team]:
        """Return the teams that the entered settings let take part."""
        return candidates(self._proposal(), self._selected(self.value)["teams"] or ())

    @cached_property
    def gradings(self) -> list[Grading]:
        """The edited tournament's gradings and, for a run, the gradings of its series."""
        edited = self._edited()
        series = self.tournament.series if self.tournament else None
        return [one for source in (edited, series) if source for one in source.gradings.all()]

    @cached_property
    def rate_forms(self) -> list[LateRateForm]:
        """The late penalties of the edited tournament's own gradings, which `save_rates` saves."""
        edited, data = self._edited(), self.data if self.is_bound else None
        own = [one for one in self.gradings if (one.tournament or one.series) == edited]
        return [LateRateForm(data, grading=one) for one in own if is_edited_with_window(one)]

    def is_valid(self) -> bool:
        return super().is_valid() and not any(one.errors for one in self.rate_forms)

    def save_rates(self) -> None:
        for one in self.rate_forms:
            one.save()

    def places(self) -> list[int]:
        return plans.places_of(self._proposal(), self.candidates())

    def marks_plan(self) -> Plan:
        return plans.plan_for(self._proposal(), self.candidates())

    def _proposal(self) -> Tournament:
        selected, is_knockout = self._selected(self.value), self.value("system") == System.KNOCKOUT
        return Tournament(
            course_id=key_of(self.choices.course),
            series_id=self.tournament.series_id if self.tournament else None,
            system=self.value("system"),
            ranked_by=RankedBy.PAIRINGS if is_knockout else self.value("ranked_by"),
            seeded_from=(self.cleaned_data if self.is_bound else self.initial).get(
                "seeded_from", ""
            ),
            top=self.value("top"),
            third_place=bool(self.value("third_place")),
            secret=secrets.token_hex(),  # No note depends on the outcome of a random choice.
            all_ready=not selected["teams"],
            baselines=selected["baselines"],
        )

    def value(self, name: str) -> Any:
        """Return a field's cleaned value. An empty or invalid mandatory field gives its initial."""
        if not self.is_bound:
            return self[name].initial
        self.errors  # noqa: B018 - validates, unless validation is under way
        given, setting = self.cleaned_data.get(name), SETTINGS.get(name)
        may_be_empty = setting.default is None if setting else name == "publish_weekday"
        return self[name].initial if given in (None, "") and not may_be_empty else given

    @property
    def releases_at_once(self) -> bool:
        choice, is_public = str(self.value("release")), str(self.value("results")) == "public"
        return choice == AT_ONCE or (choice == UNLESS_GRADED and is_public)

    def drop_errors_for_preview(self) -> None:
        self.errors.clear()

    def warnings_about_dates(self) -> list[str]:
        return []

    def _selected(self, value_of: Any) -> dict[str, list[int] | None]:
        """Return the selected `teams` and `baselines`. A list that the form hides becomes None."""
        return {
            name: (value_of(name) or []) if value_of("field") == participants else None
            for name, participants in (("teams", CHOSEN), ("baselines", WITH_BASELINES))
        }

    def clean(self) -> dict[str, Any]:
        data = self.cleaned_data
        given = {**data, **self._selected(data.get), **self.own_settings}
        given |= {name: self.value(name) for name in (*SCHEDULE, *SCORING)}
        # The page hides the fields that the format does not use.
        is_knockout = given["system"] == System.KNOCKOUT
        given |= dict.fromkeys(["rounds", "late_hours", *SCORING] if is_knockout else KNOCKOUT)
        if given["ranked_by"] == RankedBy.SCORE:
            given |= dict.fromkeys(SCORING[1:])
        given["results"] = self.chosen_results
        is_new = not (self.tournament or self.own_settings)
        if is_new and given.get("seeded_from") == default_source(key_of(self.choices.course)):
            given["seeded_from"] = None
        if "starts_itself" not in self.own_settings:
            given["starts_itself"] = bool(
                data.get("submissions_close_at") and data["starts_itself"]
            )
        skip = {*self.errors, *(name for name, one in self.own_settings.items() if one is None)}
        try:
            self._values = validate(given, self.choices, draft=self.tournament, skip=skip)
        except ValidationError as error:
            self.add_error(None, error)
        else:
            self._follow_game()
        self.check_release()
        if not self.errors and (edited := self._edited()):
            field = "system" if is_knockout else "field"
            for message in plans.lost_marks(edited, self.marks_plan()):
                self.add_error(field, message)
        return self.cleaned_data

    def _follow_game(self) -> None:
        entered = self.choices.game_fields.replaced(self._values)
        if (updated := self._following(entered)) != entered:
            self._values |= vars(updated)
            self.game_warnings = [GAME_CHANGED]

    def _edited(self) -> Tournament | Series | None:
        return self.tournament

    def values(self) -> dict[str, Any]:
        """Return a valid form's arguments for `create_tournament` or `update_draft`."""
        return dict(self._values)


def _participants(settings: Mapping[str, Any]) -> str:
    if settings.get("teams") is not None:
        return CHOSEN
    return ALL if settings.get("baselines") is None else WITH_BASELINES


class RemoveEntryForm(forms.Form):
    state = forms.ChoiceField(
        choices=[("withdrawn", "Withdraw"), ("disqualified", "Disqualify")],
        widget=forms.HiddenInput,
    )
    reason = forms.CharField(max_length=200, required=False)
    runs = forms.ChoiceField(choices=[("one", "This run"), ("all", "All runs")], required=False)
