"""Validation of a tournament's settings, whether they come from the form, the API or `run`."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django.core.exceptions import ValidationError
from django.core.validators import MaxValueValidator, MinValueValidator
from django.utils import timezone

from pacman_engine.layout import LayoutError
from pacman_engine.layouts.maze_names import BUILT_IN, Maze, is_maze
from pacman_engine.rules.options import Rules, UnknownRules
from pacman_engine.teams.limits import TimeLimits
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.agents.models import PLAYS, Team
from tournament.domain.courses.models import key_of
from tournament.domain.tournaments.formats import RankedBy, Schedule, System
from tournament.domain.tournaments.models import GRANTED, Tournament
from tournament.domain.tournaments.seed_sources import default_source
from tournament.domain.tournaments.settings_table import (
    GAME,
    KNOCKOUT,
    LIMITS,
    MAX_MAZES,
    MAX_NAME,
    MAX_SEED,
    SCORING,
    SETTINGS,
    Kind,
    Setting,
)
from tournament.domain.tournaments.visibility_settings import (
    VISIBILITY,
    default_results,
    visibility_fields,
)
from tournament.pipeline.errors import AWAITING_TEAMS, NO_BASELINE, size_error
from tournament.pipeline.planning.setting_choices import SettingChoices, with_mazes

# A deadline further in the past than this is rejected as a typo if the start is automatic.
MAX_DEADLINE_AGE = timedelta(days=30)
SCHEDULE = tuple(vars(Schedule()))
INVALID_SEEDS = f"Enter whole numbers below {MAX_SEED:,}, such as 7, 42."
_MAZES = ("layouts", "mazes", "maze_dialect")
_NOT_OFFERED = {
    "teams": "Each team must have a submission that is accepted or being checked.",
    "baselines": "Each of these teams must be a baseline with a submission.",
    "seeded_from": "This course has no tournament or season called {!a}.",
    "layouts": "This course has no layout with the name {!a}.",
}

Errors = Iterator[tuple[str, str]]


def validate(
    given: Mapping[str, Any],
    choices: SettingChoices,
    *,
    draft: Tournament | None = None,
    skip: Collection[str] = (),
) -> dict[str, Any]:
    """Return the keyword arguments for `create_tournament` or `update_draft`.

    A setting that is missing or None gets its default. `skip` names the settings that the caller
    could not read or handles itself: no rule about them applies, and the result leaves them out.
    Raises ValidationError, keyed by the names of the settings.
    """
    if given.get("layouts") is not None and given.get("mazes") is None:
        given = {**given, "mazes": []}  # chosen layouts replace the game's mazes too
    names = [name for name in SETTINGS if name not in skip and name not in choices.unavailable]
    fields = _checked(
        _protected(given, choices), names, _Proposal({}, choices, draft), _RULES
    ).fields()
    if "results" in names:
        is_public = default_results(given.get("system") or "") == "public"
        fields["hides_if_graded"] = is_public and given.get("results") is None
    if given.get("system") == System.KNOCKOUT and given.get("seeded_from") is None:
        fields["has_default_seeds"] = True
    elif draft and fields.get("seeded_from") != draft.seeded_from:
        fields["has_default_seeds"] = False
    fields.pop("maze_dialect", None)  # A tournament has only the mazes' names.
    return fields


def _protected(given: Mapping[str, Any], choices: SettingChoices) -> dict[str, Any]:
    """Add the defaults that depend on the format."""
    found, system = dict(given), given.get("system") or ""
    if found.get("results") is None:
        found["results"] = default_results(system)
    if system == System.KNOCKOUT and found.get("seeded_from") is None:
        found["seeded_from"] = default_source(
            key_of(choices.course), found.get("submissions_close_at")
        )
    return found


def validate_game(
    given: Mapping[str, Any], choices: SettingChoices, *, skip: Collection[str] = ()
) -> dict[str, Any]:
    """Return the keyword arguments for `change_game`. A game may name no layouts.

    `given` has the settings in `GAME`. In all other respects, this is like `validate`.
    """
    names = [name for name in GAME if name not in skip]
    rules = [rule for rule in _RULES if rule[0] is not _Proposal.check_layouts]
    fields = _checked(given, names, _Proposal({}, choices, None), rules).fields()
    del fields["teams"]
    return fields


def _checked(
    given: Mapping[str, Any], names: Iterable[str], proposal: _Proposal, rules: Iterable[_Rule]
) -> _Proposal:
    errors: dict[str, list[str]] = {}
    defaults = proposal.choices.defaults
    for name in names:
        is_missing = given.get(name) is None or (name == "maze_dialect" and not given[name])
        value = defaults[name] if is_missing else given[name]
        try:
            proposal.values[name] = proposal.clean(SETTINGS[name], value)
        except ValidationError as error:
            errors[name] = error.messages
    for rule, needs in rules:
        if proposal.values.keys() >= set(needs):
            for name, message in rule(proposal):
                errors.setdefault(name, []).append(message)
    if errors:
        raise ValidationError(errors)
    return proposal


@dataclass(frozen=True)
class _Proposal:
    """A tournament's individually valid settings, with the checks that involve several."""

    values: dict[str, Any]
    choices: SettingChoices
    draft: Tournament | None

    def clean(self, setting: Setting, value: Any) -> Any:
        if setting.name == "name":
            return self._clean_name(value or "")
        if setting.name == "rules":
            return clean_rules(value)
        if setting.name == "mazes":
            return _clean_seeds(value)
        if setting.name == "layouts":
            self._require_offered(setting, [one for one in value if not is_maze(one)])
            return [_clean_maze(one) if is_maze(one) else one for one in value]
        if setting.range and value is not None:
            MinValueValidator(setting.range[0])(value)
            MaxValueValidator(setting.range[1])(value)
        if setting.name == "late_hours":
            return value or None
        if setting.kind is Kind.POINTS and round(value, 2) != value:
            raise ValidationError("Enter at most two decimals.")
        self._require_offered(setting, value)
        return value

    def _require_offered(self, setting: Setting, value: Any) -> None:
        if value is not None and (offered := self.choices.offered.get(setting.name)) is not None:
            message = _NOT_OFFERED.get(setting.name, "This option is not available on this site.")
            for one in value if isinstance(value, list) else [value]:
                if one not in offered:
                    raise ValidationError(message.format(one))

    def _clean_name(self, text: str) -> str:
        name = clean_title(text, max_length=MAX_NAME)
        same = Tournament.objects.filter(course=self.choices.course, name_key=same_name_key(name))
        if (same.exclude(pk=self.draft.pk) if self.draft else same).exists():
            raise ValidationError("A tournament with this name already exists.")
        return name

    def fields(self) -> dict[str, Any]:
        fields = dict(self.values)
        limits = {name: fields.pop(name) for name in LIMITS if name in fields}
        fields["limits"] = TimeLimits().document() | limits
        seeds, dialect = fields.pop("mazes", ()), fields.get("maze_dialect", BUILT_IN)
        fields["layouts"] = with_mazes(fields.get("layouts", ()), seeds, dialect)
        fields["teams"] = list(Team.objects.filter(pk__in=fields.get("teams") or ()))
        visibility = {name: fields.pop(name) for name in VISIBILITY if name in fields}
        if len(visibility) == len(VISIBILITY):
            fields |= visibility_fields(visibility, self.choices.earlier)
        return fields

    def check_visibility(self) -> Errors:
        try:
            visibility_fields(self.values, self.choices.earlier)
        except ValidationError as error:
            yield from ((name, messages[0]) for name, messages in error.message_dict.items())

    def check_teams(self) -> Errors:
        teams = self.values["teams"]
        if teams is not None and len(set(teams)) < 2:
            yield "teams", "Select at least two teams."
        elif teams is not None and self.draft is not None:
            left_out = self.draft.extensions.filter(GRANTED, outcome="").exclude(team__in=teams)
            if names := ", ".join(left_out.values_list("team__name", flat=True)):
                yield (
                    "teams",
                    f"A team with extra time plays even if it is not selected. Select {names},"
                    " or first revoke the extra time.",
                )

    def check_layouts(self) -> Errors:
        if not (self.values["layouts"] or self.values["mazes"]):
            yield "layouts", "Select at least one layout or random maze."

    def check_mazes(self) -> Errors:
        layouts, seeds, dialect = map(self.values.__getitem__, _MAZES)
        mazes = list(filter(is_maze, with_mazes(layouts, seeds, dialect)))
        if len(mazes) > MAX_MAZES:
            yield "mazes", f"Use at most {MAX_MAZES} mazes."
        try:
            for name in mazes:
                Maze.named(name)
        except LayoutError as error:
            yield "mazes", str(error)

    def check_warning(self) -> Errors:
        if self.values["warning"] > self.values["move"]:
            yield "warning", "The warning threshold cannot be higher than the move limit."

    def check_groups(self) -> Errors:
        schedule = self._schedule()
        if schedule.system == System.GROUPS and schedule.finalists >= schedule.group_size:
            yield "finalists", "A group must have more teams than finalists."

    def check_knockout(self) -> Errors:
        if self.values["system"] != System.KNOCKOUT:
            for name in filter(self.values.get, KNOCKOUT):
                yield name, "This setting applies only to a knockout."
        elif self.values["rounds"] != 1:
            yield "rounds", "In a knockout, the number of teams decides the number of rounds."
        elif self.values["teams"] and self._count_teams()[0] < 2:
            yield "teams", "Select at least two student teams. Baselines do not play in a knockout."

    def check_scoring(self) -> Errors:
        changed = [name for name in SCORING if self.values[name] != SETTINGS[name].default]
        if self.values["system"] == System.KNOCKOUT:
            yield from ((name, "In a knockout, the bracket decides the ranks.") for name in changed)
        elif self.values["ranked_by"] == RankedBy.SCORE:
            yield from ((name, "A ranking by average score has no points.") for name in changed[1:])
        elif self.values["draw_points"] > self.values["win_points"]:
            yield "draw_points", "A draw cannot give more points than a win."

    def check_baselines(self) -> Errors:
        """Yield an error if the format lacks a baseline, unless staff can still add one in time."""
        if self.values["system"] != System.BASELINES:
            return
        chosen = self.values["teams"]
        teams, baselines = self._count_teams()
        if chosen is None and self.values["baselines"] is None:
            playing = Team.objects.filter(PLAYS, pk__in=self.choices.offered["baselines"])
            if self.values["starts_itself"] and not playing.exists():
                yield "system", NO_BASELINE
        elif not baselines:
            yield "system", NO_BASELINE
        elif chosen is not None and not teams and baselines > 1:
            yield "teams", "Select at least one student team."

    def check_deadline(self) -> Errors:
        closes = self.values["submissions_close_at"]
        if not self.values["starts_itself"]:
            return
        if closes is None:
            yield "submissions_close_at", "An automatic start needs a deadline."
        elif closes < timezone.now() - MAX_DEADLINE_AGE:
            yield (
                "submissions_close_at",
                f"{closes:%-d %B %Y} has passed, so the tournament would start at once. Check the"
                " date, or turn off the automatic start.",
            )

    def check_late_window(self) -> Errors:
        if not self.values["late_hours"]:
            return
        if self.values["system"] == System.KNOCKOUT:
            yield "late_hours", "A knockout has no late window. Late code would change the bracket."
        elif self.values.get("submissions_close_at", True) is None:  # a series has its own dates
            yield "late_hours", "A late window needs a deadline. Enter one, or leave this blank."

    def check_size(self) -> Errors:
        """Check the number of teams now if the start is automatic, as nobody will review it."""
        if self.values["starts_itself"]:
            problem = size_error(self._schedule(), *self._count_teams())
            if problem not in ("", NO_BASELINE, *AWAITING_TEAMS):
                yield "system", problem

    def _schedule(self) -> Schedule:
        return Schedule(*(self.values[name] for name in SCHEDULE))

    def _count_teams(self) -> tuple[int, int]:
        return self.choices.count_teams(self.values["teams"], self.values["baselines"])


