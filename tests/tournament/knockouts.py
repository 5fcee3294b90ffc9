"""Helpers that start knockouts with known seeds, and play them with made-up results."""

from __future__ import annotations

from tests.tournament.pipeline.job_results import made_up_result
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_quickly, play_to_completion
from tournament.pipeline.dispatch.claims import claim_jobs
from tournament.pipeline.dispatch.result_storage import Claim, assimilate
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.selectors import standings


def qualifier(teams, name="Qualifier", **fields):
    """Play a round robin in which the teams finish in the order of their creation."""
    tournament = started_tournament(teams, name=name, **fields)
    play_to_completion(play_quickly)
    tournament.refresh_from_db()
    return tournament


def started_knockout(teams, **fields):
    """Start "Tiny cup", in which the seeds are in the order of the teams' creation."""
    source = qualifier(teams)
    return started_tournament(teams, system="knockout", seeded_from=source.slug, **fields)


def play_knockout(winner_of=min):
    """Play to the end. `winner_of` takes a job's two seeds, and returns one, or None for a draw."""

    def play():
        for job in claim_jobs(owner="here", limit=1000):
            seeds = job.first.number, job.second.number
            winner = None if (seed := winner_of(*seeds)) is None else seeds.index(seed)
            scores = {0: (3, -1, -2), 1: (-3, 1, 2), None: (0, 0, 0)}[winner]
            result = made_up_result(job, winner=winner, scores=scores)
            assert assimilate(claim=Claim.of(job), result=result, seconds=1)

    play_to_completion(play)


def winners(tournament):
    tournament.refresh_from_db()
    return [one.winner for one in Knockout.of(tournament.in_full()).bracket.pairings]


def ranks(tournament):
    """Return the rank of each seed, in the order of the seeds."""
    tournament.refresh_from_db()
    lines = sorted(standings(tournament.in_full()), key=lambda line: line.entry.number)
    return [line.rank for line in lines]


def job_between(tournament, first, second):
    return tournament.jobs.get(first__number=first, second__number=second)
