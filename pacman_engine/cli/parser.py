"""The commands and their options."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from importlib import import_module
from typing import TypeAlias

from pacman_engine import ENGINE_VERSION
from pacman_engine.cli import new
from pacman_engine.cli.command import command
from pacman_engine.cli.screen import DEFAULT_FPS
from pacman_engine.comparison import MOST_PAIRS, OPPONENTS
from pacman_engine.layout import DEFAULT_LAYOUT
from pacman_engine.replay import MAX_LENGTH
from pacman_engine.teams.backends import BACKENDS, DEFAULT, PERMISSION

_TEAM = "a folder, a .zip, a .py file or the name of one of our teams"
_SANDBOX = (
    f"where teams run (default {DEFAULT}: in the sandbox, whose clock counts instructions, so that "
    "a match comes out the same on every machine); native: in a jail of this Linux, by its clock; "
    f"process: isolates lightly and needs {PERMISSION}=1 in the environment; none: in this very "
    "process, for your own code only"
)
_IMAGE = "a file, or the SHA-256 (or its first 8 digits or more) of an image that is here"
_REPLAY = "write the replay document, and what the teams printed and drew into a file beside it"
_NUMPY = (
    "the image with numpy, from PyPI's packages: takes minutes, at low priority; what is played "
    "afterwards takes it by itself"
)
MIN_FPS, MAX_FPS = 0.1, 1000.0
Commands: TypeAlias = "argparse._SubParsersAction[argparse.ArgumentParser]"
Run = Callable[[argparse.Namespace], int]


def build_parser() -> argparse.ArgumentParser:
    """The parser of all commands; ``run`` of what it returns carries one out."""
    parser = argparse.ArgumentParser(
        prog=command(),
        description="Pacman capture the flag: play, check, replay and draw matches.",
        epilog="Exit code 0: done. 1: rejected, or a mismatch. 2: bad input, or something missing.",
    )
    parser.add_argument("--version", action="version", version=f"engine {ENGINE_VERSION}")
    commands = parser.add_subparsers(metavar="command", required=True)
    _add_new(commands)
    _add_play(commands)
    _add_check(commands)
    _add_compare(commands)
    _add_replays(commands)
    _add_lists(commands)
    _add_image(commands)
    return parser


def _later(module: str, function: str = "run") -> Run:
    """A function of the command line; what it needs is imported only when it is called."""

    def run(options: argparse.Namespace) -> int:
        found: Run = getattr(import_module(f"pacman_engine.cli.{module}"), function)
        return found(options)

    return run


def _command(commands: Commands, name: str, text: str, run: Run) -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = commands.add_parser(name, help=text, description=text)
    parser.set_defaults(run=run)
    return parser


def _add_new(commands: Commands) -> None:
    parser = _command(commands, "new", "Make a team to start from, in a new folder.", new.run)
    parser.add_argument("team", metavar="TEAM", help="the folder to make; it must not exist yet")
    parser.add_argument(
        "--style",
        choices=new.STYLES,
        default=new.STYLES[0],
        help="spelling: classic (createTeam, chooseAction) or contest (create_team, "
        "choose_action); default classic",
    )


def _add_play(commands: Commands) -> None:
    parser = _command(commands, "play", "Play one match between two teams.", _later("play"))
    for side in ("red", "blue"):
        parser.add_argument(
            f"--{side}", required=True, metavar="T", help=f"the {side} team: {_TEAM}"
        )
        _add_main(parser, f"--{side}-main")
        parser.add_argument(f"--{side}-name", metavar="NAME", help="its name in replay and film")
        parser.add_argument(
            f"--{side}-opts", default="", metavar="A=B,C", help="options for its createTeam"
        )
    parser.add_argument(
        "--layout",
        default=DEFAULT_LAYOUT,
        metavar="NAME",
        help="a layout's name, a file with one, or RANDOM (RANDOM7: maze number 7); "
        f"default {DEFAULT_LAYOUT}",
    )
    parser.add_argument("--seed", metavar="S", help="decides starter, noise and the agents' random")
    _add_rules(parser)
    _add_sandbox(parser)
    parser.add_argument(
        "--rng",
        choices=("own", "shared"),
        default="own",
        help="shared: draw in the order of the original (only with --sandbox none)",
    )
    parser.add_argument(
        "--keep-files",
        action="store_true",
        help="what the teams write, such as what they have learnt, comes back into their folders "
        "(with --sandbox none it always does)",
    )
    parser.add_argument("--watch", action="store_true", help="show the match in the terminal")
    _add_fps(parser)
    parser.add_argument("--view", action="store_true", help="show the match in the browser")
    parser.add_argument(
        "--logs", action="store_true", help="say what the teams printed and how long they took"
    )
    parser.add_argument("--gif", metavar="FILE", help="write a film of the match")
    parser.add_argument("--replay", metavar="FILE", help=_REPLAY)
    parser.add_argument("--json", metavar="FILE|-", help="write the result as JSON (-: to stdout)")


def _add_rules(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--length",
        type=_length,
        default=1200,
        metavar="N",
        help="moves, all agents together (default 1200)",
    )
    parser.add_argument("--rules", choices=("classic", "modern"), default="modern")


def _add_main(parser: argparse.ArgumentParser, option: str) -> None:
    parser.add_argument(
        option, default="", metavar="FILE", help="the file of the team that plays, if several could"
    )


def _add_sandbox(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--sandbox", choices=BACKENDS, default=DEFAULT, help=_SANDBOX)
    _add_image_option(parser)


def _add_image_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--image",
        metavar="FILE|SHA",
        help=f"the sandbox's runtime image, such as that of a site: {_IMAGE}; default: our own, "
        "with numpy if that was built",
    )


def _add_fps(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--fps",
        type=_fps,
        metavar="N",
        help=f"moves shown a second, in a terminal (default {DEFAULT_FPS:g})",
    )


def _add_check(commands: Commands) -> None:
    text = "Check a team as an upload is checked; exit code 1 if it is rejected."
    parser = _command(commands, "check", text, _later("check"))
    parser.add_argument("team", metavar="T", help=_TEAM)
    _add_main(parser, "--main")
    parser.add_argument(
        "--layout",
        action="append",
        default=[],
        metavar="NAME",
        help="a layout that matters to the team, by its name or as a file; may be given several "
        "times. Without it the team is checked on our own",
    )
    _add_sandbox(parser)
    parser.add_argument(
        "--quick", action="store_true", help="only the verdict: play no whole matches after it"
    )
    parser.add_argument("--json", metavar="FILE|-", help="write the report as JSON (-: to stdout)")


def _add_compare(commands: Commands) -> None:
    text = "Find out whether a new version is better than an old one: plays until it is decided."
    parser = _command(commands, "compare", text, _later("compare"))
    parser.add_argument("old", metavar="OLD", help=_TEAM)
    parser.add_argument("new", metavar="NEW", help="the same")
    _add_main(parser, "--main")
    parser.add_argument(
        "--against",
        action="append",
        metavar="T,T",
        help=f"the opponents of both (default {','.join(OPPONENTS)})",
    )
    parser.add_argument(
        "--layout", action="append", metavar="NAME,NAME", help="names or files (default: all ours)"
    )
    parser.add_argument("--seed", metavar="S", help="the same seed plays the same matches")
    _add_rules(parser)
    parser.add_argument(
        "--matches",
        type=_at_least(2),
        default=2 * MOST_PAIRS,
        metavar="N",
        help=f"give up after so many (default {2 * MOST_PAIRS})",
    )
    parser.add_argument(
        "--cores", type=_at_least(1), metavar="N", help="matches at a time (default: all cores)"
    )
    _add_image_option(parser)
    parser.add_argument("--json", metavar="FILE|-", help="write the result as JSON (-: to stdout)")


def _add_replays(commands: Commands) -> None:
    _add_verify(commands)
    parser = _command(commands, "gif", "Draw the film of a replay.", _later("replays", "gif"))
    parser.add_argument("replay", metavar="REPLAY")
    parser.add_argument("out", metavar="OUT")
    parser = _command(commands, "watch", "Show a replay in the terminal.", _later("watch"))
    parser.add_argument("replay", metavar="REPLAY")
    _add_fps(parser)
    parser.add_argument(
        "--from",
        dest="start",
        type=_start,
        default=0,
        metavar="MOVE",
        help="begin after so many moves (default 0)",
    )
    _add_view(commands)
    text = "Hold the engine against recordings of the original engines; exit code 1 on a mismatch."
    parser = _command(commands, "conform", text, _later("replays", "conform"))
    parser.add_argument("files", nargs="+", metavar="FILE")


def _add_view(commands: Commands) -> None:
    text = "Show a replay in the browser, move by move, with what the teams printed and drew."
    parser = _command(commands, "view", text, _later("view"))
    parser.add_argument("replay", metavar="REPLAY")
    parser.add_argument(
        "other", nargs="?", metavar="OTHER", help="a second replay, shown beside it move by move"
    )
    parser.add_argument(
        "--output", metavar="FILE", help="write one HTML file that shows it, and serve nothing"
    )
    parser.add_argument(
        "--port", type=_port, default=0, metavar="N", help="serve it here (default: any free port)"
    )


def _add_verify(commands: Commands) -> None:
    text = "Play the moves of replays again and compare; exit code 1 on any mismatch."
    parser = _command(commands, "verify", text, _later("verify"))
    parser.add_argument("replays", nargs="+", metavar="REPLAY")
    parser.add_argument(
        "--replay-agents",
        action="store_true",
        help="let the agents play the whole match again, and compare moves, fuel and end; needs "
        "both teams, and the image and the version of wasmtime that the replay names",
    )
    for side in ("red", "blue"):
        parser.add_argument(f"--{side}", metavar="T", help=f"the {side} team: {_TEAM}")
        _add_main(parser, f"--{side}-main")
    parser.add_argument(
        "--archives", metavar="DIR", help="a folder with the teams' archives, found by SHA-256"
    )
    parser.add_argument(
        "--image", metavar="FILE|SHA", help=f"the runtime image of the match: {_IMAGE}"
    )
    parser.add_argument(
        "--sandbox",
        choices=BACKENDS,
        help="where the match was played; to be given only for none, which isolates nobody",
    )


def _add_lists(commands: Commands) -> None:
    text = (
        "List our own layouts, or say what files with layouts are; exit code 1 if one is no good."
    )
    parser = _command(commands, "layouts", text, _later("lists", "layouts"))
    parser.add_argument("what", nargs="*", metavar="FILE", help="a layout of your own")
    parser = _command(commands, "teams", "List our own teams.", _later("lists", "teams"))
    parser.add_argument("what", nargs="?", choices=("list",), default="list")


def _length(text: str) -> int:
    if not text.isascii() or not text.isdigit() or not 1 <= int(text[:9]) <= MAX_LENGTH:
        raise argparse.ArgumentTypeError(f"must be a number of moves from 1 to {MAX_LENGTH}")
    return int(text)


def _at_least(least: int) -> Callable[[str], int]:
    def number(text: str) -> int:
        if not text.isascii() or not text.isdigit() or int(text[:9]) < least:
            raise argparse.ArgumentTypeError(f"must be a number of {least} or more")
        return int(text[:9])

    return number


def _start(text: str) -> int:
    if not text.isascii() or not text.isdigit() or int(text[:9]) > MAX_LENGTH:
        raise argparse.ArgumentTypeError(f"must be a number of moves from 0 to {MAX_LENGTH}")
    return int(text)


def _port(text: str) -> int:
    if not text.isascii() or not text.isdigit() or not 1 <= int(text[:9]) <= 65_535:
        raise argparse.ArgumentTypeError("must be a number from 1 to 65535")
    return int(text)


def _fps(text: str) -> float:
    try:
        fps = float(text)
    except ValueError:
        fps = 0.0
    if not MIN_FPS <= fps <= MAX_FPS:
        raise argparse.ArgumentTypeError(f"must be a number from {MIN_FPS:g} to {MAX_FPS:g}")
    return fps


def _add_image(commands: Commands) -> None:
    parser = _command(
        commands,
        "image",
        "Build, list or find the images of the sandbox.",
        _later("image", "build"),
    )
    actions = parser.add_subparsers(dest="action", required=True, metavar="ACTION")
    for name, run, what in (
        ("build", _later("image", "build"), "Make this engine's image, unless it is there."),
        ("list", _later("image", "show"), "List the images of this machine."),
        ("path", _later("image", "path"), "Print where this engine's image lies."),
    ):
        parser = actions.add_parser(name, help=what, description=what)
        parser.set_defaults(run=run)
        if name == "build":
            parser.add_argument("--numpy", action="store_true", help=_NUMPY)
