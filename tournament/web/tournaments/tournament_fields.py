"""The fields of the tournament form, with their labels, help texts and limits."""

from __future__ import annotations

from django import forms

from pacman_engine.teams.limits import TimeLimits
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import MAX_TEAMS, Schedule, System, max_teams
from tournament.domain.tournaments.models import (
    MAX_LENGTH,
    MAX_NAME,
    MAX_ROUNDS,
    MIN_LENGTH,
    ComputedBy,
    RulesName,
)
from tournament.web.common import number_fields
from tournament.web.common.form_fields import CourseDateTimeField, FastCheckboxSelect
from tournament.web.tournaments.visibility_form import VisibilityForm

ALL, CHOSEN, WITH_BASELINES = "all", "chosen", "baselines"
DEFAULTS = TimeLimits()


def _seconds_field(name: str, label: str, help_text: str, maximum: int) -> number_fields.FloatField:
    return number_fields.FloatField(
        label=label,
        help_text=help_text,
        min_value=0.01,
        max_value=maximum,
        initial=f"{getattr(DEFAULTS, name):g}",
    )


class TournamentFields(VisibilityForm):
    """Base class of `TournamentForm`, which adds the course's choices and the validation."""

    name = forms.CharField(max_length=MAX_NAME)
    field = forms.ChoiceField(
        label="Participants",
        choices={
            ALL: "All teams with an active submission, and all baselines",
            WITH_BASELINES: "All teams with an active submission, and selected baselines",
            CHOSEN: "Selected teams only",
        },
        initial=ALL,
        widget=forms.RadioSelect,
    )
    teams = forms.ModelMultipleChoiceField(
        label="Selected teams",
        queryset=Team.objects.none(),
        required=False,
        widget=FastCheckboxSelect,
    )
    baselines = forms.TypedMultipleChoiceField(
        label="Selected baselines", coerce=int, required=False, widget=FastCheckboxSelect
    )
    submissions_close_at = CourseDateTimeField(
        "Submission deadline",
        "Leave blank to accept submissions until you start the tournament.",
    )
    starts_itself = forms.BooleanField(label="Start automatically at the deadline", required=False)
    system = forms.ChoiceField(
        label="Format",
        choices={
            System.ROUND_ROBIN: "Round robin: every team plays every other team (up to"
            f" {max_teams()} teams)",
            System.SWISS: f"Swiss: each round pairs teams with similar points (up to {MAX_TEAMS}"
            " teams)",
            System.GROUPS: f"Groups: the best teams of each group play a final (up to {MAX_TEAMS}"
            " teams)",
            System.BASELINES: "Against baselines only: teams never play each other"
            f" (up to {MAX_TEAMS} teams)",
        },
        initial=System.ROUND_ROBIN,
        required=False,
        widget=forms.RadioSelect,
    )
    group_size = number_fields.IntegerField(
        label="Teams per group",
        min_value=3,
        max_value=100,
        initial=Schedule.group_size,
        required=False,
    )
    finalists = number_fields.IntegerField(
        label="Finalists per group",
        min_value=1,
        max_value=10,
        initial=Schedule.finalists,
        required=False,
    )
    rules = forms.ChoiceField(
        choices=[
            (RulesName.MODERN, "Modern: the current Berkeley contest rules"),
            (RulesName.CLASSIC, "Classic: the rules of earlier Berkeley contests"),
        ],
        initial=RulesName.MODERN,
        widget=forms.RadioSelect,
    )
    layouts = forms.MultipleChoiceField(
        label="Layouts",
        help_text="Each pairing uses two of these layouts, picked at random. Against baselines"
        " only, all teams get the same two in each round.",
        required=False,
        widget=FastCheckboxSelect,
    )
    mazes = forms.CharField(
        label="Random mazes",
        help_text="Each seed generates one extra layout. Separate seeds with commas: 7, 42",
        required=False,
        max_length=300,
    )
    length = number_fields.IntegerField(
        label="Moves per match",
        help_text="The total number of moves, counting all four agents.",
        min_value=MIN_LENGTH,
        max_value=MAX_LENGTH,
        initial=1200,
    )
    rounds = number_fields.IntegerField(
        help_text="How many times a team meets each of its opponents. In the Swiss format, this is"
        " the number of opponents that each team plays.",
        min_value=1,
        max_value=MAX_ROUNDS,
        initial=1,
    )
    backend = forms.ChoiceField(
        label="Where agents run",
        choices=[],
        widget=forms.RadioSelect,
        error_messages={"invalid_choice": "This option is not available on this server."},
    )
    computed_by = forms.ChoiceField(
        label="Where matches may run",
        help_text="Applies only to tournaments that use the sandbox. Other tournaments always"
        " run on this server.",
        choices=[],
        initial=ComputedBy.DEADLINE,
        widget=forms.RadioSelect,
    )
    startup = _seconds_field(
        "startup",
        "Start-up limit (seconds)",
        "The time allowed for loading and initialising an agent.",
        120,
    )
    move = _seconds_field(
        "move",
        "Move limit (seconds)",
        "An agent that takes longer for one move forfeits the match.",
        60,
    )
    warning = _seconds_field(
        "warning",
        "Warning threshold (seconds)",
        "An agent that takes longer for one move gets a warning.",
        60,
    )
    warnings = number_fields.IntegerField(
        label="Warning limit",
        min_value=1,
        max_value=100,
        initial=DEFAULTS.warnings,
        help_text="An agent with this many warnings forfeits the match.",
    )
    total = _seconds_field(
        "total",
        "Total limit (seconds)",
        "The time allowed for all of an agent's moves in a match.",
        3600,
    )
    counts = forms.BooleanField(
        label="Count towards the leaderboard",
        help_text="Untick this for an unrated tournament.",
        required=False,
        initial=True,
    )
