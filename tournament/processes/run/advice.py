"""Advice about the rules, the layouts and the library, which the `run` command prints early.

Each subject gets one note at most, as do forfeits caused by the rules. No database is needed.
"""

from __future__ import annotations

import os
import re
import sys
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from enum import Enum
from pathlib import Path
from typing import Any

from pacman_engine.check.sight_probe import NONE_HINTS
from pacman_engine.rules import CLASSIC, Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.teams.diagnosis.common_packages import COMMON_PACKAGES, NEED_THREADS
from pacman_engine.teams.diagnosis.hint_codes import HintCode, parse_hint
from pacman_engine.teams.engine_copies.signs import EngineCopy, find_engine
from pacman_engine.teams.engine_copies.summary import rules_notice
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.file_selection import normalise_paths
from pacman_engine.teams.upload.unzip import Limits, Member, members
from tournament.classroom.submission_downloads.contents import Download
from tournament.core.plurals import counted, listed
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options

Report = Mapping[str, Any]
_MISSING_MODULE = re.compile(r"No module named '(\w+)")
_USE_LIBRARY = "Put your course's pure-Python modules in a folder, and use --library FOLDER."
_USE_LAYOUTS = (
    "Each team's check shows the error. If the teams were written for your course's layouts, give "
    "those with --layouts."
)
_USE_NATIVE = (
    "Install such packages with `pip install --target FOLDER`, set NATIVE_PACKAGES=FOLDER, and use "
    "--sandbox native."
)
_MIN_SHARE = 0.1
"""In any class, a few teams forget that opponents can be hidden."""


class _Cause(Enum):
    """The cause of a forfeit. Each value completes a note such as "Owls forfeited on LAYOUT"."""

    HIDDEN = ", probably because an opponent was hidden"
    NO_READINGS = ", because there were no distance readings"
    UNCERTAIN = ", on a None that may be the position of a hidden opponent"
    OTHER = ""


_SHOW_ALL = ("shows all agents", {"sight": "all"})
_CRASHES = (
    ({_Cause.HIDDEN}, ", probably because an opponent was hidden", *_SHOW_ALL),
    (
        {_Cause.NO_READINGS},
        ", probably because there were no distance readings",
        "has exact ones",
        {"distances": "exact"},
    ),
    (
        {_Cause.HIDDEN, _Cause.UNCERTAIN},
        " on a None. The check could not tell whether a hidden opponent was the cause",
        *_SHOW_ALL,
    ),
)
"""The causes of crashes that other rules may prevent, two phrases, and the change of rules."""
_RULE_CAUSES = (_Cause.HIDDEN, _Cause.NO_READINGS)


def rules_notes(download: Download, options: Options, reports: Sequence[Report] = ()) -> list[str]:
    """Return a note if the teams seem to be written for other rules than those in use.

    The note is based on copies of the game engine in the supplied files, or else on crashes in the
    checks. Crashes are ignored if a copy was modified to play the rules in use. An unmodified copy
    proves little, as it may come from elsewhere.
    """
    own = download.own_engine or supplied_engine(options)
    finding, rules, rest = rules_notice(download.engines, options.rules, own) or ("", None, "")
    complete = (one for one in (*download.engines, own) if one and not one.is_partial)
    if rules:
        parts = (finding, f"Use `--rules {rules.name}` to play these rules.", rest)
    elif any(one.may_play(options.rules) and one.rules != CLASSIC.name for one in complete):
        parts = (finding, rest, "")
    else:
        parts = (finding, rest, _crash_advice(reports, options.rules))
    return [" ".join(filter(None, parts))] if any(parts) else []


def require_chosen_rules(notes: Sequence[str], options: Options) -> None:
    """Raise RunError instead of giving marks under default rules that `rules_notes` doubts."""
    if options.marks and "rules" not in options.settings and "`--rules " in "".join(notes):
        raise RunError(
            f"{' '.join(notes)} The marks depend on this, so choose the rules. To keep the default,"
            f" use `--rules {options.rules.name}`."
        )


def _crash_advice(reports: Sequence[Report], rules: Rules) -> str:
    teams = [{cause for _, cause in _failures(report)} for report in reports]
    for causes, reason, course, change in _CRASHES:
        count = sum(not own.isdisjoint(causes) for own in teams)
        if count >= max(2, _MIN_SHARE * len(reports)):
            return (
                f"{count} of {len(reports)} teams crashed{reason}. If your course's game "
                f"{course}, use `--rules {_closest(rules, change)}`."
            )
    return ""


