"""The table of tournament settings, from which the form, the REST API and `run` are derived.

To add a setting, add a row here and a field of the same name to `Tournament`. Rules that involve
several settings are in `pipeline/planning/setting_validation.py`. This module imports no models,
because `run` parses its options before Django is set up.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import KW_ONLY, dataclass, field
from enum import Enum, StrEnum, auto
from typing import Any

from django.db import models

from pacman_engine.layouts.maze_names import BUILT_IN, DIALECTS
from pacman_engine.rules.options import MODERN, OPTIONS, PRESETS
from pacman_engine.teams.limits import TimeLimits
from tournament.domain.tournaments.bracket import MAX_KNOCKOUT_TEAMS
from tournament.domain.tournaments.formats import (
    DRAW_POINTS,
    MAX_POINTS,
    MAX_TEAMS,
    WIN_POINTS,
    RankedBy,
    Schedule,
    System,
    max_teams,
)

MIN_LENGTH, MAX_LENGTH, DEFAULT_LENGTH = 4, 6000, 1200
MAX_ROUNDS = 20
MAX_EXTRA_HOURS = 30 * 24
MAX_NAME = 60
MAX_MAZES = 20
MAX_SEED = 10**9


RulesName = models.TextChoices(  # type: ignore[call-overload]
    "RulesName", {name.upper().replace("-", "_"): name for name in PRESETS}
)
"""The presets. Generated API clients import a class of this name."""


class Backend(models.TextChoices):
    """The environment in which agents run. All results of a tournament come from the
    same backend.
    """

    WASM = "wasm", "Sandbox"
    NATIVE = "native", "Native"
    PROCESS = "process", "Light isolation"


class ComputedBy(models.TextChoices):
    """The machines that are allowed to compute a tournament's jobs."""

    SERVER = "server", "This server only"
    TRUSTED = "trusted", "Trusted hosts"
    VOLUNTEERS = "volunteers", "All volunteers"
    DEADLINE = "deadline", "Trusted hosts until the deadline, then all volunteers"
    PROJECT = "project", "Hosts of an official BOINC project"


class Kind(Enum):
    """The type of a setting's value. The last three members stand for lists of values."""

    TEXT = auto()
    INTEGER = auto()
    SECONDS = auto()
    POINTS = auto()
    SWITCH = auto()
    CHOICE = auto()
    RULES = auto()
    TIME = auto()
    DEADLINE = auto()
    TOURNAMENT = auto()
    TEAM_KEYS = auto()
    LAYOUT_NAMES = auto()
    SEEDS = auto()


class Section(StrEnum):
    """The form section of a setting. `Tournament.limits` stores the `LIMITS` settings."""

    MAIN = auto()
    KNOCKOUT = auto()
    FORMAT = auto()
    POINTS = auto()
    TEAMS = auto()
    SCHEDULE = auto()
    RESULTS = auto()
    COMPUTING = auto()
    GAME = auto()
    LIMITS = auto()


@dataclass(frozen=True)
class ApiKey:
    """A setting's name and description in the REST API, which appends the range and default."""

    name: str
    description: str


@dataclass(frozen=True)
class Flag:
    """A setting as an option of the `run` command. `choices` narrows those of the setting."""

    option: str
    help: str
    metavar: str | None = None
    choices: tuple[str, ...] = ()


@dataclass(frozen=True)
class Setting:
    """One setting. Its default is None if it has none, or if the site or the course decides it.

    `name` is also the name of the form's field. If `optional` is true, a form may leave the field
    empty. The form shows the field only while the condition in `css_class` holds.
    """

    name: str
    kind: Kind
    section: Section
    label: str
    help: str = ""
    _: KW_ONLY
    api: ApiKey
    flag: Flag | None = None
    default: Any = None
    range: tuple[float, float] | None = None
    choices: Mapping[str, str] = field(default_factory=dict)
    optional: bool = False
    css_class: str = ""

    @property
    def is_limit(self) -> bool:
        return self.section is Section.LIMITS

    @property
    def default_text(self) -> str:
        return f"{self.default:g}" if self.kind is Kind.SECONDS else str(self.default).lower()


