"""The options of the `run` command, from the command line and from a TOML file."""

from __future__ import annotations

import argparse
import os
from collections.abc import Container, Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

from pacman_engine.layout import layout_names
from pacman_engine.rules import Rules, UnknownRules
from tournament.classroom.course_files.keys import LIST_KEYS, PATH_KEYS, SITE_ONLY
from tournament.classroom.course_files.own_layouts import spelt_as_own
from tournament.classroom.course_files.reading import (
    MAX_BYTES,
    CourseFile,
    FileMarks,
    built_in_team,
    decode,
    read_course_file,
)
from tournament.classroom.marks.document import DocumentError
from tournament.core.code_pages import code_page
from tournament.core.cpu_affinity import core_count
from tournament.domain.accounts.personal_names import TeamNames
from tournament.domain.tournaments.settings_table import (
    SETTING_OPTIONS,
    SETTINGS,
    Flag,
    Kind,
    Section,
    Setting,
    as_choice,
)
from tournament.processes.run.errors import RunError
from tournament.processes.subprocesses import MAX_WORKERS

DESCRIPTION = (
    "Play a tournament between the submissions in a download or folder, and write a static report. "
    "Needs no site, account or settings."
)
DEFAULT_NAME = "Pacman tournament"
INTERFACES = ("multicore", "generic", "inline", "celery")
_DEFAULTS = {"name": DEFAULT_NAME, "backend": "wasm"}
_HEADED_SECTIONS = (Section.LIMITS, Section.COMPUTING)


@dataclass(frozen=True)
class Options:
    """The `run` command's options. `settings` has the tournament settings, not yet validated.

    Three fields come from the TOML file: `saved_exclude` is its part of `exclude`, `own_layouts`
    are its custom layouts that will be played, and `notes` name its ignored parts.
    """

    submissions: Sequence[Path] = ()
    out: Path = Path("results")
    private: Path | None = None
    library: Path | None = None
    baselines: Sequence[str] = ()
    references: Sequence[Path] = ()
    starter_code: Sequence[Path] = ()
    exclude: Sequence[str] = ()
    saved_exclude: Sequence[str] = field(default=(), compare=False)
    main: Sequence[tuple[str, str]] = ()
    skip_late: bool = False
    team_names: str = ""
    encoding: str = ""
    seed: str = ""
    workers: int = field(default_factory=lambda: min(core_count(), MAX_WORKERS))
    interface: str = INTERFACES[0]
    broker: str = ""
    gifs: bool = True
    dry_run: bool = False
    check_only: bool = False
    json: bool = False
    traceback: bool = False
    settings: dict[str, Any] = field(default_factory=dict)
    marks: FileMarks | None = None
    own_layouts: dict[str, str] = field(default_factory=dict)
    notes: Sequence[str] = field(default=(), compare=False)

    @property
    def rules(self) -> Rules:
        """The rules that `--rules` names. Raises RunError for an unknown preset or option."""
        try:
            return Rules.named(self.settings.get("rules", SETTINGS["rules"].default))
        except UnknownRules as error:
            raise RunError(f"--rules: {error}") from error

    @property
    def private_folder(self) -> Path:
        """The absolute path of the private folder. By default, it is beside the report."""
        out = self.out.resolve()
        return self.private.resolve() if self.private else out.parent / f"{out.name}-private"


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise RunError(f"{message}. Use --help to list the options.")


def build_parser(program: str) -> argparse.ArgumentParser:
    """Return the command's parser. Options that are not given are absent from its results."""
    parser = _Parser(
        f"{program} run",
        usage="%(prog)s PATH [PATH ...] [--out DIR] [options]",
        description=DESCRIPTION,
        argument_default=argparse.SUPPRESS,
    )
    _add_file_options(parser)
    tournament = parser.add_argument_group("tournament")
    _add_setting_options(tournament, Section.FORMAT)
    tournament.add_argument("--library", type=_path, metavar="PATH",
        help="a folder, zip or wheel of modules that every team can import")  # fmt: skip
    tournament.add_argument("--seed", metavar="TEXT",
        help="the same seed gives the same results (default: random, then remembered)")  # fmt: skip
    _add_setting_options(parser.add_argument_group("time limits per agent"), Section.LIMITS)
    _add_machine_options(parser.add_argument_group("where matches run"))
    return parser


