"""The guard for releasing hidden results. Every way to release them calls it."""

from __future__ import annotations

from collections.abc import Iterable

from tournament.core.obstacles import Obstacle
from tournament.core.sentences import mention_all
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.late_code import LateCode, late_code_in
from tournament.domain.tournaments.models import Tournament

_REMEDY = "Wait until late code can no longer enter."


def release_obstacles(runs: Iterable[Tournament]) -> list[Obstacle]:
    """Return an obstacle for each of `runs` that late code can still enter.

    Late teams could study the matches, and late code may not change a public bracket. No code
    enters in an archived course, so nothing waits there.
    """
    return [
        late_code_obstacle(run, late, _REMEDY)
        for run, late in late_code_in(runs).items()
        if late.can_enter and not run.course.archived_at
    ]


def late_code_obstacle(run: Tournament, late: LateCode, remedy: str) -> Obstacle:
    return Obstacle(f"late-code-{run.pk}", _cause(run, late), remedy, ends_by_itself=True)


def _cause(run: Tournament, late: LateCode) -> str:
    if late.window_until:
        until = format_moment(late.window_until, run.course.zone)
        return (
            f"The late window of {run} is open until {until}, so teams could study the matches"
            " before they submit."
        )
    teams = mention_all([Team(pk=one.team, name=one.team_name) for one in late.waiting])
    if not late.submitting:
        return f"Late code has yet to enter {run} for " + teams + "."
    until = format_moment(max(one.until for one in late.submitting), run.course.zone)
    risk = (
        "New code cannot change a public bracket without your approval."
        if run.is_knockout
        else "The matches could be studied before then."
    )
    return f"Extra time in {run} lasts until {until} for " + teams + f". {risk}"
