"""Checking that the `run` command can compute the marks in its TOML file, without a database."""

from __future__ import annotations

from collections.abc import Mapping

from tournament.classroom.marks.document import DocumentError
from tournament.classroom.marks.doubts import scheme_doubts
from tournament.classroom.marks.problems import Plan, plan_problems, ranking_note
from tournament.classroom.marks.text import marks as marks_text
from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import RankedBy, System
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options


def check_marks(options: Options, teams: Mapping[str, bool]) -> Plan:
    """Raise RunError if the `[marks]` table does not suit the planned tournament.

    `teams` maps each team's name to True if the team is a baseline.
    """
    system = options.settings.get("system", System.ROUND_ROBIN)
    names = dict(enumerate(name for name, is_baseline in teams.items() if is_baseline))
    ranked_by = options.settings.get("ranked_by", RankedBy.PAIRINGS)
    playing = () if system == System.KNOCKOUT else names
    plan = Plan(playing, system, ranked_by, len(teams) - len(names))
    if options.marks:
        try:
            scheme = options.marks.for_baselines({name: key for key, name in names.items()})
        except DocumentError as error:
            raise RunError(f"[marks]: {error}") from error
        if problems := plan_problems(scheme, plan, names):
            raise RunError(f"[marks]: {problems[0]}")
    return plan


def marks_lines(options: Options, plan: Plan, absent: int) -> list[str]:
    """Return a summary of the marking scheme. `absent` counts the teams that do not play."""
    if (marks := options.marks) is None:
        return []
    notes = scheme_doubts(marks.scheme)
    if note := ranking_note(marks.scheme, plan):
        notes.append(f"{note} To change that, use --ranked-by matches.")
    if absent:
        value = "0 marks" if marks.rules.get("absent_get_zero") else "an empty cell"
        notes.append(f"The table will have {value} for {counted(absent, 'team')} without a match.")
    if marks.rules.get("late_penalty") or marks.rules.get("best_runs", 1) > 1:
        notes.append("These marks are for one tournament, and have no late penalty.")
    summary = f"Marks: {counted(len(marks.scheme.parts), 'part')}, out of"
    return [f"{summary} {marks_text(marks.scheme.most)}.", *(f"Note: {one}" for one in notes)]