def _add_file_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("submissions", nargs="*", type=_path, metavar="PATH",
        help="a download from a learning platform, or a folder or archive of teams")  # fmt: skip
    add("--out", type=_path, metavar="DIR", help="folder for the public report (default: results)")
    add("--private", type=_path, metavar="DIR",
        help="folder for code, logs and the database (default: OUT-private)")  # fmt: skip
    add("--config", type=_path, metavar="FILE",
        help="TOML file with options and marks")  # fmt: skip
    add("--baselines", action="append", metavar="PATH|NAME",
        help="a folder of baselines, one team, or a built-in team; can be repeated")  # fmt: skip
    add("--references", action="append", type=_path, metavar="PATH",
        help="solutions to compare the teams' code with; can be repeated")  # fmt: skip
    add("--starter-code", action="append", type=_path, metavar="PATH",
        help="code that you handed out, which is not compared; can be repeated")  # fmt: skip
    add("--exclude", action="append", metavar="TEAM", help="leave a team out; can be repeated")
    add("--main", action="append", type=_main, metavar="TEAM=FILE",
        help="choose the file that plays for a team; can be repeated")  # fmt: skip
    add("--skip-late", action=argparse.BooleanOptionalAction,
        help="leave out submissions that the download marks as late")  # fmt: skip
    add("--team-names", type=str.lower, choices=list(map(str, TeamNames)),
        help="which names of the download the report shows: only groups', none, or all; also "
        "renames the teams of earlier runs (default for new teams: groups)")  # fmt: skip
    add("--encoding", type=_encoding, metavar="NAME",
        help="the code page of names and text that are not Unicode, such as cp850")  # fmt: skip
    add("--gifs", action=argparse.BooleanOptionalAction,
        help="render one GIF per pairing after the standings (default: yes)")  # fmt: skip
    add("--dry-run", action="store_true",
        help="list the submissions; play and write nothing")  # fmt: skip
    add("--check-only", action="store_true",
        help="check the submissions and estimate the full run, but play no pairings")  # fmt: skip
    add("--json", action="store_true", help="print the list of --dry-run as JSON")
    add("--traceback", action="store_true", help="show the traceback of an error")


def _add_setting_options(group: argparse._ArgumentGroup, section: Section) -> None:
    for setting in SETTINGS.values():
        # The few settings of the form's other sections are listed with the format.
        own = setting.section if setting.section in _HEADED_SECTIONS else Section.FORMAT
        if setting.flag and own is section:
            group.add_argument(flag(setting.flag.option), **_argument(setting, setting.flag))


def _argument(setting: Setting, option: Flag) -> dict[str, Any]:
    default = _DEFAULTS.get(setting.name) or (setting.default is not None and setting.default_text)
    argument: dict[str, Any] = {"metavar": option.metavar}
    if choices := [str(one) for one in option.choices or setting.choices]:
        default = default and default.replace("_", "-")
        metavar = f"{{{','.join(choices)}}}".replace("_", "-")
        argument = {"type": partial(_choice, choices), "metavar": metavar}
    elif setting.kind is Kind.SWITCH:
        argument = {"action": argparse.BooleanOptionalAction}
    elif setting.kind is Kind.LAYOUT_NAMES:
        default, argument["action"] = "all built-in", "append"
    return argument | {"help": f"{option.help} (default: {default})" if default else option.help}


def _add_machine_options(group: argparse._ArgumentGroup) -> None:
    add = group.add_argument
    add("--workers", type=_workers, metavar="N", help="parallel jobs (default: one per CPU core)")
    add("--interface", type=str.lower, choices=INTERFACES,
        help="the PyMW interface; `celery` plays on lab machines (default: multicore)")  # fmt: skip
    add("--broker", metavar="URL", help="the lab's message broker (default: $CELERY_BROKER_URL)")
    _add_setting_options(group, Section.COMPUTING)


def flag(option: str) -> str:
    """Return an option's name on the command line, such as `--group-size` for `group_size`."""
    return f"--{option.replace('_', '-')}"


def _path(text: str) -> Path:
    if not text:
        raise argparse.ArgumentTypeError("the path is empty")
    return Path(os.path.expanduser(text))


def _encoding(text: str) -> str:
    try:
        return code_page(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error).rstrip(".")) from error


def _main(text: str) -> tuple[str, str]:
    team, _, file = (part.strip() for part in text.rpartition("="))
    if not (team and file):
        raise argparse.ArgumentTypeError("give the team and its file, such as Owls=finalTeam.py")
    return team, file


