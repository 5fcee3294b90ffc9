"""The argparse definitions of all commands and their options."""

from __future__ import annotations

import argparse
import textwrap
from collections.abc import Callable
from importlib import import_module
from typing import TypeAlias

from pacman_engine.cli.path_arguments import Paths, typed_path
from pacman_engine.cli.shared_options import (
    IMAGE_HELP,
    CommandParser,
    Repeatable,
    add_cores,
    add_fps,
    add_game,
    add_image_option,
    add_json_file,
    add_layout,
    add_main,
    add_match_library,
    add_no_course,
    add_sandbox,
    at_least,
    move_count,
    port_number,
)
from pacman_engine.cli.site_parser import add_site_commands
from pacman_engine.cli.version import ShowVersion
from pacman_engine.client.shell import command
from pacman_engine.layouts.maze_names import other_maze_note
from pacman_engine.teams.backends import BACKENDS

_TEAM = "a folder, a .zip file, a .py file or the name of a built-in team"
_REPLAY = (
    "save the replay to FILE, and the teams' output and debug drawings to a .logs.json file next "
    "to it"
)
_GAMES = (
    "play N matches in total and print the win rates of the --red team, which plays both colours "
    "in turn. --blue and --layout can then be repeated or be lists, as in --blue baseline,greedy"
)
_MATCH = "a replay file, or the ID or URL of a match on the site"
_NUMPY = (
    "build the image that includes numpy, from PyPI packages. This takes several minutes at low "
    "priority. Later matches use this image if a team may need numpy"
)
_GROUPS = {
    "Write and test a team": ("new", "play", "check", "compare", "debug"),
    "Use your course's site": ("login", "submit", "status", "standings", "matches", "logout"),
    "Watch and verify matches": ("view", "watch", "gif", "verify"),
    "Inspect the engine": ("layouts", "teams", "image", "conform"),
}
_EXIT_CODES = (
    "Exit codes: 0 success; 1 a team was rejected or verification failed; 2 invalid input, or "
    "something required is missing; 3 submit could not get the result of the check."
)
_MISMATCH = "Exits with 1 on a mismatch."
_HELP_WIDTH = 79
Commands: TypeAlias = "argparse._SubParsersAction[argparse.ArgumentParser]"
Run = Callable[[argparse.Namespace], int]


