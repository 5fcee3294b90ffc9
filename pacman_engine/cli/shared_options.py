"""The options that several commands share, and the parsers for numeric values."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from itertools import pairwise
from typing import Any

from pacman_engine.cli.path_arguments import typed_path
from pacman_engine.layout import DEFAULT_LAYOUT
from pacman_engine.layouts.maze_names import other_maze_note
from pacman_engine.match.game import DEFAULT_GAME
from pacman_engine.match.replay import MAX_LENGTH
from pacman_engine.rules.options import OPTIONS, PRESETS, Rules, UnknownRules
from pacman_engine.teams.backends import BACKENDS, DEFAULT, OPT_IN_VARIABLE

MIN_FPS, DEFAULT_FPS, MAX_FPS = 0.1, 20.0, 1000.0
_SANDBOX = (
    f"where teams run (default: {DEFAULT}). wasm: in the sandbox, which measures time by counting "
    "instructions, so a match has the same result on every computer. native: in a Linux jail, "
    "timed by the system clock. process: in a lightly isolated process; needs the environment "
    f"variable {OPT_IN_VARIABLE}=1. none: directly in this process, without isolation; use this "
    "only for your own code"
)
_LIBRARY = "a folder, a .zip file, a wheel or a .py file"
IMAGE_HELP = "an image file, or the SHA-256 (at least 8 digits) of an image on this computer"


class CommandParser(argparse.ArgumentParser):
    """The parser of one command. Where `--json` is a flag, it also accepts `--json -`."""

    def parse_known_args(self, args: Sequence[str] | None = None, namespace: Any = None) -> Any:  # type: ignore[override]
        if args and self.get_default("json") is False:
            args = [
                now for before, now in pairwise(["", *args]) if (before, now) != ("--json", "-")
            ]
        return super().parse_known_args(args, namespace)


class Repeatable(argparse.Action):
    """Stores an option's last value as usual, and all of its values as the list `all_NAME`."""

    def __call__(
        self,
        parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        values: Any,
        option_string: str | None = None,
    ) -> None:
        setattr(namespace, self.dest, values)
        vars(namespace).setdefault(f"all_{self.dest}", []).append(values)


def add_cores(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--cores",
        type=at_least(1),
        metavar="N",
        help="number of matches to play in parallel (default: one per CPU core)",
    )


def add_game(parser: argparse.ArgumentParser) -> None:
    """Add the options that `course_defaults.chosen_game` reads."""
    choices = (
        f"{name}={'N' if isinstance(one.values, range) else '|'.join(one.values)}"
        for name, one in OPTIONS.items()
    )
    parser.add_argument(
        "--rules",
        type=_rules,
        metavar="NAME",
        help=f"a preset: {', '.join(PRESETS)}. Changes can follow, as in classic,sight=all: "
        f"{', '.join(choices)} (default: your course's rules, or else {DEFAULT_GAME.rules.name})",
    )
    parser.add_argument(
        "--length",
        type=_length,
        metavar="N",
        help="total number of moves for all four agents (default: your course's, or else "
        f"{DEFAULT_GAME.length})",
    )
    parser.add_argument(
        "--default-limits",
        action="store_true",
        help="use the default time limits instead of your course's",
    )
    parser.add_argument(
        "--library",
        type=typed_path,
        metavar="PATH",
        help=f"modules that every team can import: {_LIBRARY} (default: your course's library)",
    )


def add_match_library(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--library",
        type=typed_path,
        metavar="PATH",
        help=f"the match's course library: {_LIBRARY} (default: download it from the site)",
    )


def add_layout(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--layout",
        action=Repeatable,
        type=typed_path,
        metavar="NAME",
        help="a layout name, a layout file, RANDOM for a random maze, or RANDOM with a seed (such "
        f"as RANDOM7) for a repeatable maze. {other_maze_note(7)} (default: {DEFAULT_LAYOUT}, or "
        "the first layout of your course's game if it has no such layout)",
    )


def add_json_file(parser: argparse.ArgumentParser, content: str) -> None:
    parser.add_argument(
        "--json",
        type=typed_path,
        metavar="FILE|-",
        help=f"write the {content} as JSON (use - for stdout)",
    )


def add_no_course(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--no-course",
        action="store_true",
        help="ignore the game, layouts and runtime image of the course that you are logged in to",
    )


def add_main(parser: argparse.ArgumentParser, option: str) -> None:
    parser.add_argument(
        option,
        default="",
        type=typed_path,
        metavar="FILE",
        help="the team's main file, if several files define createTeam",
    )


def add_sandbox(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--sandbox", choices=BACKENDS, default=DEFAULT, help=_SANDBOX)
    add_image_option(parser)


def add_image_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--image",
        type=typed_path,
        metavar="FILE|SHA",
        help=f"the runtime image to use, such as one downloaded from your site: {IMAGE_HELP} "
        "(default: your course's image, or else this engine's, with numpy if a team may need it "
        "and that image has been built)",
    )


def add_fps(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--fps",
        type=_fps,
        metavar="N",
        help=f"playback speed in the terminal, in moves per second (default: {DEFAULT_FPS:g})",
    )


def _rules(text: str) -> Rules:
    try:
        return Rules.named(text)
    except UnknownRules as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _length(text: str) -> int:
    if not text.isascii() or not text.isdigit() or not 1 <= int(text[:9]) <= MAX_LENGTH:
        raise argparse.ArgumentTypeError(f"must be a number of moves from 1 to {MAX_LENGTH}")
    return int(text)


def at_least(minimum: int) -> Callable[[str], int]:
    def number(text: str) -> int:
        if not text.isascii() or not text.isdigit() or int(text[:9]) < minimum:
            raise argparse.ArgumentTypeError(f"must be a whole number, at least {minimum}")
        return int(text[:9])

    return number


def move_count(text: str) -> int:
    if not text.isascii() or not text.isdigit() or int(text[:9]) > MAX_LENGTH:
        raise argparse.ArgumentTypeError(f"must be a number of moves from 0 to {MAX_LENGTH}")
    return int(text)


def port_number(text: str) -> int:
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
