"""The argparse definitions of the commands that use a site's API.

This module is outside `site/` because every command imports it.
"""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from itertools import pairwise

from pacman_engine.cli.files import write_json
from pacman_engine.cli.path_arguments import typed_path
from pacman_engine.cli.shared_options import add_main, at_least

AddCommand = Callable[[str, str], argparse.ArgumentParser]
_COMMANDS = ("login", "logout", "submit", "status", "standings", "matches")
_TOKEN_PREFIX = "pacman_pat_"  # noqa: S105 - importing `token_format` would slow every command down
_TOKEN_ARGUMENT = (
    "a token must not be an argument, because other users and your shell's history can see it. "  # noqa: S105
    "Run `login URL` and paste the token at the prompt, or set PACMAN_TOKEN"
)
_TIMEOUT, _MATCHES = 1800, 20


def add_site_commands(add: AddCommand) -> None:
    """Define the commands. `add` takes a command's name and its description."""
    for define in (_login, _logout, _submit, _status, _standings, _matches):
        parser = define(add)
        if define is not _logout:
            parser.add_argument(
                "--course",
                metavar="COURSE",
                help="a course's slug, name or URL (default: PACMAN_COURSE, the course that you "
                "logged in to, or your only course)",
            )
        parser.add_argument(
            "--json",
            nargs="?",
            const="-",
            type=typed_path,
            metavar="FILE.json",
            help="print the result or the error as JSON, or write it to a file",
        )


def _login(add: AddCommand) -> argparse.ArgumentParser:
    parser = add("login", "Log in to your course's site with a personal access token.")
    parser.epilog = "The token is read from PACMAN_TOKEN, from a pipe, or at a hidden prompt."
    parser.add_argument(
        "url",
        nargs="?",
        metavar="URL",
        help="the URL of the site, of your course or of any of its pages (default: PACMAN_SITE, "
        "or the site that you last logged in to)",
    )
    return parser


def _logout(add: AddCommand) -> argparse.ArgumentParser:
    return add("logout", "Revoke the saved token and remove it from this computer.")


def _submit(add: AddCommand) -> argparse.ArgumentParser:
    parser = add("submit", "Submit your team to the site, and show its error or level.")
    parser.epilog = (
        "Exit codes: 0 accepted; 1 rejected; 2 not sent; 3 the result is unknown, for example "
        "because the connection was lost. It is safe to run the command again: unchanged code is "
        "submitted again only if that could change its result or make it active."
    )
    parser.add_argument(
        "team",
        nargs="?",
        default=".",
        type=typed_path,
        metavar="TEAM",
        help="a folder, a .zip file or a .py file (default: the current folder)",
    )
    add_main(parser, "--main")
    parser.add_argument(
        "--dry-run",
        action="store_true",
        help="list the files that would be sent, without contacting the site",
    )
    parser.add_argument(
        "--note",
        default="",
        metavar="TEXT",
        help="what changed; only your team and the staff can see this note",
    )
    parser.add_argument(
        "--timeout",
        type=at_least(0),
        default=_TIMEOUT,
        metavar="SECONDS",
        help=f"the longest time to wait for checks and trial matches (default: {_TIMEOUT})",
    )
    parser.add_argument(
        "--quick", action="store_true", help="do not wait for the trial matches after the check"
    )
    parser.add_argument(
        "--late",
        action="store_true",
        help="replace your entry in an open late window, after you have confirmed the penalty",
    )
    parser.add_argument(
        "--keep",
        action="store_true",
        help="keep your entry in a tournament for which your team has extra time",
    )
    parser.add_argument(
        "--tournament", metavar="SLUG", help="with --late, which of several late windows to use"
    )
    parser.add_argument(
        "--yes", action="store_true", help="with --late, accept the penalty without being asked"
    )
    return parser


def _status(add: AddCommand) -> argparse.ArgumentParser:
    return add("status", "Show your team's latest error, level, rank and deadlines.")


def _standings(add: AddCommand) -> argparse.ArgumentParser:
    text = "Show the course's leaderboard, or a tournament's standings."
    parser = add("standings", text)
    parser.add_argument(
        "tournament", nargs="?", metavar="TOURNAMENT", help="a tournament's slug, name or URL"
    )
    return parser


def _matches(add: AddCommand) -> argparse.ArgumentParser:
    text = "List your team's latest matches, with IDs for view and debug."
    parser = add("matches", text)
    parser.add_argument(
        "--tournament", metavar="TOURNAMENT", help="only this tournament: its slug, name or URL"
    )
    teams = parser.add_mutually_exclusive_group()
    teams.add_argument("--team", metavar="TEAM", help="another team: its slug, name or URL")
    teams.add_argument("--all", action="store_true", help="list the matches of all teams")
    parser.add_argument(
        "--limit",
        type=at_least(1),
        default=_MATCHES,
        metavar="N",
        help=f"the number of matches to list (default: {_MATCHES})",
    )
    return parser


def parse_arguments(parser: argparse.ArgumentParser, words: Sequence[str]) -> argparse.Namespace:
    """Parse a command line. For invalid options, exit with 2.

    In the site's commands, `--json` takes the next word only if that is `-` or a .json file, so
    `submit --json myteam` submits `myteam`.
    """
    is_site_command = bool(words) and words[0] in _COMMANDS
    if is_site_command:
        words = [
            "--json=-" if word == "--json" and not _is_json_file(following) else word
            for word, following in zip(words, [*words[1:], ""], strict=True)
        ]
    try:
        if is_site_command and any(map(_has_token, words)):
            parser.error(_TOKEN_ARGUMENT)
        return parser.parse_args(words)
    except SystemExit as ended:
        pairs = pairwise(words)
        if ended.code and is_site_command and ("--json=-" in words or ("--json", "-") in pairs):
            message = f"Invalid arguments. See stderr, or run `{words[0]} --help`."
            write_json("-", {"error": {"code": "usage", "message": message}})
        raise


def _is_json_file(word: str) -> bool:
    is_path = "://" not in word and not word.startswith("-")
    return word == "-" or (is_path and word.lower().endswith(".json"))


def _has_token(word: str) -> bool:
    return word.partition(_TOKEN_PREFIX)[2][:20].isalnum()
