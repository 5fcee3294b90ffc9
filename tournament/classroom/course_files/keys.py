"""The top-level keys of a course file, their value types, and which of them the site reads."""

from __future__ import annotations

import difflib
import re
from collections.abc import Mapping
from typing import Any

from tournament.classroom.marks.document import DocumentError, hyphenated
from tournament.core.plurals import listed
from tournament.domain.tournaments.settings_table import SETTING_OPTIONS, SETTINGS, Kind

from .syntax import WINDOWS_PATH

FILE_SETTINGS = SETTING_OPTIONS | {"late_hours": SETTINGS["late_hours"]}
"""The tournament's settings, by key."""
_RUN_SWITCHES = ("skip_late", "gifs", "dry_run", "check_only", "json", "traceback")
RUN_ONLY = (
    *("submissions", "out", "private", "references", "starter_code", "exclude", "main", "seed"),
    *("workers", "interface", "broker", "sandbox", "team_names", "encoding", *_RUN_SWITCHES),
)
SITE_ONLY = ("late_hours",)
KEYS = {*FILE_SETTINGS, *RUN_ONLY, "baselines", "library"}
_PATH_LISTS = ("submissions", "baselines", "layouts", "references", "starter_code")
LIST_KEYS = (*_PATH_LISTS, "exclude", "main", "mazes")
PATH_KEYS = (*_PATH_LISTS, "out", "private", "library")
_SWITCHES = {*_RUN_SWITCHES, *(k for k, one in FILE_SETTINGS.items() if one.kind is Kind.SWITCH)}
_HEADING = "Remove the heading [{}]. Options belong at the top of the file."
_MAX_EXPLAINED = 5


def with_underscores(document: Mapping[str, Any], notes: list[str]) -> dict[str, Any]:
    found: dict[str, Any] = {}
    for key, value in document.items():
        if key.replace("-", "_") in found:
            notes.append(f"{hyphenated(key)[:60]} is given twice. The last one is used.")
        found[key.replace("-", "_")] = value
    return found


def read_options(options: Mapping[str, Any], notes: list[str], *, for_site: bool) -> dict[str, Any]:
    """Validate and return a course file's options. The keys in `LIST_KEYS` get lists of strings.

    Raises DocumentError. With `for_site`, an unknown key is only added to `notes`, because the user
    previews the import. Keys that only the `run` command uses are then not checked.
    """
    found, unknown = {}, []
    for key, given in options.items():
        name, value = key, given
        if key == "no_gifs" and isinstance(given, bool):
            name, value = "gifs", not given
        elif key == "main" and isinstance(given, dict):
            value = [f"{team}={file}" for team, file in given.items()]
        values = value if isinstance(value, list) else [value]
        if name not in KEYS:
            unknown.append(name)
        elif for_site and name in (*RUN_ONLY, "library"):
            found[name] = value
        else:
            _check(name, value, values, has_paths=name in PATH_KEYS and not for_site)
            found[name] = list(map(str, values)) if name in LIST_KEYS else value
    problems = [_unknown(key, options[key]) for key in unknown[:_MAX_EXPLAINED]]
    if problems and not for_site:
        raise DocumentError(problems[0])
    notes += problems
    if rest := [hyphenated(key)[:60] for key in unknown[_MAX_EXPLAINED:]]:
        notes.append(f"These are no options either: {listed(rest)}.")
    return found


def _unknown(key: str, value: Any) -> str:
    shown = hyphenated(key)[:60]
    if isinstance(value, dict):
        return _HEADING.format(shown)
    similar = difflib.get_close_matches(key[:60].lower(), KEYS, 1)
    advice = "".join(f" Did you mean {hyphenated(one)}?" for one in similar)
    return f"There is no option named {shown}.{advice}"


def _check(key: str, value: Any, values: list[Any], *, has_paths: bool) -> None:
    shown = hyphenated(key)
    if isinstance(value, dict):
        raise DocumentError(_HEADING.format(shown))
    if (key in _SWITCHES) != isinstance(value, bool):
        raise DocumentError(f"{shown} must {'' if key in _SWITCHES else 'not '}be true or false.")
    if isinstance(value, list) and key not in LIST_KEYS:
        raise DocumentError(f"{shown} takes one value, not a list.")
    for one in values:
        if isinstance(one, list | dict):
            raise DocumentError(f'{shown} must be a plain list, such as ["a", "b"].')
        if "\0" in str(one):
            raise DocumentError(f"{shown} must not contain a null character.")
        if has_paths and re.search(r"[\b\t\n\f\r]", str(one)):  # as in "course\teams"
            raise DocumentError(
                f"{shown} has a backslash that TOML reads as an escape. {WINDOWS_PATH}"
            )
