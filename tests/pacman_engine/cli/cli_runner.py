"""Helper that runs the engine's command line in the test process."""

from __future__ import annotations

from pacman_engine.cli import main


def run(*arguments: str) -> int | str | None:
    """Run an engine command and return its exit code."""
    try:
        return main(arguments)
    except SystemExit as ended:
        return ended.code
