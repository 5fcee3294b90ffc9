"""The top-level keys of a course file, the form of their values, and who uses them."""

from __future__ import annotations

import difflib
import re
from collections.abc import Mapping
from typing import Any

from tournament.classroom.marks.document import DocumentError, hyphenated
from tournament.domain.tournaments.settings_table import SETTING_OPTIONS, SETTINGS, Kind

from .syntax import WINDOWS_PATH

FILE_SETTINGS = SETTING_OPTIONS | {"late_hours": SETTINGS["late_hours"]}
"""The tournament's settings, by key."""
_RUN_SWITCHES = ("skip_late", "gifs", "dry_run", "check_only", "json", "traceback")
RUN_ONLY = (
    *("submissions", "out", "private", "references", "exclude", "main", "seed"),
    *("workers", "interface", "broker", "sandbox", *_RUN_SWITCHES),
)
SITE_ONLY = ("late_hours",)
KEYS = {*FILE_SETTINGS, *RUN_ONLY, "baselines", "library"}
LIST_KEYS = ("submissions", "baselines", "layouts", "references", "exclude", "main", "mazes")
PATH_KEYS = ("submissions", "out", "private", "baselines", "layouts", "library", "references")
_SWITCHES = {*_RUN_SWITCHES, *(k for k, one in FILE_SETTINGS.items() if one.kind is Kind.SWITCH)}


def with_underscores(document: Mapping[str, Any]) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for key, value in document.items():
        if key.replace("-", "_") in found:
            raise DocumentError(f"{hyphenated(key)} is given twice, with - and with _.")
        found[key.replace("-", "_")] = value
    return found


def read_options(options: Mapping[str, Any]) -> dict[str, Any]:
    """Return the options, with a list of texts for each of `LIST_KEYS`. Raises DocumentError."""
    found = {}
    for key, given in options.items():
        name, value = key, given
        if key == "no_gifs" and isinstance(given, bool):
            name, value = "gifs", not given
        elif key == "main" and isinstance(given, dict):
            value = [f"{team}={file}" for team, file in given.items()]
        values = value if isinstance(value, list) else [value]
        _check(name, value, values)
        found[name] = list(map(str, values)) if name in LIST_KEYS else value
    return found


def _check(key: str, value: Any, values: list[Any]) -> None:
    shown = hyphenated(key)[:60]
    if isinstance(value, dict):
        raise DocumentError(f"Remove the heading [{shown}]. Options belong at the top of the file.")
    if key not in KEYS:
        similar = difflib.get_close_matches(key[:60].lower(), KEYS, 1)
        advice = "".join(f" Did you mean {hyphenated(one)}?" for one in similar)
        raise DocumentError(f"There is no option named {shown}.{advice}")
    if (key in _SWITCHES) != isinstance(value, bool):
        raise DocumentError(f"{shown} must {'' if key in _SWITCHES else 'not '}be true or false.")
    if isinstance(value, list) and key not in LIST_KEYS:
        raise DocumentError(f"{shown} takes one value, not a list.")
    for one in values:
        if isinstance(one, list | dict):
            raise DocumentError(f'{shown} must be a plain list, such as ["a", "b"].')
        if "\0" in str(one):
            raise DocumentError(f"{shown} must not contain a null character.")
        if key in PATH_KEYS and re.search(r"[\b\t\n\f\r]", str(one)):  # as in "course\teams"
            raise DocumentError(
                f"{shown} has a backslash that TOML reads as an escape. {WINDOWS_PATH}"
            )
