"""The best teams of a tournament or of the leaderboard, for `components/podium.html`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.ratings.leaderboard import LeaderboardLine
from tournament.results.standings.selectors import FINAL_TITLE, StandingsLine

MAX_TEAMS = 4
LAST_RANK = 3


class Step(NamedTuple):
    """A team on the podium. `figure` is the text shown with it: its points, rating or seed."""

    rank: int
    team: Team
    url: str
    figure: str


@dataclass(frozen=True)
class Podium:
    """The best teams. `top` has every team down to rank 3, but ties may not all be shown."""

    top: list[Step]
    title: str
    note: str = ""
    is_decided: bool = False

    @property
    def steps(self) -> list[Step]:
        """The first `MAX_TEAMS` teams. A tie below first place is shown whole or not at all."""
        cut_off = {step.rank for step in self.top[MAX_TEAMS:]} - {1}
        return [step for step in self.top[:MAX_TEAMS] if step.rank not in cut_off]

    @property
    def unnamed(self) -> int:
        """The number of teams in first place that are not shown."""
        return sum(step.rank == 1 for step in self.top[MAX_TEAMS:])


def leaderboard_podium(lines: Iterable[LeaderboardLine]) -> Podium | None:
    """Return the teams with the highest ratings, or None if no ranked team has a rating."""
    top = [
        Step(line.rank, line.team, line.team.get_absolute_url(), f"Rating {line.rating.points}")
        for line in lines
        if line.rating and 0 < line.rank <= LAST_RANK
    ]
    return Podium(top, "Top teams") if top else None


def tournament_podium(
    tournament: Tournament,
    tables: Mapping[str, list[StandingsLine]],
    url_of: Callable[[Team], str] = Team.get_absolute_url,
) -> Podium | None:
    """Return the best teams in the standings `tables`.

    Returns None if the tournament was cancelled, or if no ranked team has scored in the deciding
    stage.
    """
    if tournament.is_knockout:
        return _knockout_podium(tournament, tables.get("", []), url_of)
    lines, stage = _deciding_stage(tournament, tables)
    top = [(line.rank, line) for line in lines if line.rank and line.rank <= LAST_RANK]
    if tournament.state == TournamentState.CANCELLED or not (top and _has_scored(top[0][1])):
        return None
    steps = [
        Step(rank, line.entry.team, url_of(line.entry.team), line.points_phrase)
        for rank, line in top
        if rank == 1 or line.tally.jobs
    ]
    notes = [f"{lines[0].scoring.heading} {stage}."] if stage else []
    if any(rank > 1 and line.points == top[0][1].points for rank, line in top):
        notes.append("A tie-break decides first place.")
    is_decided = tournament.has_ended and not tournament.cutoff
    title = _title(tournament, sum(step.rank == 1 for step in steps), is_decided=is_decided)
    return Podium(steps, title, " ".join(notes), is_decided)


def _has_scored(line: StandingsLine) -> bool:
    return bool(line.record.played if line.scoring.is_by_score else line.points)


def _knockout_podium(
    tournament: Tournament, lines: list[StandingsLine], url_of: Callable[[Team], str]
) -> Podium | None:
    """Return a knockout's podium, or None until its final result is visible."""
    steps = [
        Step(line.rank, line.entry.team, url_of(line.entry.team), f"Seed {line.entry.number}")
        for line in lines
        if line.rank and line.rank <= LAST_RANK
    ]
    is_decided = tournament.visibility.is_final
    return Podium(steps, "Winner", is_decided=True) if steps and is_decided else None


def _deciding_stage(
    tournament: Tournament, tables: Mapping[str, list[StandingsLine]]
) -> tuple[list[StandingsLine], str]:
    """Return the standings that decide first place, and a phrase such as "in the final".

    With several groups, the standings are empty until the final's teams are known.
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
