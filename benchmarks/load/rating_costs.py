"""The measurements of the `ratings` benchmark that need a database. They start from an
empty site.
"""

from __future__ import annotations

import json
import os
import random
import sys
import threading
from collections.abc import Iterator
from itertools import combinations
from statistics import median
from time import process_time, sleep
from typing import Any

import django

Measurements = Iterator[dict[str, Any]]
TEAMS = ("baseline", "greedy", "homebound", "sentinels", "pathfinder", "capsule_hunter")


def rating() -> Measurements:
    """Measure the CPU time to rate the first and the last tournament of a term.

    During the term, a third of the teams submit a new version every day. The earlier tournaments
    have no cached ranks, as after an upgrade or a correction, so the trends are rebuilt afterwards.
    """
    from benchmarks.load.tournament_history import create_teams_and_users
    from tests.tournament import factories, simulated_term
    from tests.tournament.pipeline.real_tournament import started_tournament
    from tournament.domain.agents.models import Team
    from tournament.results.ratings.models import TournamentRating

    def run(name: str) -> dict[str, Any]:
        started_tournament(teams, name=name)
        simulated_term.play_to_completion()
        begun = process_time()
        simulated_term.run_queued_rating_updates()
        spent = process_time() - begun
        return {"name": f"rating the {name}", "value": spent, "unit": "s of CPU", "at_most": 10}

    def marks() -> list[str]:
        return [f"{end}r{rng.getrandbits(64):x}" for end in rng.choices("wdl", k=3)]

    create_teams_and_users(60)
    rng, teams = random.Random(1), list(Team.objects.all())
    yield run("first run")
    playing = {team: team.agents.get().pk for team in teams}
    for number in range(60):
        playing |= {team: factories.add_agent(team).pk for team in rng.sample(teams, 20)}
        pairs = [[*two, marks()] for two in combinations(sorted(playing.values()), 2)]
        past = factories.make_tournament(f"Night {number}", state="finished")
        TournamentRating.objects.create(tournament=past, pairs=pairs, faults={}, places={})
    yield run("62nd run")
    begun = process_time()
    simulated_term.update_ratings()
    yield {
        "name": "then rebuilding all trends",
        "value": process_time() - begun,
        "unit": "s of CPU",
    }


def practice() -> Measurements:
    """Measure how much a tournament slows down while practice matches occupy all cores."""
    from pacman_engine.layout import load_layout
    from tests.tournament.factories import add_agent
    from tests.tournament.pipeline.real_tournament import make_builtin_teams, started_tournament
    from tournament.classroom.practice import services
    from tournament.classroom.practice.models import PracticeState
    from tournament.classroom.practice.opponents import Opponent
    from tournament.domain.courses.models import Course
    from tournament.processes.master import run_master

    def until(row: Any, condition: Any) -> Any:
        while not condition(row):
            sleep(0.1)
            row.refresh_from_db()
        return row

    def seconds(name: str) -> float:
        tournament = started_tournament(teams, name=name, length=1200, secret="the same")
        tournament = until(tournament, lambda row: row.finished_at)
        return (tournament.finished_at - tournament.started_at).total_seconds()

    Course.objects.update(comparisons=9)
    teams, stop = make_builtin_teams(*TEAMS), threading.Event()
    old = teams[0].agents.get()
    both = {"old": old, "new": add_agent(teams[0], sha256=teams[4].agents.get().sha256)}
    master = threading.Thread(target=run_master, kwargs={"stop": stop})
    master.start()
    seconds("Warm")
    ratios = []
    for turn in range(5):
        alone = seconds(f"Alone {turn}")
        comparison = services.compare(
            **both, opponents=[Opponent("tactician")], boards=[load_layout("citadel")]
        )
        until(comparison, lambda row: row.played)
        ratios.append(seconds(f"Beside {turn}") / alone)
        services.end(practice=comparison, state=PracticeState.CANCELLED, why="")
    stop.set()
    master.join()
    yield {"name": "a tournament with practice / alone", "value": median(ratios), "at_most": 1.1}


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    print(json.dumps([*{"rating": rating, "practice": practice}[sys.argv[1]]()]))
