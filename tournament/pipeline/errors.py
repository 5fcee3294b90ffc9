"""Exceptions and messages that explain why a tournament cannot be edited or started.

Each exception's `str()` is a message for the user.
"""

from __future__ import annotations

from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.core.sandbox_backends import BackendStatus
from tournament.domain.tournaments.formats import (
    MAX_JOBS,
    MAX_TEAMS,
    Schedule,
    System,
    job_count,
    max_teams,
)
from tournament.domain.tournaments.models import Backend


class NotADraft(Exception):
    """The tournament cannot be edited because it has started or was cancelled."""


class CannotStart(Refusal):
    """The tournament cannot start with its current settings or teams."""


TOO_FEW_TEAMS = "A tournament needs at least two teams with an active submission."
NO_STUDENT_TEAM = "A tournament needs at least one student team with an active submission."
NO_BASELINE = (
    "In this format, teams play only against baselines, but no baseline takes part. Add a baseline"
    " or choose another format."
)
AWAITING_TEAMS = (TOO_FEW_TEAMS, NO_STUDENT_TEAM)
"""Errors that students' submissions can still resolve, without a change by the instructor."""


class ConcurrentChange(CannotStart):
    """Another request changed the tournament while it was being started. It is safe to retry."""

    def __init__(self) -> None:
        super().__init__("The tournament has just been changed. Review it and try again.")


def backend_unavailable_message(backend: BackendStatus) -> str:
    """Return the message that refers an instructor to the operator about a missing backend."""
    return (
        f"The “{Backend(backend.name).label}” option is not available on this site yet. Send this"
        f" message to the site's operator: {backend.missing}"
    )


def size_error(schedule: Schedule, teams: int, baselines: int) -> str:
    """Return an error message if the format does not allow this number of teams, or else ""."""
    if schedule.system == System.ROUND_ROBIN:
        return (
            TOO_FEW_TEAMS
            if teams + baselines < 2
            else round_robin_size_error(teams + baselines, schedule.rounds)
        )
    remedy = "fewer rounds, baselines or finalists"
    if schedule.system == System.BASELINES:
        if not (teams and baselines):
            return NO_STUDENT_TEAM if baselines else NO_BASELINE
        remedy = "fewer rounds or baselines"
    elif teams < 2:
        return TOO_FEW_TEAMS
    maximum = schedule.max_teams(baselines)
    if schedule.system == System.KNOCKOUT:
        too_many = (
            f"This tournament has {teams} teams, but a knockout allows at most {maximum}. Let only"
            " the highest seeds play."
        )
        return too_many if schedule.qualified(teams) > maximum else ""
    if teams <= maximum:
        return ""
    return (
        f"This tournament has {teams} teams, but these settings allow at most {maximum}."
        f" Choose {'fewer teams' if teams > MAX_TEAMS else remedy}."
    )


def round_robin_size_error(teams: int, rounds: int) -> str:
    """Return an error message if a round robin of this size needs too many jobs, or else ""."""
    if job_count(teams, rounds) <= MAX_JOBS:
        return ""
    if teams > max_teams():
        return (
            f"This tournament has {teams} teams, but a round robin allows at most {max_teams()}."
            f" Choose Swiss or groups, which allow up to {MAX_TEAMS} teams."
        )
    maximum = MAX_JOBS // job_count(teams, 1)
    rounds_text = counted(maximum, "round")
    return f"{teams} teams can play at most {rounds_text}, not {rounds}. Choose fewer rounds."