_Rule = tuple[Callable[[_Proposal], Errors], tuple[str, ...]]
_RULES: tuple[_Rule, ...] = (
    (_Proposal.check_visibility, VISIBILITY),
    (_Proposal.check_teams, ("teams",)),
    (_Proposal.check_layouts, ("layouts", "mazes")),
    (_Proposal.check_mazes, _MAZES),
    (_Proposal.check_warning, ("warning", "move")),
    (_Proposal.check_groups, SCHEDULE),
    (_Proposal.check_knockout, ("system", "rounds", "teams", "baselines")),
    (_Proposal.check_scoring, ("system", *SCORING)),
    (_Proposal.check_baselines, ("system", "teams", "baselines", "starts_itself")),
    (_Proposal.check_deadline, ("submissions_close_at", "starts_itself")),
    (_Proposal.check_late_window, ("late_hours", "system")),
    (_Proposal.check_size, (*SCHEDULE, "teams", "baselines", "starts_itself")),
)
"""Each rule, with the settings that it reads."""


def clean_rules(text: str) -> str:
    try:
        return Rules.named(text).name
    except UnknownRules as error:
        raise ValidationError(str(error)) from error


def _clean_maze(name: str) -> str:
    try:
        return Maze.named(name).name
    except LayoutError as error:
        raise ValidationError(str(error)) from error


def _clean_seeds(seeds: list[int]) -> list[int]:
    if not all(0 <= seed < MAX_SEED for seed in seeds):
        raise ValidationError(INVALID_SEEDS)
    return list(dict.fromkeys(seeds))
