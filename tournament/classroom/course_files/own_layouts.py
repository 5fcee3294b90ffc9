"""The layouts whose text is in a course file, and which of them are played."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any, NamedTuple

from pacman_engine.layout import LayoutError
from pacman_engine.layouts.files import read_like_original
from pacman_engine.layouts.flaws import find_flaws
from pacman_engine.teams.upload.unzip import Member
from tournament.classroom.marks.document import DocumentError
from tournament.core.plurals import listed
from tournament.domain.accounts.names import same_name_key

from .keys import KEYS


class LayoutChoice(NamedTuple):
    """The layouts to play. `own` maps those that the course file defines to their text.

    Unless the options list the layouts (`is_listed`), all built-in layouts are played too. `notes`
    tell the user which of the file's layouts are unused.
    """

    own: dict[str, str]
    is_listed: bool
    notes: list[str]


def layout_file(name: str, text: str) -> Member:
    data = text.encode()
    return Member(f"{name}.lay", len(data), lambda: data)


def read_own_layouts(table: Any) -> dict[str, str]:
    """Return the texts under [own-layouts] by name, without checking that they are playable."""
    if not isinstance(table, dict):
        raise DocumentError("Under [own-layouts], give each layout's text under its name.")
    for name, text in table.items():
        if not isinstance(text, str):
            raise DocumentError(_problem(name, ""))
    return table


def spelt_as_own(
    value: str, own: Collection[str], is_other: Callable[[str], bool] = lambda _: False
) -> list[str]:
    """Split `value` at commas into layout names, respelling those that match a name in `own`.

    If none matches, `value` stays whole, as it may be a path with commas. `is_other` recognises
    layouts from outside the course file, whose names are never respelt.
    """
    spelling = {same_name_key(name): name for name in own}

    def find(text: str) -> str | None:
        if text in own:
            return text
        return None if is_other(text) else spelling.get(same_name_key(text))

    if whole := find(value):
        return [whole]
    parts = [] if is_other(value) else [part.strip() for part in value.split(",")]
    return [find(part) or part for part in parts] if any(map(find, parts)) else [value]


def choose_layouts(
    own: Mapping[str, str], named: Collection[str] | None, *, has_mazes: bool
) -> LayoutChoice:
    """Choose the layouts to play. `own` has the layouts that the course file defines.

    `named` is the list of layouts in the options, or None. An empty list selects only the mazes or,
    if there are none, the built-in layouts.
    """
    problems = {
        name: problem
        for name, text in own.items()
        if (named is None or (_is_key(name) and name not in named))
        and (problem := _problem(name, text))
    }
    usable = [name for name in own if name not in problems]
    played = {name: own[name] for name in usable if named is None or name in named}
    notes = [f"{problem} It is not used." for problem in problems.values()]
    if left_out := [name for name in usable if name not in played]:
        notes.append(f"Not in the list of layouts, and so not used: {listed(left_out)}.")
    is_listed = named is not None and bool(named or has_mazes)
    if named is not None and not is_listed:
        notes.append("The list of layouts is empty, so the built-in layouts are played.")
    return LayoutChoice(played, is_listed, notes)


def _is_key(name: str) -> bool:
    """Return True if `name` is an option's name, misplaced below the [own-layouts] heading."""
    return name.replace("-", "_") in KEYS


def _problem(name: str, text: str) -> str:
    try:
        reasons = find_flaws(read_like_original(text.encode())[0]).unplayable
    except LayoutError as error:
        if _is_key(name):
            return f"{name} is below [own-layouts]. Move it to the top of the file."
        reasons = [str(error)]
    return f"[own-layouts]: {name[:60]}.lay: {reasons[0]}" if reasons else ""
