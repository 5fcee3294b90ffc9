"""The text that the `run` command prints about the submissions that it has read."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import TextIO

from tournament.classroom.submission_downloads.contents import Download, FoundTeam, Skipped
from tournament.core.plurals import counted, listed
from tournament.core.sanitize import plain_text


def write(*lines: str, file: TextIO | None = None) -> None:
    """Print lines of text without their control characters, which students' files can contain."""
    for line in lines:
        print(plain_text(line), file=file, flush=True)


def download_lines(download: Download) -> list[str]:
    baselines = sum(team.baseline for team in download.teams)
    found = counted(len(download.teams) - baselines, "team")
    if baselines:
        found += f" and {counted(baselines, 'baseline')}"
    formats = f" ({', '.join(download.formats)})" if download.formats else ""
    lines = [f"Found {found}{formats}."]
    if late := [team.name for team in download.teams if team.late]:
        lines.append(f"Late: {listed(late)}. To leave late submissions out, use --skip-late.")
    if download.superseded:
        older = counted(len(download.superseded), "file")
        lines.append(
            f"Newer attempts supersede {older}. --dry-run lists the files that are not used."
        )
    return [*lines, *(f"Note: {warning}" for warning in download.warnings)]


def team_lines(teams: Sequence[FoundTeam]) -> list[str]:
    """Return one line per team: its main file, where it was found, and any other agent files."""
    lines = [
        f"  {team.name}{' (baseline)' if team.baseline else ''}: {team.main}, "
        f"{counted(len(team.files), 'file')} from {team.path}"
        + (f" (other agents: {listed(team.other_agents)})" if team.other_agents else "")
        for team in teams
    ]
    if any(team.other_agents for team in teams):
        lines.append("To let another agent play for a team, use --main TEAM=FILE.")
    return lines


def unused_lines(download: Download) -> list[str]:
    """Return the files that belong neither to a team nor to a skipped submission."""
    sections = {
        "Superseded:": [f"  {one.path} by {one.by}" for one in download.superseded],
        "Ignored, because they contain no code:": [f"  {path}" for path in download.ignored],
    }
    return [line for heading, lines in sections.items() if lines for line in (heading, *lines)]


def skipped_lines(skipped: Sequence[Skipped], *, is_brief: bool = False) -> list[str]:
    """Return a heading and one line per skipped submission, or nothing if none was skipped.

    If `is_brief`, submissions with the same reason share a line.
    """
    groups: dict[object, list[Skipped]] = defaultdict(list)
    for number, one in enumerate(skipped):
        groups[one.reason if is_brief else number].append(one)
    lines = []
    for group in groups.values():
        paths = (listed([one.path, *one.other_paths]) for one in group)
        lines.append(" ".join(f"{'; '.join(paths)}: {group[0].reason}".split()))
    heading = f"Skipped {counted(len(skipped), 'submission')}:"
    return [heading, *(f"  {line}" for line in lines)] if lines else []