def build_parser(name: str = "") -> argparse.ArgumentParser:
    """Return the parser for all commands. If `name` is `play`, save time by leaving out the rest.

    The parsed options have a `run` function that executes the command.
    """
    parser = argparse.ArgumentParser(
        prog=command(),
        usage="%(prog)s COMMAND [--help] ...",
        epilog=textwrap.fill(_EXIT_CODES, _HELP_WIDTH),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("--version", action=ShowVersion, nargs=0, help="show the version and exit")
    commands: Commands = parser.add_subparsers(
        prog=parser.prog,
        help=argparse.SUPPRESS,
        metavar="COMMAND",
        required=True,
        parser_class=CommandParser,
    )
    _add_play(commands)
    if name == "play":
        return parser
    _add_new(commands)
    _add_debug(commands)
    _add_check(commands)
    _add_compare(commands)
    add_site_commands(lambda name, text: _command(commands, name, text, _lazy(f"site.{name}")))
    _add_replays(commands)
    _add_lists(commands)
    _add_image(commands)
    parser.description = _overview(commands)
    return parser


def _overview(commands: Commands) -> str:
    """List the commands by task, because argparse can only list them in one group."""
    lines = ["Play, check and replay matches of Pacman capture the flag."]
    for title, names in _GROUPS.items():
        lines += ["", f"{title}:"]
        for name in names:
            row = f"  {name:11}{commands.choices[name].description}"
            lines += textwrap.wrap(row, _HELP_WIDTH, subsequent_indent=" " * 13)
    return "\n".join(lines)


def _lazy(module: str, function: str = "run") -> Run:
    """Return a wrapper that imports a command's module only when its function is called."""

    def run(options: argparse.Namespace) -> int:
        found: Run = getattr(import_module(f"pacman_engine.cli.{module}"), function)
        return found(options)

    return run


def _command(
    commands: Commands, name: str, text: str, run: Run, epilog: str | None = None
) -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = commands.add_parser(name, description=text, epilog=epilog)
    parser.set_defaults(run=run)
    return parser


def _add_new(commands: Commands) -> None:
    from pacman_engine.cli.local import new

    parser = _command(commands, "new", "Create a starter team in a new folder.", new.run)
    parser.add_argument("team", type=typed_path, metavar="TEAM", help="the folder to create")
    parser.add_argument(
        "--editor-files",
        action="store_true",
        help="only add the files that editors and tests need, to a team's existing folder",
    )
    parser.add_argument(
        "--style",
        choices=new.STYLES,
        default=new.STYLES[0],
        help="naming style of the API: classic (createTeam, chooseAction) or contest (create_team, "
        "choose_action) (default: classic)",
    )


def _play(options: argparse.Namespace) -> int:
    return _lazy("local.games" if options.games else "local.play")(options)


def _add_play(commands: Commands) -> None:
    parser = _command(commands, "play", "Play one match, or many with --games.", _play)
    for side in ("red", "blue"):
        parser.add_argument(
            f"--{side}",
            action=Repeatable,
            required=True,
            type=typed_path,
            metavar="TEAM",
            help=f"the {side} team: {_TEAM}",
        )
        add_main(parser, f"--{side}-main")
        parser.add_argument(
            f"--{side}-name", metavar="NAME", help=f"the {side} team's name in the replay and GIF"
        )
        parser.add_argument(
            f"--{side}-opts",
            default="",
            metavar="A=B,C",
            help=f"arguments for the {side} team's createTeam",
        )
    add_layout(parser)
    parser.add_argument("--games", type=at_least(1), metavar="N", help=_GAMES)
    add_cores(parser)
    parser.add_argument(
        "--seed",
        metavar="SEED",
        help="random seed; determines who moves first, the noise in distance readings and the "
        "agents' random numbers",
    )
    add_game(parser)
    add_sandbox(parser)
    add_no_course(parser)
    parser.add_argument(
        "--rng",
        choices=("own", "shared"),
        default="own",
        help="own (default): each team has its own random number generator. shared: use a single "
        "generator in the same order as the original Berkeley engine; needs --sandbox none",
    )
    parser.add_argument(
        "--keep-files",
        action="store_true",
        help="save files that the teams write, such as learned weights, in their folders (always "
        "on for a single match with --sandbox none). With --games, the matches are played one "
        "after another, and each starts with the files of the previous one",
    )
    parser.add_argument("--watch", action="store_true", help="show the match in the terminal")
    add_fps(parser)
    parser.add_argument("--view", action="store_true", help="show the match in the browser")
    parser.add_argument(
        "--logs", action="store_true", help="show the teams' output and how long their moves took"
    )
    parser.add_argument(
        "--gif",
        type=typed_path,
        metavar="FILE",
        help="save the match as an animated GIF",
    )
    parser.add_argument("--replay", type=typed_path, metavar="FILE", help=_REPLAY)
    add_json_file(parser, "result")


def _add_debug(commands: Commands) -> None:
    text = "Play your code against a match's recorded opponent."
    parser = _command(commands, "debug", text, _lazy("local.debug"))
    parser.add_argument("replay", type=typed_path, metavar="REPLAY", help=_MATCH)
    parser.add_argument("team", type=typed_path, metavar="TEAM", help=f"your team: {_TEAM}")
    add_main(parser, "--main")
    parser.add_argument(
        "--side",
        choices=("red", "blue"),
        help="your team's side (default: your side in a match from the site, or else the side "
        "that ran this code, or else the side that forfeited)",
    )
    add_match_library(parser)
    add_sandbox(parser)
    add_no_course(parser)
    parser.add_argument("--save", type=typed_path, metavar="FILE", help=_REPLAY)
    parser.add_argument("--json", action="store_true", help="print the result as JSON")


def _add_check(commands: Commands) -> None:
    text = "Run the site's check and trial matches on your computer."
    parser = _command(
        commands, "check", text, _lazy("local.check"), "Exits with 1 if the team is rejected."
    )
    parser.add_argument("team", type=typed_path, metavar="TEAM", help=_TEAM)
    add_main(parser, "--main")
    parser.add_argument(
        "--layout",
        action="append",
        default=[],
        type=typed_path,
        metavar="NAME",
        help="a layout to check the team on, as a name or a file; can be repeated (default: "
        "those of your course's check, or else built-in layouts)",
    )
    add_game(parser)
    add_sandbox(parser)
    add_no_course(parser)
    parser.add_argument(
        "--quick", action="store_true", help="skip the trial matches that follow the check"
    )
    add_json_file(parser, "report")


def _add_compare(commands: Commands) -> None:
    from pacman_engine.trials.comparison import MAX_PAIRS, OPPONENTS

    text = "Play until it is clear which of two versions is stronger."
    parser = _command(commands, "compare", text, _lazy("local.compare"))
    parser.add_argument("old", type=typed_path, metavar="OLD", help=f"the old version: {_TEAM}")
    parser.add_argument("new", type=typed_path, metavar="NEW", help=f"the new version: {_TEAM}")
    add_main(parser, "--main")
    parser.add_argument(
        "--against",
        action="append",
        type=typed_path,
        metavar="TEAM,TEAM",
        help=f"the opponents that both versions play (default: {','.join(OPPONENTS)})",
    )
    parser.add_argument(
        "--layout",
        action="append",
        type=typed_path,
        metavar="NAME,NAME",
        help="layout names or files (default: those of your course's game, or else all built-in)",
    )
    parser.add_argument(
        "--seed", metavar="SEED", help="random seed; the same seed gives the same matches"
    )
    add_game(parser)
    parser.add_argument(
        "--matches",
        type=at_least(2),
        default=2 * MAX_PAIRS,
        metavar="N",
        help=f"stop after this many matches (default: {2 * MAX_PAIRS})",
    )
    add_cores(parser)
    add_image_option(parser)
    add_no_course(parser)
    add_json_file(parser, "result")


def _add_replays(commands: Commands) -> None:
    _add_verify(commands)
    parser = _command(
        commands, "gif", "Save a replay as an animated GIF.", _lazy("local.replays", "gif")
    )
    parser.add_argument("replay", type=typed_path, metavar="REPLAY", help=_MATCH)
    parser.add_argument("out", type=typed_path, metavar="OUT", help="the GIF file to write")
    parser = _command(commands, "watch", "Show a replay in the terminal.", _lazy("local.watch"))
    parser.add_argument("replay", type=typed_path, metavar="REPLAY", help=_MATCH)
    add_fps(parser)
    parser.add_argument(
        "--from",
        dest="start",
        type=move_count,
        default=0,
        metavar="MOVE",
        help="skip this many moves (default: 0)",
    )
    _add_view(commands)
    text = "Compare this engine with recordings of the original engines."
    parser = _command(commands, "conform", text, _lazy("local.replays", "conform"), _MISMATCH)
    parser.add_argument("files", nargs="+", action=Paths, metavar="FILE", help="a recording")


def _add_view(commands: Commands) -> None:
    text = "Open a replay in your browser, with output and debug drawings."
    parser = _command(commands, "view", text, _lazy("local.view"))
    parser.add_argument("replay", type=typed_path, metavar="REPLAY", help=_MATCH)
    parser.add_argument(
        "other",
        nargs="?",
        type=typed_path,
        metavar="OTHER",
        help="a second replay to show side by side",
    )
    parser.add_argument(
        "--output",
        type=typed_path,
        metavar="FILE",
        help="write a self-contained HTML file instead of starting a web server",
    )
    parser.add_argument(
        "--port",
        type=port_number,
        default=0,
        metavar="N",
        help="port for the local web server (default: any free port)",
    )
    parser.add_argument(
        "--json",
        action="store_true",
        help="print the result, replay and debug logs as JSON instead of starting a web server",
    )


def _add_verify(commands: Commands) -> None:
    text = "Verify replays by re-simulating their moves."
    parser = _command(commands, "verify", text, _lazy("local.verify"), _MISMATCH)
    parser.add_argument("replays", nargs="+", action=Paths, metavar="REPLAY", help=_MATCH)
    parser.add_argument(
        "--replay-agents",
        action="store_true",
        help="also re-run the agents, and compare their moves, instruction counts (fuel) and the "
        "result. This needs both teams and the runtime image that the replay names",
    )
    for side in ("red", "blue"):
        parser.add_argument(
            f"--{side}",
            type=typed_path,
            metavar="TEAM",
            help=f"the {side} team: {_TEAM}",
        )
        add_main(parser, f"--{side}-main")
    parser.add_argument(
        "--archives",
        type=typed_path,
        metavar="DIR",
        help="a folder of team and library zips, matched by SHA-256",
    )
    add_match_library(parser)
    parser.add_argument(
        "--image",
        type=typed_path,
        metavar="FILE|SHA",
        help=f"the runtime image of the match: {IMAGE_HELP}",
    )
    parser.add_argument(
        "--sandbox",
        choices=BACKENDS,
        help="the sandbox that the match was played in. Only needed for none, to confirm that the "
        "teams may run without isolation",
    )


def _add_lists(commands: Commands) -> None:
    text = "List the available layouts, check layout files, or show mazes."
    epilog = f"{other_maze_note()} Exits with 1 for a bad layout."
    parser = _command(commands, "layouts", text, _lazy("local.list_commands", "layouts"), epilog)
    parser.add_argument(
        "what",
        nargs="*",
        action=Paths,
        metavar="FILE",
        help="a layout file to check, or the name of a maze to show, such as RANDOM7",
    )
    add_no_course(parser)
    parser = _command(
        commands, "teams", "List the built-in teams.", _lazy("local.list_commands", "teams")
    )
    parser.add_argument(
        "what", nargs="?", choices=("list",), default="list", help="the default action"
    )


def _add_image(commands: Commands) -> None:
    parser = _command(
        commands,
        "image",
        "Build, list, locate or verify the sandbox's runtime images.",
        _lazy("local.runtime_image", "build"),
    )
    actions = parser.add_subparsers(dest="action", required=True, metavar="ACTION")
    for name, run, what in (
        (
            "build",
            _lazy("local.runtime_image", "build"),
            "Build this engine's runtime image if it is missing.",
        ),
        ("list", _lazy("local.runtime_image", "show"), "List the runtime images on this computer."),
        (
            "path",
            _lazy("local.runtime_image", "path"),
            "Print the path of this engine's runtime image.",
        ),
    ):
        parser = actions.add_parser(name, help=what, description=what)
        parser.set_defaults(run=run)
        if name == "build":
            parser.add_argument("--numpy", action="store_true", help=_NUMPY)
    what = "Rebuild the runtime image from source, and compare it with another one."
    parser = actions.add_parser("verify", help=what, description=what, epilog=_MISMATCH)
    parser.set_defaults(run=_lazy("local.verify_image"))
    parser.add_argument(
        "target",
        nargs="?",
        type=typed_path,
        metavar="TARGET",
        help=f"a site's URL; {_MATCH}; an image file; or a SHA-256 (default: the SHA-256 that is "
        "recorded for this version)",
    )
    parser.add_argument(
        "--numpy",
        action="store_true",
        help="rebuild the image that includes numpy, which can take several minutes",
    )
