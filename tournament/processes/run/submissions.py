"""Reading the submissions that the options select. This module needs no database."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from pacman_engine.agents import team_names, team_path
from tournament.classroom.submission_downloads.contents import Download, FoundTeam, Skipped
from tournament.classroom.submission_downloads.reader import read_downloads
from tournament.domain.accounts.names import same_name_key
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options


def read_submissions(options: Options, save: Callable[[bytes], object] | None = None) -> Download:
    """Read the submissions and baselines, and list the teams that the options leave out as skipped.

    `save` receives each team's canonical zip. Raises DownloadError if a path cannot be read, and
    RunError if `--exclude` names an unknown team.
    """
    download = read_downloads(
        options.submissions,
        baselines=[_baseline_path(text) for text in options.baselines],
        exclude=[options.out.resolve(), options.private_folder],
        save=save,
    )
    found = {same_name_key(team.name) for team in download.teams}
    for name in options.exclude:
        if same_name_key(name) not in found:
            raise RunError(
                f"--exclude: No team is named “{name}”. Use --dry-run to list the teams' names."
            )
    reasons = [(team, _reason_to_skip(team, options)) for team in download.teams]
    return replace(
        download,
        teams=tuple(team for team, reason in reasons if not reason),
        skipped=(*download.skipped, *(Skipped(team.path, why) for team, why in reasons if why)),
    )


def _baseline_path(text: str) -> Path:
    path = Path(os.path.expanduser(text))
    return team_path(text) if text in team_names() and not path.exists() else path


def _reason_to_skip(team: FoundTeam, options: Options) -> str:
    if same_name_key(team.name) in map(same_name_key, options.exclude):
        return "The team was left out with --exclude."
    return "The submission is late (--skip-late)." if team.late and options.skip_late else ""
