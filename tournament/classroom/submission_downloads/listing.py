"""The JSON listing of a download, which `run --dry-run --json` prints for outside scripts."""

from __future__ import annotations

from typing import Any

from tournament.classroom.submission_downloads.contents import Download


def as_json(download: Download) -> dict[str, Any]:
    """Return the teams and all other files in the format that docs/run.md defines."""
    return {
        "teams": [
            {
                "name": team.name,
                "main": team.main,
                "files": dict(team.files),
                "late": team.late,
                "baseline": team.baseline,
                "people": [one.email or one.login for one in team.people if one.email or one.login],
            }
            for team in download.teams
        ],
        "skipped": [
            {"path": one.path, "reason": one.reason, "other_paths": list(one.other_paths)}
            for one in download.skipped
        ],
        "superseded": [{"path": one.path, "by": one.by} for one in download.superseded],
        "ignored": list(download.ignored),
        "notes": list(download.warnings),
    }
