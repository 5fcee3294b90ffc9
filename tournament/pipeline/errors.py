"""Why a tournament is not changed or started; each `str()` is a sentence that says what to do."""

from __future__ import annotations

from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.core.sandbox_backends import Standing
from tournament.domain.tournaments.formats import (
    MAX_JOBS,
    MAX_TEAMS,
    Schedule,
    System,
    job_count,
    most_teams,
)
from tournament.domain.tournaments.models import Backend


class NotADraft(Exception):
    """The tournament has started, or was cancelled: what it plays cannot be changed any more."""


class CannotStart(Refusal):
    """The tournament cannot start as it is."""


TOO_FEW = "A tournament needs at least two teams with an active submission."


class ChangedMeanwhile(CannotStart):
    """Somebody else was quicker; nothing is wrong with the tournament."""

    def __init__(self) -> None:
        super().__init__("The tournament has just been changed. Review it and try again.")


def not_here(backend: Standing) -> str:
    """For instructors, who can only pass on what the machine lacks."""
    return (
        f"The “{Backend(backend.name).label}” option is not available on this site yet. Send this"
        f" message to the site's operator: {backend.missing}"
    )


def wrong_size(schedule: Schedule, teams: int, baselines: int) -> str:
    """Why these cannot play by this schedule, and what can be done; or an empty string."""
    if schedule.system == System.ROUND_ROBIN:
        return TOO_FEW if teams + baselines < 2 else too_many(teams + baselines, schedule.rounds)
    if teams < 2:
        return TOO_FEW
    most = schedule.most_teams(baselines)
    if teams <= most:
        return ""
    way = "fewer teams" if teams > MAX_TEAMS else "fewer rounds, baselines or finalists"
    return (
        f"This tournament has {teams} teams, but these settings allow at most {most}. Choose {way}."
    )


def too_many(teams: int, rounds: int) -> str:
    """Why so many teams cannot play so many rounds, and what can be done; or an empty string."""
    if job_count(teams, rounds) <= MAX_JOBS:
        return ""
    if teams > most_teams():
        return (
            f"This tournament has {teams} teams, but a round robin allows at most {most_teams()}."
            f" Choose Swiss or groups, which allow up to {MAX_TEAMS} teams."
        )
    most = MAX_JOBS // job_count(teams, 1)
    rounds_words = counted(most, "round")
    return f"{teams} teams can play at most {rounds_words}, not {rounds}. Choose fewer rounds."
