"""Parsing of the command-line options for team names and `createTeam` arguments."""

from __future__ import annotations

import argparse
from pathlib import Path

from pacman_engine.cli.errors import UsageError
from pacman_engine.match.replay import MAX_NAME_LENGTH


def parse_team_options(text: str) -> dict[str, str | int]:
    """Parse `a=b,c` into the `createTeam` arguments `{"a": "b", "c": 1}`."""
    pairs = (item.partition("=") for item in text.split(",") if item)
    found: dict[str, str | int] = {
        name.strip(): value if sign else 1 for name, sign, value in pairs
    }
    for name in found:
        if not name.isidentifier():
            raise UsageError(
                f"{name!r} is not a valid option name. Write options as name=value,name=value."
            )
    return found


def display_names(options: argparse.Namespace) -> tuple[str, str]:
    return display_name(options.red_name, options.red), display_name(
        options.blue_name, options.blue
    )


def display_name(given: str | None, team: str) -> str:
    """Return the name `given`, or else a printable name derived from the team's path."""
    stem = "".join(c for c in Path(team).absolute().stem if c.isprintable())
    return given or stem[:MAX_NAME_LENGTH] or "team"
