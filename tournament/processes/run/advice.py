"""Advice about the rules, the layouts and the library, given before the matches.

Each subject gets one note at most. This module needs no database.
"""

from __future__ import annotations

import os
import re
import sys
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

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
from tournament.processes.run.options import Options

Report = Mapping[str, Any]
_MISSING_MODULE = re.compile(r"No module named '(\w+)")
_USE_LIBRARY = "Put your course's pure-Python modules in a folder, and use --library FOLDER."
_USE_NATIVE = (
    "Install such packages with `pip install --target FOLDER`, set NATIVE_PACKAGES=FOLDER, and use "
    "--sandbox native."
)
_HIDDEN_OPPONENT = (HintCode.ENEMY_OUT_OF_SIGHT, HintCode.NONE_VALUE)
_CRASHES = (
    (_HIDDEN_OPPONENT, "an opponent was hidden", "shows all agents", {"sight": "all"}),
    (
        (HintCode.NO_DISTANCE_READINGS,),
        "there were no distance readings",
        "has exact ones",
        {"distances": "exact"},
    ),
)
"""The hints of crashes that other rules would prevent, two phrases, and the change of rules."""
_RULE_HINTS = {hint for hints, *_ in _CRASHES for hint in hints}
_MIN_SHARE = 0.1
"""In any class, a few teams forget that opponents can be hidden."""


def rules_notes(download: Download, options: Options, reports: Sequence[Report] = ()) -> list[str]:
    """Return the note about the rules, from copies of the engine or else from the checks' crashes.

    Crashes say nothing about the rules if a changed engine confirms those in use. An unchanged
    one proves little, because students also download it from elsewhere.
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


def _crash_advice(reports: Sequence[Report], rules: Rules) -> str:
    codes = [_hint_codes(report) for report in reports]
    for hints, cause, course, change in _CRASHES:
        count = sum(not own.isdisjoint(hints) for own in codes)
        if count >= max(2, _MIN_SHARE * len(reports)):
            return (
                f"{count} of {len(reports)} teams crashed, probably because {cause}. If your "
                f"course's game {course}, use `--rules {_closest(rules, change)}`."
            )
    return ""


def _hint_codes(report: Report) -> set[str | None]:
    """Return the causes of a team's crashes on any layout.

    A resumed run can have reports of earlier releases, which have no `failures`.
    """
    faults = filter(None, (report.get("fault"), report.get("layout_fault")))
    codes: set[str | None] = {parse_hint(fault.get("hint") or "").code for fault in faults}
    return codes | {one["hint"] for one in report.get("failures", ())}


def _closest(rules: Rules, change: Mapping[str, str]) -> str:
    """Name the changed rules, by a preset if the rules in use are the standard ones."""
    if rules.options == CLASSIC.options:
        return "full-sight"
    changed = rules.changed(change)
    same = (name for name in PRESETS if Rules.named(name).options == changed.options)
    return next(same, changed.name)


def layout_notes(reports: Mapping[str, Report], tried: Sequence[str]) -> list[str]:
    """`reports` are those of the accepted teams, and `tried` the run's layouts in their checks.

    A check goes through the layouts in order, and its `board` is the first on which it passed.
    """
    failed = {team: _layouts_at_fault(report, tried) for team, report in reports.items()}
    nowhere = [team for team in failed if failed[team] and reports[team]["board"] not in tried]
    somewhere: dict[str, list[str]] = {}
    for team, boards in failed.items():
        if boards and team not in nowhere:
            somewhere.setdefault(boards[0], []).append(team)
    parts = []
    if nowhere:
        parts.append(
            f"{listed(nowhere)} passed the check only on a layout that this run does not use, and "
            f"forfeited on {listed(tried)}."
        )
    for board, teams in somewhere.items():
        parts.append(f"{listed(teams)} forfeited on {board}, but not on every layout.")
    advice = "If the teams were written for your course's layouts, give those with --layouts."
    return [" ".join([*parts, advice])] if parts else []


def _layouts_at_fault(report: Report, tried: Sequence[str]) -> list[str]:
    """Return the run's layouts on which a team forfeited, unless the rules explain the forfeit.

    A team that expects other rules can get through the short check on one layout by chance.
    """
    if "failures" in report:
        others = (one["board"] for one in report["failures"] if one["hint"] not in _RULE_HINTS)
        return [board for board in others if board in tried]
    has_failed = (report.get("board") or tried[0]) != tried[0]
    return [tried[0]] if has_failed and _RULE_HINTS.isdisjoint(_hint_codes(report)) else []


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
    """Return the engine in or beside the instructor's baselines, layouts or library."""
    texts = (*options.baselines, *options.settings.get("layouts", ()), options.library or "")
    for path in (Path(os.path.expanduser(text)) for text in texts if text):
        with suppress(OSError, ArchiveError):
            for files in _files_near(path.resolve()) if path.exists() else ():
                if engine := find_engine(files):
                    return engine
    return None


def _files_near(path: Path) -> Iterator[Sequence[Member]]:
    """Yield the files of a zip, and of the folders in which an engine keeps such a path."""
    limits = Limits()
    if path.suffix.lower() == ".zip" and path.stat().st_size <= limits.upload_bytes:
        yield normalise_paths(members(path.read_bytes(), limits))
    folders = [path, path.parent] + [path.parent.parent] * (path.suffix.lower() == ".lay")
    for folder in filter(Path.is_dir, folders):
        sources = filter(Path.is_file, folder.glob("capture*.py"))
        yield [Member(one.name, one.stat().st_size, one.read_bytes) for one in sources]