def _failures(report: Report, first: str = "") -> list[tuple[str, _Cause]]:
    """Return the layout and the cause of each forfeit in a team's check.

    A resumed command can find reports from older software, which have no `failures`. Such a report
    shows only whether the team forfeited on the `first` layout.
    """
    if "failures" in report:
        return [
            (one["board"], _cause(one["hint"], one.get("needs_sight")))
            for one in report["failures"]
        ]
    if fault := report.get("fault") or report.get("layout_fault"):
        return [(first, _cause(parse_hint(fault.get("hint") or "").code, None))]
    return [(first, _Cause.OTHER)] if (report.get("board") or first) != first else []


def _cause(hint: str | None, needs_sight: bool | None) -> _Cause:
    """Return a forfeit's cause. `needs_sight` is True if making all opponents visible fixed it."""
    if hint in NONE_HINTS:
        return {True: _Cause.HIDDEN, False: _Cause.OTHER, None: _Cause.UNCERTAIN}[needs_sight]
    return _Cause.NO_READINGS if hint == HintCode.NO_DISTANCE_READINGS else _Cause.OTHER


def _closest(rules: Rules, change: Mapping[str, str]) -> str:
    """Return the name of `rules` with `change` applied, or of a preset with the same options."""
    if rules.options == CLASSIC.options:
        return "full-sight"
    changed = rules.changed(change)
    same = (name for name in PRESETS if Rules.named(name).options == changed.options)
    return next(same, changed.name)


def layout_notes(reports: Mapping[str, Report], tried: Sequence[str]) -> list[str]:
    """Return notes on the teams that forfeited on a layout in `tried`, with any known cause.

    `tried` has the run's layouts that were used in checks. `reports` are the accepted teams' check
    reports, whose `board` is the first layout on which the team passed.
    """
    groups: dict[tuple[_Cause, tuple[str, ...], bool], list[str]] = {}
    for team, report in reports.items():
        failures = [one for one in _failures(report, next(iter(tried), "")) if one[0] in tried]
        for cause in _Cause:
            if boards := tuple(board for board, own in failures if own is cause):
                has_passed = (report.get("board") or tried[0]) in tried
                groups.setdefault((cause, boards, has_passed), []).append(team)
    about_rules: list[str] = []
    about_layouts: list[str] = []
    for (cause, boards, has_passed), teams in groups.items():
        names = ", ".join(teams)
        forfeit = f"forfeited on {listed(boards)}{cause.value}"
        if cause in _RULE_CAUSES:
            about_rules.append(f"{names} {forfeit}.")
        elif has_passed:
            about_layouts.append(f"{names} {forfeit}, but not on every layout.")
        else:
            about_layouts.append(
                f"{names} passed the check only on a layout that this run does not use, "
                f"and {forfeit}."
            )
    if about_layouts:
        about_layouts.append(_USE_LAYOUTS)
    return [" ".join(parts) for parts in (about_rules, about_layouts) if parts]


def library_notes(reports: Sequence[Report]) -> list[str]:
    """Suggest a remedy if several teams were rejected for lack of the same module."""
    found = (_MISSING_MODULE.search(one["fault"]["message"]) for one in reports if one.get("fault"))
    names = Counter(one[1] for one in found if one)
    needs: dict[str, list[str]] = {}
    for name, count in names.most_common():
        if count > 1 and name != "numpy" and name not in {*sys.stdlib_module_names, *NEED_THREADS}:
            advice = _USE_NATIVE if name in COMMON_PACKAGES else _USE_LIBRARY
            needs.setdefault(advice, []).append(f"{counted(count, 'team')} need the module {name}")
    return [f"{listed(modules)}. {advice}" for advice, modules in needs.items()]


def supplied_engine(options: Options) -> EngineCopy | None:
    """Return a copy of the engine found in or beside the baselines, layouts or library, or None."""
    texts = (*options.baselines, *options.settings.get("layouts", ()), options.library or "")
    for path in (Path(os.path.expanduser(text)) for text in texts if text):
        with suppress(OSError, ArchiveError):
            for files in _files_near(path.resolve()) if path.exists() else ():
                if engine := find_engine(files):
                    return engine
    return None


def _files_near(path: Path) -> Iterator[Sequence[Member]]:
    """Yield file lists to search for a game engine, from a zip at `path` or folders near it."""
    limits = Limits()
    if path.suffix.lower() == ".zip" and path.stat().st_size <= limits.upload_bytes:
        yield normalise_paths(members(path.read_bytes(), limits))
    folders = [path, path.parent] + [path.parent.parent] * (path.suffix.lower() == ".lay")
    for folder in filter(Path.is_dir, folders):
        sources = filter(Path.is_file, folder.glob("capture*.py"))
        yield [Member(one.name, one.stat().st_size, one.read_bytes) for one in sources]
