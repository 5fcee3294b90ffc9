"""A tournament's winner and runners-up, for the `tournaments/_podium.html` template."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.standings.selectors import FINAL_TITLE, StandingsLine

MAX_TEAMS = 4
LAST_RANK = 3


class Finisher(NamedTuple):
    line: StandingsLine
    url: str


@dataclass(frozen=True)
class Podium:
    """The best teams. `unnamed` counts the teams in first place that do not fit into `winners`.

    `stage` says which pairings the teams' points come from. It is empty for all of them.
    """

    title: str
    winners: list[Finisher]
    unnamed: int
    runners_up: list[Finisher]
    stage: str
    is_decided: bool

    @property
    def is_tie_break(self) -> bool:
        """True if second place has as many points as first place."""
        points = self.winners[0].line.tally.points
        return any(one.line.tally.points == points for one in self.runners_up)


def podium(
    tournament: Tournament,
    tables: Mapping[str, list[StandingsLine]],
    url_of: Callable[[Team], str] = Team.get_absolute_url,
) -> Podium | None:
    """Return the best teams in the standings `tables`.

    Returns None if the tournament was cancelled, or if no ranked team has scored in the deciding
    stage. A runner-up is named only if all teams that share its rank fit.
    """
    lines, stage = _deciding_stage(tournament, tables)
    top = [line for line in lines if line.rank and line.rank <= LAST_RANK]
    if tournament.state == TournamentState.CANCELLED or not (top and top[0].tally.points):
        return None
    winners = [line for line in top if line.rank == 1]
    cut_off = {line.rank for line in top[MAX_TEAMS:]}
    runners_up = [line for line in top if line.rank not in {1, *cut_off} and line.tally.jobs]
    is_decided = tournament.has_ended and not tournament.cutoff
    return Podium(
        title=_title(tournament, len(winners), is_decided=is_decided),
        winners=[Finisher(line, url_of(line.entry.team)) for line in winners[:MAX_TEAMS]],
        unnamed=len(winners[MAX_TEAMS:]),
        runners_up=[Finisher(line, url_of(line.entry.team)) for line in runners_up],
        stage=stage,
        is_decided=is_decided,
    )


def _deciding_stage(
    tournament: Tournament, tables: Mapping[str, list[StandingsLine]]
) -> tuple[list[StandingsLine], str]:
    """Return the table that decides first place, and its description.

    Until the final of several groups has been drawn, there is no such table.
    """
    if FINAL_TITLE in tables:
        return tables[FINAL_TITLE], "in the final"
    ranked = [lines for lines in tables.values() if any(line.rank for line in lines)]
    stage = "against the baselines" if tournament.system == System.BASELINES else ""
    return ranked[0] if len(ranked) == 1 else [], stage


def _title(tournament: Tournament, winners: int, *, is_decided: bool) -> str:
    if is_decided:
        return "Winner" if winners == 1 else "Joint winners"
    return "In the lead when results were frozen" if tournament.cutoff else "In the lead"
