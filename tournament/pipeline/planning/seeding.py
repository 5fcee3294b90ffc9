"""The order of teams by strength, for a knockout's seeds and for balanced groups."""

from __future__ import annotations

from dataclasses import replace

from pacman_engine.job_random import JobRandom
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.entrants import Entrant, NotPlayingReason
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.selectors import standings


def leaderboard_ranks(tournament: Tournament) -> dict[int, int]:
    """Return ranks by team ID.

    An incremental tournament ignores the leaderboard, which its own earlier runs have changed.
    """
    lines = [] if tournament.incremental else leaderboard(course=tournament.course_id)
    return {line.team.pk: line.rank for line in lines}


def seed_entrants(tournament: Tournament, entrants: list[Entrant]) -> tuple[list[Entrant], str]:
    """Return a knockout's entrants with the highest seed first, and why it cannot start, or "".

    Teams that share a rank, or have none, are ordered at random. If only the top teams play, a team
    without a rank never qualifies.
    """
    ranks, problem = _ranks(tournament)
    if problem:
        return entrants, problem
    rng = JobRandom(tournament.secret, "", "seeding")

    def strength(team: Team) -> tuple[bool, int, int]:
        return team.pk not in ranks, ranks.get(team.pk, 0), rng.number(2**64, team.name)

    ready = sorted((one for one in entrants if one.agent), key=lambda one: strength(one.team))
    places = len(ready)
    if tournament.top and tournament.top < places:
        places = min(tournament.top, sum(one.team.pk in ranks for one in ready))
        if places < 2:
            return entrants, (
                f"The top {tournament.top} teams cannot be chosen, because fewer than two teams"
                " have a rank. Seed the teams from a tournament that they have played, or let all"
                " teams play."
            )
    others = [
        replace(one, agent=None, other=None, reason=NotPlayingReason.NOT_QUALIFIED)
        for one in ready[places:]
    ]
    return [*ready[:places], *others, *(one for one in entrants if not one.agent)], ""


def _ranks(tournament: Tournament) -> tuple[dict[int, int], str]:
    if not tournament.seeded_from:
        return leaderboard_ranks(tournament), ""
    same_course = Tournament.objects.filter(course=tournament.course_id)
    source = same_course.filter(slug=tournament.seeded_from).first()
    if source is None or source.state == TournamentState.CANCELLED:
        return {}, "The tournament that gives the seeds was cancelled or deleted. Choose another."
    if source.state != TournamentState.FINISHED:
        return {}, f"The seeds come from {source}, which has not finished."
    if source.withholds:
        return {}, (
            f"The seeds would give away the hidden results of {source}. Release those results, or"
            " seed the teams from the leaderboard."
        )
    return {line.entry.team_id: line.rank for line in standings(source) if line.rank}, ""
