"""The `gif` and `conform` commands, which both work on recorded matches."""

from __future__ import annotations

import argparse
from pathlib import Path

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.files import check_writable
from pacman_engine.cli.local import original_recordings as recordings
from pacman_engine.cli.local.match_source import load_match
from pacman_engine.cli.progress import Progress
from pacman_engine.match.text import format_count

_MAX_LISTED_MISMATCHES = 10


def gif(options: argparse.Namespace) -> int:
    from pacman_engine.render import render_gif  # Pillow is slow to import

    check_writable(options.out)
    data = render_gif(load_match(options.replay).replay)
    Path(options.out).write_bytes(data)
    print(f"{options.out}: {len(data) / 1000:.0f} kB")
    return 0


def conform(options: argparse.Namespace) -> int:
    """Compare this engine with recordings of the original engines. Return 1 on a mismatch."""
    progress = Progress("Comparing")
    moves = mismatches = 0
    for number, name in enumerate(options.files):
        try:
            report = recordings.conform(Path(name))
        except recordings.ConformError as error:
            raise UsageError(str(error)) from error
        progress(number / len(options.files), name)
        progress.done()
        moves += report.moves
        mismatches += len(report.mismatches)
        print(f"{name}: {report.kind}, {_totals(report.moves, len(report.mismatches))}")
        for mismatch in report.mismatches[:_MAX_LISTED_MISMATCHES]:
            print(f"  {mismatch}")
    print(f"{format_count(len(options.files), 'file')}, {_totals(moves, mismatches)}")
    return 1 if mismatches else 0


def _totals(moves: int, mismatches: int) -> str:
    return f"{format_count(moves, 'move')}, {format_count(mismatches, 'mismatch', 'mismatches')}"
