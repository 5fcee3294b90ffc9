"""The body of a request for a new tournament, and its conversion to the page's form."""

from __future__ import annotations

from typing import Annotated, Any, Literal

from pydantic import Field

from tournament.domain.courses.models import Course
from tournament.web.tournaments.forms import LIMITS, MAX_MAZES, MAX_SEED, TournamentForm
from tournament.web.tournaments.tournament_fields import CHOSEN, WITH_BASELINES

from .error_handlers import cleaned_data, invalid
from .form_input import (
    DeadlineText,
    Slug,
    StrictBody,
    TimeText,
    form_values,
    initial_values,
    team_keys,
)

_NAMES = {
    "submissions_close_at": "deadline",
    "starts_itself": "starts_automatically",
    "system": "format",
    "mazes": "maze_seeds",
    "counts": "is_rated",
    **{name: f"limits.{name}" for name in LIMITS},
}
"""Maps the form's field names to the API's, where they differ."""


def _setting(form_field: str, description: str) -> Any:
    """Return an optional field whose description states the form's default and range."""
    field = TournamentForm.base_fields[form_field]
    if maximum := getattr(field, "max_value", None):
        description += f" From {vars(field)['min_value']} to {maximum}."
    if field.initial is not None:
        description += f" The default is `{str(field.initial).lower()}`."
    return Field(None, description=description)


class NewTournamentLimits(StrictBody):
    """An agent's time limits, in seconds."""

    startup: float | None = _setting("startup", "The time for loading and initialising.")
    move: float | None = _setting("move", "A slower move forfeits the match.")
    warning: float | None = _setting("warning", "A slower move gets a warning.")
    warnings: int | None = _setting("warnings", "This many warnings forfeit the match.")
    total: float | None = _setting("total", "The time for all moves of a match.")


class NewTournament(StrictBody):
    """The settings of a tournament. An omitted or null setting gets the default of the page."""

    model_config = {
        "json_schema_extra": {
            "examples": [{"name": "Week 1", "deadline": "2027-03-01T23:59", "results": "hidden"}]
        }
    }

    name: str = Field(description="Must be unique in the course.")
    deadline: DeadlineText | None = Field(
        None,
        description="The submission deadline, which includes its whole minute. A time without an"
        " offset is in the course's time zone. By default, teams can submit until the start.",
    )
    starts_automatically: bool | None = Field(
        None, description="Start at the deadline. The default is `false`."
    )
    teams: list[Slug] | None = Field(
        None,
        description="The slugs of all teams and baselines that take part. By default, every team"
        " with an active submission does.",
    )
    baselines: list[Slug] | None = Field(
        None,
        description="The slugs of the baselines that take part, if you omit `teams`. By default,"
        " all baselines do.",
    )
    format: Literal["round_robin", "swiss", "groups", "baselines"] | None = _setting(
        "system", "Who plays whom."
    )
    rounds: int | None = _setting(
        "rounds", "How often two teams meet. In the Swiss format, the number of opponents."
    )
    group_size: int | None = _setting("group_size", "Teams per group, in the format `groups`.")
    finalists: int | None = _setting("finalists", "Finalists per group, in the format `groups`.")
    rules: Literal["modern", "classic"] | None = _setting("rules", "The rules of the game.")
    layouts: list[Slug] | None = Field(
        None, description="Names of layouts. The default is all layouts that the course offers."
    )
    maze_seeds: list[Annotated[int, Field(ge=0, lt=MAX_SEED)]] | None = Field(
        None, max_length=MAX_MAZES, description="Each seed generates one extra layout."
    )
    length: int | None = _setting("length", "Moves per match, counting all four agents.")
    limits: NewTournamentLimits | None = None
    results: Literal["public", "frozen", "hidden"] | None = _setting(
        "results", "Only staff see hidden results, and frozen ones from after `frozen_at`."
    )
    frozen_at: TimeText | None = Field(
        None, description="When frozen results stop being updated. The default is now."
    )
    public_at: TimeText | None = Field(
        None, description="When hidden or frozen results become public automatically."
    )
    is_rated: bool | None = _setting("counts", "Whether the results count for the leaderboard.")
    backend: Literal["wasm", "native", "process"] | None = Field(
        None, description="Where agents run. The default is the backend that checks submissions."
    )
    computed_by: Literal["server", "trusted", "volunteers", "deadline", "project"] | None = Field(
        None,
        description="The computers that may play the matches. `deadline` means trusted hosts until"
        " the deadline, and then all volunteers. It is the default on a site with its own"
        " volunteers, and `server` is the default elsewhere.",
    )


def validated_settings(body: NewTournament, course: Course) -> dict[str, Any]:
    """Return the keyword arguments for `create_tournament`, or raise a Problem."""
    blank = TournamentForm(course=course)
    _reject_ignored_settings(body, blank)
    given = body.model_dump(exclude_none=True)
    given |= given.pop("limits", {})
    given["maze_seeds"] = " ".join(map(str, body.maze_seeds or ()))
    for name, participants in (("teams", CHOSEN), ("baselines", WITH_BASELINES)):
        if name in given:
            given |= {"field": participants, name: team_keys(course, name, given[name])}
    form = TournamentForm(initial_values(blank) | form_values(given, _NAMES), course=course)
    # A page offers only valid choices, so the form's own messages do not explain these errors.
    for name, message in (
        ("teams", "Each team must have a submission that is accepted or being checked."),
        ("baselines", "Each of these teams must be a baseline with a submission."),
        ("layouts", "This course has no layout with the name %(value)a."),
        ("computed_by", "This option is not available on this site."),
    ):
        if field := form.fields.get(name):
            field.error_messages["invalid_choice"] = message
    cleaned_data(form, _NAMES)
    return form.values()


def _reject_ignored_settings(body: NewTournament, form: TournamentForm) -> None:
    """Raise a Problem for settings that the page would hide, and that the form would ignore."""
    errors = []
    if body.teams is not None and body.baselines is not None:
        errors.append(("baselines", "Omit this setting, and list the baselines in `teams`."))
    if body.frozen_at and body.results != "frozen":
        errors.append(("frozen_at", "This setting needs frozen `results`."))
    if body.public_at and body.results in (None, "public"):
        errors.append(("public_at", "This setting needs hidden or frozen `results`."))
    if "computed_by" not in form.fields and body.computed_by not in (None, "server"):
        errors.append(("computed_by", "This site plays all matches on its own server."))
    if errors:
        raise invalid(*errors)
