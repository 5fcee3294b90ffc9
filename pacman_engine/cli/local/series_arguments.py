"""Parses the arguments for a series of matches, and builds the command that repeats one match."""

from __future__ import annotations

import argparse
import os
from collections.abc import Mapping, Sequence

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.course_defaults import game_arguments
from pacman_engine.client.shell import command
from pacman_engine.layout import Layout

MAX_SEED_LENGTH = 40
"""Leaves space for the match's number, which is appended to the seed of the series."""


def split_values(flag: str, texts: Sequence[str]) -> list[str]:
    """Split comma-separated values, except names of existing files, and remove duplicates."""
    parts = (
        part for text in texts for part in ([text] if os.path.exists(text) else text.split(","))
    )
    found = list(dict.fromkeys(filter(None, map(str.strip, parts))))
    if not found:
        raise UsageError(f"{flag} needs at least one name. Separate several names with commas.")
    return found


def layout_argument(text: str, layout: Layout) -> str:
    """Return a `--layout` value that always gives `layout`. `text` is what the user typed."""
    return text if os.path.isfile(text) else layout.name


def play_command(options: argparse.Namespace, given: Mapping[str, str | None]) -> str:
    """Return a `play` command line with the `given` flags, plus `options`' game and image."""
    words = [
        word
        for name, value in {**given, "image": options.image}.items()
        if value
        for word in ([f"--{name}={value}"] if value.startswith("-") else [f"--{name}", value])
    ]
    return command("play", *words, *game_arguments(options))
