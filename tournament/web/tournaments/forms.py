"""Forms for setting up a tournament and removing a team from it."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.conf import settings
from django.core.exceptions import ValidationError
from django.db.models import Count, Exists, OuterRef, Q
from django.utils import timezone
from django.utils.functional import cached_property

from pacman_engine.layout import Layout
from tournament.core.database.folding import Folded
from tournament.core.sandbox_backends import BackendStatus, offered_backends
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.agents.models import PLAYS, Agent, Team
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import FIRST, AnyCourse
from tournament.domain.layouts.selectors import offered_layouts
from tournament.domain.tournaments.formats import Schedule, System
from tournament.domain.tournaments.labels import computed_by_choices
from tournament.domain.tournaments.models import (
    GRANTED,
    MAX_NAME,
    Backend,
    Tournament,
)
from tournament.pipeline.errors import (
    AWAITING_TEAMS,
    NO_BASELINE,
    backend_unavailable_message,
    size_error,
)
from tournament.pipeline.planning.worst_case import WorstCase
from tournament.web.tournaments.tournament_fields import (
    ALL,
    CHOSEN,
    DEFAULTS,
    WITH_BASELINES,
    TournamentFields,
)
from tournament.web.tournaments.visibility_form import initial_visibility

MAX_MAZES = 20
MAX_SEED = 10**9
# A deadline further in the past than this is rejected as a typo if the start is automatic.
MAX_DEADLINE_AGE = timedelta(days=30)
SCHEDULE = ("system", "rounds", "group_size", "finalists")
REMOVABLE_FIELDS = ("submissions_close_at", "starts_itself", "computed_by")
LIMITS = ("startup", "move", "warning", "warnings", "total")
BACKENDS = {
    Backend.WASM: "Sandbox: fully isolated, and gives the same result on every computer",
    Backend.NATIVE: "Native: only for agents that need packages such as torch (numpy also works"
    " in the sandbox). A re-run may give a different result",
    Backend.PROCESS: "Light isolation: ordinary processes with resource limits. Use only for code"
    " that you trust",
}


class TournamentForm(TournamentFields):
    """All the tournament settings that an instructor chooses before the start."""

    def __init__(
        self,
        *args: Any,
        tournament: Tournament | None = None,
        course: AnyCourse = FIRST,
        **kwargs: Any,
    ) -> None:
        self.course = tournament.course_id if tournament else course
        self.tournament = tournament
        kwargs["initial"] = kwargs.get("initial") or initial_data(tournament)
        super().__init__(*args, **kwargs)
        self.backend_statuses = offered_backends()
        self._set_up_computed_by()
        self.fields["backend"].choices = [  # type: ignore[attr-defined]
            (one.name, BACKENDS[one.name]) for one in self.backend_statuses if _can_be_chosen(one)
        ]
        # Include teams whose first submission is still being checked. It may be ready by the start.
        has_submitted = Q(agents__state__in=[AgentState.READY, AgentState.CHECKING])
        has_submitted |= Q(pk__in=self.initial.get("teams", ()))
        teams = (
            Team.objects.filter(has_submitted, course=self.course)
            .distinct()
            .order_by(Folded("name"), "pk")
        )
        self.fields["teams"].queryset = teams  # type: ignore[attr-defined]
        rows = list(teams.values_list("pk", "name", "is_baseline"))
        self.fields["teams"].widget.choices = [row[:2] for row in rows]
        self.fields["baselines"].choices = [row[:2] for row in rows if row[2]]
        layouts = offered_layouts(keep=self.initial.get("layouts", ()), course=self.course)
        self.fields["layouts"].choices = [  # type: ignore[attr-defined]
            (layout.name, _layout_label(layout)) for layout in layouts
        ]
        if tournament is None:
            self.initial.setdefault("layouts", [layout.name for layout in layouts])

    def _set_up_computed_by(self) -> None:
        offered = computed_by_choices()
        if not offered:
            del self.fields["computed_by"]
            return
        field = self.fields["computed_by"]
        field.choices = list(offered.items())  # type: ignore[attr-defined]
        if self.get_initial_for_field(field, "computed_by") not in offered:
            self.initial["computed_by"] = next(iter(offered))

    @property
    def notes(self) -> list[str]:
        """Messages that explain what each sandbox backend is missing on this server."""
        return [backend_unavailable_message(one) for one in self.backend_statuses if one.missing]

    @property
    def offers_native(self) -> bool:
        return any(one.name == Backend.NATIVE and one.complete for one in self.backend_statuses)

    @property
    def has_limit_errors(self) -> bool:
        return any(self[name].errors for name in LIMITS)

    @property
    def worst_case(self) -> WorstCase:
        """The tournament's worst-case running time, calculated from the values in the form.

        If a field does not contain a valid number, its initial value is used instead.
        """
        limits = {name: self._number(name) for name in LIMITS}
        jobs, length = self._schedule().jobs(*self._teams()), int(self._number("length"))
        return WorstCase.of(jobs=jobs, length=length, limits=limits)

    @cached_property
    def ready_teams(self) -> tuple[int, int]:
        """`(number of student teams, number of baseline teams)` that are ready to play in the
        sandbox.

        A baseline team is a reference opponent that the course provides.
        """
        ready = Agent.objects.filter(state=AgentState.READY, native_only=False)
        has_one = Exists(ready.filter(team=OuterRef("pk")))
        teams = Team.objects.filter(PLAYS, has_one, course=self.course).order_by()
        counts = dict(teams.values_list("is_baseline").annotate(Count("pk", distinct=True)))
        return counts.get(False, 0), counts.get(True, 0)

    @cached_property
    def native_teams(self) -> int:
        """The number of teams whose code can run only in native Python, not in the WebAssembly
        sandbox.
        """
        if not Agent.objects.filter(native_only=True).exists():
            return 0
        return ready_agents(self.course).filter(native_only=True).count()

    def _value(self, name: str) -> Any:
        given = self.cleaned_data.get(name) if self.is_bound else None
        return given or self.get_initial_for_field(self.fields[name], name)

    def _number(self, name: str) -> float:
        return float(self._value(name))

    def _schedule(self) -> Schedule:
        return Schedule(*map(self._value, SCHEDULE))

    def _teams(self) -> tuple[int, int]:
        """Return the numbers of student teams and of baseline opponents that the form selects."""
        if self["field"].value() == CHOSEN:
            chosen = set(map(str, self["teams"].value() or ()))
            baselines = chosen & {str(key) for key, _ in self.fields["baselines"].choices}
            return len(chosen - baselines), len(baselines)
        if self["field"].value() == WITH_BASELINES:
            return self.ready_teams[0], len(self["baselines"].value() or ())
        return self.ready_teams

    def _check_start(self, data: dict[str, Any]) -> None:
        """Validate the deadline and the number of teams for a tournament that starts automatically.

        These problems must be caught in the form, because no instructor reviews the tournament
        again before an automatic start.
        """
        if data.get("starts_itself") and data.get("submissions_close_at", True) is None:
            self.add_error("submissions_close_at", "An automatic start needs a deadline.")
        closes: datetime | None = data.get("submissions_close_at")
        if data.get("starts_itself") and closes and closes < timezone.now() - MAX_DEADLINE_AGE:
            self.add_error(
                "submissions_close_at",
                f"{closes:%-d %B %Y} has passed, so the tournament would start at once. Check the"
                " date, or turn off the automatic start.",
            )
        problem = size_error(self._schedule(), *self._teams())
        if data.get("starts_itself", True) and problem not in ("", NO_BASELINE, *AWAITING_TEAMS):
            self.add_error("system", problem)

    def _check_baselines(self, data: dict[str, Any]) -> None:
        """Add a form error if a baselines-only tournament lacks baselines or student teams.

        A draft for all teams and baselines that is started manually is accepted, because the
        instructor can still add a baseline to the course.
        """
        teams, baselines = self._teams()
        if data.get("field") == ALL:
            offered = [key for key, _ in self.fields["baselines"].choices]  # type: ignore[attr-defined]
            playing = Team.objects.filter(PLAYS, pk__in=offered)
            if data.get("starts_itself", True) and not playing.exists():
                self.add_error("system", NO_BASELINE)
        elif not baselines:
            self.add_error("system", NO_BASELINE)
        elif data.get("field") == CHOSEN and not teams and "teams" not in self.errors:
            self.add_error("teams", "Select at least one student team.")

    def _check_extensions(self, teams: Iterable[Team]) -> None:
        """Add a form error if the selected teams omit a team that has a deadline extension.

        Such a team would play even if it were not selected.
        """
        if self.tournament is None:
            return
        left_out = self.tournament.extensions.filter(GRANTED, outcome="").exclude(team__in=teams)
        if names := ", ".join(left_out.values_list("team__name", flat=True)):
            self.add_error(
                "teams",
                f"A team with an extension plays even if it is not selected. Select {names}, or"
                " first revoke the extension on the Extensions tab.",
            )

    def clean_name(self) -> str:
        name = clean_title(self.cleaned_data["name"], max_length=MAX_NAME)
        same = Tournament.objects.filter(course=self.course, name_key=same_name_key(name))
        if self.tournament is not None:
            same = same.exclude(pk=self.tournament.pk)
        if same.exists():
            raise ValidationError("A tournament with this name already exists.")
        return name

    def clean_mazes(self) -> list[str]:
        seeds = [seed for seed in self.cleaned_data["mazes"].replace(",", " ").split() if seed]
        if len(seeds) > MAX_MAZES:
            raise ValidationError(f"Enter at most {MAX_MAZES} seeds.")
        for seed in seeds:
            if not (seed.isascii() and seed.isdigit() and int(seed) < MAX_SEED):
                raise ValidationError("Enter whole numbers below 1,000,000,000, such as 7, 42.")
        return [f"RANDOM{int(seed)}" for seed in dict.fromkeys(seeds)]

    def clean(self) -> dict[str, Any]:
        data = super().clean() or {}
        if data.get("field") == CHOSEN and len(data.get("teams") or ()) < 2:
            self.add_error("teams", "Select at least two teams.")
        elif data.get("field") == CHOSEN:
            self._check_extensions(data["teams"])
        layouts = [*data.get("layouts", ()), *data.get("mazes", ())]
        if len(layouts) < 2 and "layouts" in data and "mazes" in data:
            self.add_error("layouts", "Select at least two layouts or random mazes.")
        if data.get("warning", 0) > data.get("move", 0):
            self.add_error("warning", "The warning threshold cannot be higher than the move limit.")
        schedule = self._schedule()
        if schedule.system == System.GROUPS and schedule.finalists >= schedule.group_size:
            self.add_error("finalists", "A group must have more teams than finalists.")
        if schedule.system == System.BASELINES:
            self._check_baselines(data)
        self._check_start(data)
        return data

    def values(self) -> dict[str, Any]:
        """Return the keyword arguments for `create_tournament` or `update_draft`.

        The form must be valid.
        """
        data = self.cleaned_data
        limits = {name: data[name] for name in LIMITS}
        return {
            "name": data["name"],
            "teams": list(data["teams"]) if data["field"] == CHOSEN else [],
            "baselines": data["baselines"] if data["field"] == WITH_BASELINES else None,
            "rules": data["rules"],
            "backend": data["backend"],
            "layouts": [*data["layouts"], *data["mazes"]],
            "length": data["length"],
            **vars(self._schedule()),
            **data["shown"],
            "limits": {**DEFAULTS.document(), **limits},
            "counts": data["counts"],
            **{name: data[name] for name in REMOVABLE_FIELDS if name in data},
        }


def initial_data(tournament: Tournament | None) -> dict[str, Any]:
    if tournament is None:
        return {"backend": settings.SANDBOX}
    mazes = [name for name in tournament.layouts if name.startswith("RANDOM")]
    everybody = ALL if tournament.baselines is None else WITH_BASELINES
    return {
        "name": tournament.name,
        "field": everybody if tournament.all_ready else CHOSEN,
        "teams": list(tournament.teams.values_list("pk", flat=True)) if tournament.pk else [],
        "baselines": tournament.baselines,
        "starts_itself": tournament.starts_itself,
        "submissions_close_at": tournament.submissions_close_at,
        "rules": tournament.rules,
        "backend": tournament.backend,
        "computed_by": tournament.computed_by,
        "layouts": [name for name in tournament.layouts if name not in mazes],
        "mazes": ", ".join(name.removeprefix("RANDOM") for name in mazes),
        "length": tournament.length,
        **vars(tournament.schedule),
        **initial_visibility(tournament),
        "counts": tournament.counts,
        **tournament.limits,
    }


def _can_be_chosen(status: BackendStatus) -> bool:
    # The sandbox can be chosen before its image is built. The image is needed only at the start.
    return status.complete or status.name == Backend.WASM


def _layout_label(layout: Layout) -> str:
    return f"{layout.name} ({layout.width}\N{MULTIPLICATION SIGN}{layout.height})"


class RemoveEntryForm(forms.Form):
    """A request to withdraw or disqualify a team from a tournament."""

    state = forms.ChoiceField(
        choices=[("withdrawn", "Withdraw"), ("disqualified", "Disqualify")],
        widget=forms.HiddenInput,
    )
    reason = forms.CharField(max_length=200, required=False)
    runs = forms.ChoiceField(choices=[("one", "This run"), ("all", "All runs")], required=False)