def _choice(choices: list[str], text: str) -> str:
    value = as_choice(text, choices)
    if value not in choices:
        raise argparse.ArgumentTypeError(f"choose one of {', '.join(choices)}".replace("_", "-"))
    return value


def _workers(text: str) -> int:
    if not (text.isascii() and text.isdigit() and 1 <= int(text) <= MAX_WORKERS):
        raise argparse.ArgumentTypeError(f"use a whole number from 1 to {MAX_WORKERS}")
    return int(text)


def parse_options(arguments: Sequence[str], program: str) -> Options:
    """Parse the command line, whose options add to or override those in its `--config` file.

    Raises RunError if an option is invalid. `Options.settings` is validated later.
    """
    given = _parse(arguments, program)
    if config := given.pop("config", None):
        given = _combined(*_read_config(config, program), given)
    settings = {one.name: given.pop(key) for key, one in SETTING_OPTIONS.items() if key in given}
    options = Options(**given, settings=_DEFAULTS | settings)
    if not options.submissions:
        raise RunError(
            f"Give the download or folder that contains the submissions, for example: {program} "
            "run submissions.zip --out results/"
        )
    if options.json and not options.dry_run:
        raise RunError("--json needs --dry-run. A full run writes standings.json into --out.")
    if options.broker and options.interface != "celery":
        raise RunError("--broker needs --interface celery.")
    return options


def _combined(file: CourseFile, saved: dict[str, Any], given: dict[str, Any]) -> dict[str, Any]:
    """Merge the TOML file's `saved` options with those `given` on the command line.

    Lists are joined. Only `submissions` is replaced, so that this week's download does not play
    together with last week's.
    """
    own = file.own_layouts
    more = [name for one in given.get("layouts", ()) for name in spelt_as_own(one, own, _is_layout)]
    layouts = file.layouts(more, more_mazes=bool(given.get("mazes")))
    if layouts.is_listed:
        given = given | {"layouts": more}
    options = {**saved, **given, "saved_exclude": saved.get("exclude", ()), "marks": file.marks}
    options["own_layouts"] = layouts.own
    options["notes"] = [*file.unused_notes("A run", SITE_ONLY), *layouts.notes]
    for key in saved.keys() & given.keys() & set(LIST_KEYS) - {"submissions"}:
        options[key] = f"{saved[key]},{given[key]}" if key == "mazes" else saved[key] + given[key]
    return options


def _is_layout(text: str) -> bool:
    return text.lower() in layout_names() or os.path.exists(text)


def _parse(arguments: Sequence[str], program: str) -> dict[str, Any]:
    given = vars(build_parser(program).parse_intermixed_args(arguments))
    return {name: value for name, value in given.items() if value != []}


def _read_config(path: Path, program: str) -> tuple[CourseFile, dict[str, Any]]:
    """Return a TOML file and its options. Its relative paths start at the file's own folder."""
    try:
        with path.open("rb") as opened:
            file = read_course_file(decode(opened.read(MAX_BYTES + 1)))
        folder = path.absolute().parent
        arguments = [
            argument
            for key, value in file.options.items()
            if key not in SITE_ONLY
            for argument in _as_arguments(key, value, folder, file.own_layouts)
        ]
        return file, _parse(arguments, program)
    except OSError as error:
        raise RunError(f"Cannot read {path}: {error.strerror}.") from error
    except (DocumentError, RunError) as error:
        raise RunError(f"{path}: {error}") from error


def _as_arguments(key: str, value: Any, folder: Path, own_layouts: Container[str]) -> Iterator[str]:
    values = value if isinstance(value, list) else [value]
    if isinstance(value, bool):
        if value or key in ("gifs", "skip_late") or key in SETTING_OPTIONS:
            yield flag(key if value else f"no_{key}")
    elif key == "mazes":
        yield f"{flag(key)}={','.join(values)}"
    elif key in PATH_KEYS:
        for text in map(str, values):
            path = folder / os.path.expanduser(text)
            is_name = key == "layouts" or (key == "baselines" and built_in_team(text))
            is_own = key == "layouts" and text in own_layouts
            found = text if is_own or (is_name and not path.exists()) else str(path)
            yield found if key == "submissions" else f"{flag(key)}={found}"
    else:
        yield from (f"{flag(key)}={one}" for one in values)