_LIMITS = TimeLimits()
_TABLE = (
    Setting(
        "name", Kind.TEXT, Section.MAIN, "Name",
        api=ApiKey("name", "Must be unique in the course."),
        flag=Flag("name", "title of the report"),
    ),
    Setting(
        "submissions_close_at", Kind.DEADLINE, Section.MAIN, "Deadline",
        "Leave blank to start the tournament yourself.",
        api=ApiKey(
            "deadline",
            "The submission deadline, which includes its whole minute. A time without an offset is"
            " in the course's time zone. By default, teams can submit until the start.",
        ),
    ),
    Setting(
        "late_hours", Kind.INTEGER, Section.MAIN, "Late window (hours)",
        "Leave blank for none.",
        range=(0, MAX_EXTRA_HOURS), optional=True,
        api=ApiKey(
            "late_hours",
            "The hours after the deadline in which every team may still submit, with the grading's"
            " `late_penalty`. By default, or with 0, there is no late window.",
        ),
    ),
    Setting(
        "starts_itself", Kind.SWITCH, Section.SCHEDULE, "Start automatically at the deadline",
        default=False,
        api=ApiKey("starts_automatically", "Start at the deadline."),
    ),
    Setting(
        "teams", Kind.TEAM_KEYS, Section.TEAMS, "Selected teams",
        css_class="chosen-teams",
        api=ApiKey(
            "teams",
            "The slugs of all teams and baselines that take part. By default, every team with an"
            " active submission does.",
        ),
    ),
    Setting(
        "baselines", Kind.TEAM_KEYS, Section.TEAMS, "Selected baselines",
        css_class="chosen-baselines",
        api=ApiKey(
            "baselines",
            "The slugs of the baselines that take part, if you omit `teams`. By default, all"
            " baselines do.",
        ),
    ),
    Setting(
        "system", Kind.CHOICE, Section.FORMAT, "Format",
        default=System.ROUND_ROBIN, optional=True,
        choices={
            System.ROUND_ROBIN:
                f"Round robin: every team plays every other team (up to {max_teams()} teams)",
            System.SWISS:
                f"Swiss: each round pairs teams with similar points (up to {MAX_TEAMS} teams)",
            System.GROUPS:
                f"Groups: the best teams of each group play a final (up to {MAX_TEAMS} teams)",
            System.BASELINES:
                f"Against baselines only: teams never play each other (up to {MAX_TEAMS} teams)",
            System.KNOCKOUT:
                f"Knockout: the winner of each pairing advances (up to {MAX_KNOCKOUT_TEAMS} teams)",
        },
        api=ApiKey("format", "Who plays whom."),
        flag=Flag("format", "`baselines`: teams play only against baselines"),
    ),
    Setting(
        "rounds", Kind.INTEGER, Section.FORMAT, "Rounds",
        "How many times a team meets each of its opponents. In the Swiss format, this is the number"
        " of opponents that each team plays.",
        default=Schedule.rounds, range=(1, MAX_ROUNDS), css_class="not-of-knockout",
        api=ApiKey(
            "rounds", "How often two teams meet. In the Swiss format, the number of opponents."
        ),
        flag=Flag("rounds", "meetings per pair of teams, or Swiss rounds", "N"),
    ),
    Setting(
        "group_size", Kind.INTEGER, Section.FORMAT, "Teams per group",
        default=Schedule.group_size, range=(3, 100), optional=True, css_class="of-groups",
        api=ApiKey("group_size", "Teams per group, in the format `groups`."),
        flag=Flag("group_size", "teams per group", "N"),
    ),
    Setting(
        "finalists", Kind.INTEGER, Section.FORMAT, "Finalists per group",
        default=Schedule.finalists, range=(1, 10), optional=True, css_class="of-groups",
        api=ApiKey("finalists", "Finalists per group, in the format `groups`."),
        flag=Flag("finalists", "finalists per group", "N"),
    ),
    Setting(
        "ranked_by", Kind.CHOICE, Section.FORMAT, "Rank teams by",
        default=RankedBy.PAIRINGS, optional=True, css_class="not-of-knockout",
        choices={
            RankedBy.PAIRINGS: "Pairings: points for each pairing of three matches",
            RankedBy.MATCHES: "Matches: points for each match",
            RankedBy.SCORE: "Average score per match",
        },
        api=ApiKey("ranked_by", "Points for each pairing or each match, or the average score."),
        flag=Flag("ranked_by", "points for each pairing or each match, or the average score"),
    ),
    Setting(
        "win_points", Kind.POINTS, Section.POINTS, "Points for a win",
        default=WIN_POINTS, range=(0.01, MAX_POINTS), optional=True,
        api=ApiKey("win_points", "Points for a win."),
        flag=Flag("win_points", "points for a win", "N"),
    ),
    Setting(
        "draw_points", Kind.POINTS, Section.POINTS, "Points for a draw",
        default=DRAW_POINTS, range=(0, MAX_POINTS), optional=True,
        api=ApiKey("draw_points", "Points for a draw."),
        flag=Flag("draw_points", "points for a draw", "N"),
    ),
    Setting(
        "seeded_from", Kind.TOURNAMENT, Section.KNOCKOUT, "Seed from",
        default="", optional=True,
        api=ApiKey(
            "seeded_from",
            "The slug of the tournament whose ranks give a knockout's seeds, or `season:ID` for the"
            " season of the series with that ID, or an empty string for the leaderboard. The"
            " default is the course's only graded series, else its only graded tournament, else"
            " its only series. If there are several, it is the leaderboard.",
        ),
    ),
    Setting(
        "top", Kind.INTEGER, Section.KNOCKOUT, "Number of teams",
        "The highest seeds play. Leave blank for all teams.",
        range=(2, MAX_KNOCKOUT_TEAMS), optional=True,
        api=ApiKey("top", "Only this many of the highest seeds play in a knockout."),
        flag=Flag("top", "only the best N teams of the previous run play in a knockout", "N"),
    ),
    Setting(
        "third_place", Kind.SWITCH, Section.KNOCKOUT, "Play for third place",
        default=Schedule.third_place,
        api=ApiKey("third_place", "The losers of a knockout's semi-finals play for third place."),
        flag=Flag("third_place", "the losers of the semi-finals play for third place"),
    ),
    Setting(
        "rules", Kind.RULES, Section.GAME, "Rules",
        default=MODERN.name,
        api=ApiKey(
            "rules",
            f"A preset ({', '.join(f'`{name}`' for name in PRESETS)}), optionally followed by"
            " changes to single options, as in `classic,sight=all,kill_points=3`. The options are"
            f" {', '.join(f'`{name}`' for name in OPTIONS)}.",
        ),
        flag=Flag(
            "rules",
            f"{', '.join(PRESETS)}; or one of these with changes, such as classic,sight=all",
            "RULES",
        ),
    ),
    Setting(
        "layouts", Kind.LAYOUT_NAMES, Section.GAME, "Layouts",
        "Each pairing uses up to two of these layouts, picked at random. Against baselines only,"
        " all teams get the same ones in each round.",
        api=ApiKey("layouts", "Names of layouts or mazes, such as `RANDOM53-py3-60`."),
        flag=Flag("layouts", "built-in layouts, .lay files, folders or zips", "LIST"),
    ),
    Setting(
        "mazes", Kind.SEEDS, Section.GAME, "Random mazes",
        "Seeds, such as 7, 42. Each generates one extra layout.",
        api=ApiKey("maze_seeds", "Each seed generates one extra layout, in the `maze_dialect`."),
        flag=Flag("mazes", "seeds of additional random mazes, such as 7,42", "SEEDS"),
    ),
    Setting(
        "maze_dialect", Kind.CHOICE, Section.GAME, "Maze generator",
        "The built-in RANDOM53 is not the original contest's maze, which is usually"
        " RANDOM53-py3-60. To play the mazes that your course announces, choose its generator.",
        default=BUILT_IN, optional=True,
        choices={
            BUILT_IN: "Built-in",
            **{name: f"Original, {name} ({one.label})" for name, one in DIALECTS.items()},
        },
        api=ApiKey(
            "maze_dialect",
            "The generator for `maze_seeds`: the built-in one, or a dialect of the original"
            " contest's.",
        ),
        flag=Flag("maze_dialect", "the generator for --mazes: ours, or a version of Berkeley's"),
    ),
    Setting(
        "length", Kind.INTEGER, Section.GAME, "Moves per match",
        "The total number of moves, counting all four agents.",
        default=DEFAULT_LENGTH, range=(MIN_LENGTH, MAX_LENGTH),
        api=ApiKey("length", "Moves per match, counting all four agents."),
        flag=Flag("length", "moves per match, of all four agents", "MOVES"),
    ),
    Setting(
        "startup", Kind.SECONDS, Section.LIMITS, "Start-up limit (seconds)",
        "The time allowed for loading and initialising an agent.",
        default=_LIMITS.startup, range=(0.01, 120),
        api=ApiKey("startup", "The time for loading and initialising."),
        flag=Flag("startup_limit", "time to load and initialise", "SECONDS"),
    ),
    Setting(
        "move", Kind.SECONDS, Section.LIMITS, "Move limit (seconds)",
        "An agent that takes longer for one move forfeits the match.",
        default=_LIMITS.move, range=(0.01, 60),
        api=ApiKey("move", "A slower move forfeits the match."),
        flag=Flag("move_limit", "a longer move forfeits the match", "SECONDS"),
    ),
    Setting(
        "warning", Kind.SECONDS, Section.LIMITS, "Warning threshold (seconds)",
        "An agent that takes longer for one move gets a warning.",
        default=_LIMITS.warning, range=(0.01, 60),
        api=ApiKey("warning", "A slower move gets a warning."),
        flag=Flag("warning_threshold", "a longer move gets a warning", "SECONDS"),
    ),
    Setting(
        "warnings", Kind.INTEGER, Section.LIMITS, "Warning limit",
        "An agent with this many warnings forfeits the match.",
        default=_LIMITS.warnings, range=(1, 100),
        api=ApiKey("warnings", "This many warnings forfeit the match."),
        flag=Flag("warning_limit", "this many warnings forfeit the match", "N"),
    ),
    Setting(
        "total", Kind.SECONDS, Section.LIMITS, "Total limit (seconds)",
        "The time allowed for all of an agent's moves in a match.",
        default=_LIMITS.total, range=(0.01, 3600),
        api=ApiKey("total", "The time for all moves of a match."),
        flag=Flag("total_limit", "time for all moves of a match", "SECONDS"),
    ),
    Setting(
        "results", Kind.CHOICE, Section.MAIN, "Results",
        default="public", optional=True,
        choices={
            "public": "Public: everyone sees results as they come in",
            "frozen": "Frozen: everyone sees results up to a set time, and only staff see later"
                " ones",
            "hidden": "Hidden: only staff see results",
        },
        api=ApiKey(
            "results", "Only staff see hidden results, and frozen ones from after `frozen_at`."
        ),
    ),
    Setting(
        "frozen_at", Kind.TIME, Section.MAIN, "Freeze at",
        "Leave blank to freeze the results now.",
        api=ApiKey("frozen_at", "When frozen results stop being updated. The default is now."),
    ),
    Setting(
        "public_at", Kind.TIME, Section.MAIN, "Release at",
        api=ApiKey("public_at", "When hidden or frozen results become public automatically."),
    ),
    Setting(
        "counts", Kind.SWITCH, Section.RESULTS, "Count towards the leaderboard",
        "Untick this for an unrated tournament.",
        default=True,
        api=ApiKey("is_rated", "Whether the results count for the leaderboard."),
    ),
    Setting(
        "backend", Kind.CHOICE, Section.COMPUTING, "Where agents run",
        choices={
            Backend.WASM: "Sandbox: fully isolated, and gives the same result on every computer",
            Backend.NATIVE: "Native: only for agents that need packages such as torch (numpy also"
                " works in the sandbox). A re-run may give a different result",
            Backend.PROCESS: "Light isolation: ordinary processes with resource limits. Use only"
                " for code that you trust",
        },
        api=ApiKey(
            "backend", "Where agents run. The default is the backend that checks submissions."
        ),
        flag=Flag(
            "sandbox", "`native` is for agents that need packages such as torch",
            choices=(Backend.WASM, Backend.NATIVE),
        ),
    ),
    Setting(
        "computed_by", Kind.CHOICE, Section.COMPUTING, "Where matches may run",
        "Applies only to tournaments that use the sandbox. Other tournaments always run on this"
        " server.",
        choices=dict(ComputedBy.choices),
        api=ApiKey(
            "computed_by",
            "The computers that may play the matches. `deadline` means trusted hosts until the"
            " deadline, and then all volunteers. It is the default on a site with its own"
            " volunteers, and `server` is the default elsewhere.",
        ),
    ),
)  # fmt: skip
SETTINGS = {setting.name: setting for setting in _TABLE}
SETTING_OPTIONS = {one.flag.option: one for one in _TABLE if one.flag}
"""The settings that `run` and a course file have, by the name of the option."""
IN_SECTION = {part: tuple(one.name for one in _TABLE if one.section is part) for part in Section}
KNOCKOUT = IN_SECTION[Section.KNOCKOUT]
SCORING = ("ranked_by", *IN_SECTION[Section.POINTS])
LIMITS = IN_SECTION[Section.LIMITS]
GAME = ("rules", "length", *LIMITS, "layouts", "mazes", "maze_dialect")
"""The settings that a course's game has too. Their defaults come from the game."""


def as_choice(text: str, choices: Iterable[str]) -> str:
    """Return the stored value for a choice as people type it, such as `Round-robin`, or `text`."""
    return next((str(one) for one in choices if _choice_key(one) == _choice_key(text)), text)


def _choice_key(text: str) -> str:
    return text.lower().replace("-", "_").replace(" ", "_").removesuffix("_only")
