"""The options that several commands share, and the parsers for numeric values."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from itertools import pairwise
from typing import Any

from pacman_engine.cli.terminal_viewer import DEFAULT_FPS
from pacman_engine.match.replay import MAX_LENGTH
from pacman_engine.teams.backends import BACKENDS, DEFAULT, OPT_IN_VARIABLE

MIN_FPS, MAX_FPS = 0.1, 1000.0
DEFAULT_LENGTH, DEFAULT_RULES = 1200, "modern"
_SANDBOX = (
    f"where teams run (default: {DEFAULT}). wasm: in the sandbox, which measures time by counting "
    "instructions, so a match has the same result on every computer. native: in a Linux jail, "
    "timed by the system clock. process: in a lightly isolated process; needs the environment "
    f"variable {OPT_IN_VARIABLE}=1. none: directly in this process, without isolation; use this "
    "only for your own code"
)
IMAGE_HELP = "an image file, or the SHA-256 (at least 8 digits) of an image on this computer"


class CommandParser(argparse.ArgumentParser):
    """The parser of one command. Where `--json` is a flag, it also accepts `--json -`."""

    def parse_known_args(self, args: Sequence[str] | None = None, namespace: Any = None) -> Any:  # type: ignore[override]
        if args and self.get_default("json") is False:
            args = [
                now for before, now in pairwise(["", *args]) if (before, now) != ("--json", "-")
            ]
        return super().parse_known_args(args, namespace)


def add_rules(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--length",
        type=_length,
        metavar="N",
        help="total number of moves for all four agents (default: your course's, or else "
        f"{DEFAULT_LENGTH})",
    )
    parser.add_argument(
        "--rules",
        choices=("classic", "modern"),
        help=f"rule set (default: your course's, or else {DEFAULT_RULES})",
    )
    parser.add_argument(
        "--default-limits",
        action="store_true",
        help="use the default time limits instead of your course's, as a check does",
    )


def add_no_course(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--no-course",
        action="store_true",
        help="ignore the layouts, limits and runtime image of the course that you are logged in to",
    )


def add_main(parser: argparse.ArgumentParser, option: str) -> None:
    parser.add_argument(
        option,
        default="",
        metavar="FILE",
        help="the team's main file, if several files define createTeam",
    )


def add_sandbox(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--sandbox", choices=BACKENDS, default=DEFAULT, help=_SANDBOX)
    add_image_option(parser)


def add_image_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--image",
        metavar="FILE|SHA",
        help=f"the runtime image to use, such as one downloaded from your site: {IMAGE_HELP} "
        "(default: your course's image, or else this engine's, with numpy if that image has been "
        "built)",
    )


def add_fps(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--fps",
        type=_fps,
        metavar="N",
        help=f"playback speed in the terminal, in moves per second (default: {DEFAULT_FPS:g})",
    )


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
