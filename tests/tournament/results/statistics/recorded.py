"""Finished tournaments with real replays of random moves, as an earlier release stored them."""

import json
from functools import cache

from pacman_engine.layout import Layout
from pacman_engine.match.replay import fingerprint
from pacman_engine.rules import Rules
from tests.pacman_engine.random_games import CORRIDOR, random_replay
from tests.tournament import factories
from tournament.core.background import work_queue
from tournament.core.background.work import WorkState
from tournament.core.files import store
from tournament.domain.tournaments.models import Fault, Match
from tournament.domain.tournaments.rulings import apply_rulings
from tournament.results.statistics import recount
from tournament.results.statistics.models import Recount

LAYOUTS = {
    "even": CORRIDOR,
    "uneven": CORRIDOR.replace("%   %%%%%%   %", "%    %%%%%   %", 1),
}
LENGTH = 240


@cache
def _replay(seed, layout, text, is_forfeit):
    board, rules = Layout.parse(text, layout), Rules.named("modern")
    if not is_forfeit:
        return random_replay(seed, rules, LENGTH, board)
    replay = random_replay(2 * seed, rules, 8, board)
    fault = {"team": "red", "agent": 0, "move": 8, "kind": "crash"}
    return {**replay, "length": LENGTH, "end": "fault", "score": -1, "faults": [fault]}


def recorded_tournament(teams, name="Spring cup", *, seed=0, mazes=False, **fields):
    """Create a round robin without figures, in which red forfeits the first job's last match."""
    fields = {"state": "finished", "layouts": [*LAYOUTS], "length": LENGTH, **fields}
    tournament = factories.make_tournament(name, **fields)
    for index, job in enumerate(factories.enter_teams(tournament, teams)):
        names = ["even", "even", f"RANDOM{index}" if mazes else "uneven"]
        factories.finish_job(job)
        matches, job.spec = list(job.matches.all()), {"matches": []}
        for match, layout in zip(matches, names, strict=True):
            text = LAYOUTS.get(layout, CORRIDOR)
            is_forfeit = (index, match.number) == (0, 3)
            _store(match, _replay(100 * seed + 3 * index + match.number, layout, text, is_forfeit))
            job.spec["matches"].append({"layout_name": layout, "layout": text})
        apply_rulings(job, matches)
        job.finished_at = tournament.finished_at or job.finished_at
        job.save()
    factories.store_totals(tournament)
    return tournament


def _store(match, replay):
    score = replay["score"]
    match.winner = "red" if score > 0 else "blue" if score else "draw"
    match.score, match.end, match.moves = score, replay["end"], len(replay["moves"])
    match.layout_name, match.fingerprint = replay["layout_name"], fingerprint(replay)
    match.replay_sha256 = store.put(json.dumps(replay).encode())
    match.save()
    for fault in replay["faults"]:
        Fault.objects.create(
            match=match, entry=match.red, side="red", agent=0, move=8, kind=fault["kind"]
        )


def replay_of(match):
    return json.loads(store.get(match.replay_sha256))


def sides_of(team, matches=None):
    """Yield each of a team's matches with its side."""
    for match in Match.objects.all() if matches is None else matches:
        for side in ("red", "blue"):
            if getattr(match, side).team_id == team.pk:
                yield match, side


def run_recounts():
    """Do the work of the master and of a background worker, until no summary is outdated."""
    for tournament in recount.due():
        recount.enqueue(tournament)
    while task := Recount.objects.filter(state=WorkState.QUEUED).first():
        work_queue.run(recount.KIND, task.pk)
    assert not Recount.objects.filter(state=WorkState.FAILED).values_list("error")
