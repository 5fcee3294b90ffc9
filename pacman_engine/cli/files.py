"""Helpers for reading and writing the files named on the command line."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

from pacman_engine.cli.errors import UsageError
from pacman_engine.match.replay import MAX_BYTES, Replay, ReplayError, parse_replay

_SOURCES = (".py", ".zip", ".ipynb", ".lay", ".toml")


def check_writable(*names: str | None) -> None:
    """Raise `UsageError` for an unusable output path. Call it early, before a long match."""
    for name in names:
        if name is None or name == "-":
            continue
        path = Path(name)
        if path.is_dir():
            raise UsageError(f"{name} is a folder. Enter a file name instead.")
        if path.suffix.lower() in _SOURCES and path.exists():
            raise UsageError(f"The output would overwrite {name}. Enter another file name.")
        if not path.absolute().parent.is_dir():
            raise UsageError(
                f"Cannot write {name} because its folder does not exist. Create the folder first."
            )


def write_json(name: str, document: Any) -> None:
    """Write a JSON document to a file, or to stdout if `name` is "-"."""
    text = json.dumps(document, indent=2, sort_keys=True) + "\n"
    if name == "-":
        sys.stdout.write(text)
    else:
        Path(name).write_bytes(text.encode())


def read_replay(name: str) -> Replay:
    """Read a replay file. Raises `ReplayError` with the file's name if invalid, or `OSError`."""
    with open(name, "rb") as file:
        data = file.read(MAX_BYTES + 1)
    if b'"actions_md5"' in data:  # play --json and play --replay are easily mixed up
        raise ReplayError(
            f"{name} is a match result, not a replay, so it contains no moves. Use a file written "
            "by play --replay."
        )
    try:
        return parse_replay(data)
    except ReplayError as error:
        raise ReplayError(f"{name}: {error}") from error
