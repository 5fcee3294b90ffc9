"""Test data for the statistics pages: round robins whose matches all have figures.

    python -m benchmarks.load.statistics_data TEAMS RUNS [mazes]

The figures are those of a few matches of random moves on each layout. The results are random, and
favour the teams with lower numbers. No replays are stored.
"""

from __future__ import annotations

import logging
import os
import random
import sys
from datetime import timedelta
from itertools import combinations
from typing import TYPE_CHECKING, Any

import django

from pacman_engine.job.outcome import job_outcome
from pacman_engine.layout import Layout, layout_names, load_layout
from pacman_engine.match.analysis.measurement import Measured, measure
from pacman_engine.match.replay import Winner, play_through
from pacman_engine.rules import MODERN
from tests.pacman_engine.random_games import random_replay

if TYPE_CHECKING:
    from tournament.domain.tournaments.models import Entry, Tournament

_SAMPLES, _BATCH = 8, 500
Pool = dict[str, tuple[Layout, list[Measured]]]


def _pool(rng: random.Random) -> Pool:
    pool: Pool = {name: (load_layout(name), []) for name in layout_names()}
    for layout, found in pool.values():
        for seed in range(_SAMPLES):
            replay = random_replay(seed, MODERN, 1200, layout)
            seconds = {
                "total": 10 ** rng.uniform(-1, 2),
                "slowest": rng.random(),
                "slowest_move": 4,
            }
            logs = {side: {"seconds": seconds} for side in ("red", "blue")}
            found.append(measure(replay, list(play_through(replay)), logs))
    return pool


def _play(
    run: Tournament, entries: list[Entry], pool: Pool, rng: random.Random, mazes: bool
) -> None:
    from tournament.domain.tournaments.models import Job, Match
    from tournament.results.statistics.match_figures import store_figures

    jobs, matches, figures = list[Job](), list[Match](), list[tuple[int, Measured]]()
    start = Job.objects.count() + 1
    for key, (first, second) in enumerate(combinations(entries, 2), start):
        one, other = rng.sample(list(pool), 2)
        lead = 12 * (second.number - first.number) / len(entries)
        played: list[dict[str, Any]] = []
        for number, (board, is_red) in enumerate(
            ((one, 1), (one, 0), (other, rng.randrange(2))), 1
        ):
            name = f"RANDOM{2 * key + (board == one)}" if mazes else board
            score, pk = round(rng.gauss(lead if is_red else -lead, 8)), 3 * key + number
            result = {"score": score, "winner": str(Winner.by_score(score))}
            played.append(
                {**result, "red": 1 - is_red, "layout_name": name, "layout": pool[board][0].text}
            )
            fixed = {"end": "length", "moves": 1200, "fingerprint": f"{pk:x}", "layout_name": name}
            matches.append(Match(pk, key, number, red_is_first=is_red, **result, **fixed))
            figures.append((pk, rng.choice(pool[board][1])))
        outcome = job_outcome(played)
        job = Job(key, run.pk, f"job-{key}", 1, first.pk, second.pk, "done", {"matches": played})
        job.outcome = {0: "first", 1: "second", None: "draw"}[outcome["winner"]]
        job.first_wins, job.second_wins = outcome["wins"]
        job.score, job.representative, job.finished_at = outcome["score"], 1, run.finished_at
        jobs.append(job)
    Job.objects.bulk_create(jobs, _BATCH)
    Match.objects.bulk_create(matches, _BATCH)
    store_figures(figures)


def main(teams: str, runs: str, mazes: str = "") -> None:
    from django.db import transaction
    from django.utils import timezone

    from benchmarks.load import tournament_history
    from tests.tournament import factories
    from tests.tournament.simulated_term import update_ratings
    from tournament.domain.agents.models import Team
    from tournament.results.statistics.recount import prepare_report

    rng = random.Random(0)
    pool = _pool(rng)
    tournament_history.create_teams_and_users(int(teams))
    series = tournament_history.create_daily_series() if int(runs) > 1 else None
    for number in range(int(runs)):
        day = timezone.now() - timedelta(days=int(runs) - number)
        run = factories.make_tournament(
            f"Run {number}",
            state="finished",
            layouts=["RANDOM"] if mazes else list(pool),
            series=series,
            night=series and day.date(),
            started_at=day,
            finished_at=day,
        )
        with transaction.atomic():
            entries = factories.make_entries(run, list(Team.objects.order_by("pk")))
            _play(run, entries, pool, rng, bool(mazes))
        factories.store_totals(run)
        prepare_report(run)
    update_ratings()


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    logging.disable(logging.WARNING)
    main(*sys.argv[1:])
