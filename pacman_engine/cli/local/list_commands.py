"""The `layouts` and `teams` commands, which list the available layouts and teams."""

from __future__ import annotations

import argparse
from pathlib import Path

from pacman_engine.agents import BAD_TEAMS, team_names
from pacman_engine.cli.local.course_defaults import load_course
from pacman_engine.layout import Layout, LayoutError, layout_names, load_layout
from pacman_engine.layouts.files import read_layout_file
from pacman_engine.layouts.flaws import find_flaws
from pacman_engine.layouts.maze_names import is_maze, other_maze_note
from pacman_engine.match.text import format_count

LIST = "list"


def layouts(options: argparse.Namespace) -> int:
    """List the layouts, check files or show mazes. Return 1 if a file is unplayable."""
    if options.what in ([], [LIST]):
        course = load_course(options)
        for layout in course.layouts.values() if course else map(load_layout, layout_names()):
            _print_layout(layout)
        print(f"\nRANDOM<seed> names a generated maze. {other_maze_note()}")
        return 0
    good = [
        _show_maze(text)
        if is_maze(text) and not Path(text).is_file()
        else _check_layout_file(Path(text))
        for text in options.what
    ]
    return 0 if all(good) else 1


def _show_maze(name: str) -> bool:
    layout = load_layout(name)
    _print_layout(layout)
    print(layout.text)
    return True


def _check_layout_file(file: Path) -> bool:
    """Print a summary of a layout file and all its flaws. Return True if the layout is playable."""
    try:
        layout = read_layout_file(file, file.name)
    except LayoutError as error:
        print(f"{file.name:15} {error}")
        return False
    _print_layout(layout)
    found = find_flaws(layout)
    for flaw in found:
        print(f"{'':16}{flaw}")
    return not found.unplayable


def _print_layout(layout: Layout) -> None:
    size, capsules = (
        f"{layout.width}x{layout.height}",
        format_count(len(layout.capsules), "capsule"),
    )
    print(f"{layout.name:15} {size}, {layout.total_food} food, {capsules}")


def teams(options: argparse.Namespace) -> int:
    for name in team_names():
        print(f"{name:16}{'forfeits on purpose' if name in BAD_TEAMS else ''}".rstrip())
    return 0
