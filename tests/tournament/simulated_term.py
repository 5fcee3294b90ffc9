"""Helpers that simulate a term of tournaments, with made-up results instead of a master process.

By default, the team that was created first wins.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import F
from django.utils import timezone

from tests.tournament.factories import make_teams
from tests.tournament.pipeline.job_results import made_up_result
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tournament.core.background import work_queue
from tournament.domain.agents.models import Team
from tournament.domain.games.models import Recheck
from tournament.domain.tournaments.models import Job
from tournament.domain.tournaments.selectors import completed_tournaments
from tournament.pipeline.controls import finish_if_complete
from tournament.pipeline.dispatch.claims import claim_jobs, has_waiting_jobs
from tournament.pipeline.dispatch.result_storage import Claim, assimilate
from tournament.pipeline.planning.job_creation import add_due_jobs
from tournament.pipeline.planning.start import start_ready_tournaments
from tournament.processes.periodic_tasks import run_due_actions
from tournament.results.ratings import queue
from tournament.results.ratings.models import Refresh
from tournament.results.ratings.rank_history import MAX_TREND

HOUR, DAY = timedelta(hours=1), timedelta(days=1)
ONCE_FORM = {
    "name": "Nightly",
    "field": "all",
    "rules": "modern",
    "backend": "wasm",
    "counts": "on",
    "layouts": LAYOUTS,
    "length": 24,
    "rounds": 1,
    "at": "02:00",
    "weekdays": [*range(7)],
    "startup": 15,
    "move": 3,
    "warning": 1,
    "warnings": 3,
    "total": 900,
}
FORM = ONCE_FORM | {"repeat": "weekly"}


def utc(text):
    return datetime.fromisoformat(f"{text}+00:00")


def make_baselines(number, prefix="Baseline"):
    teams = make_teams(number, prefix)
    Team.objects.filter(pk__in=[team.pk for team in teams]).update(is_baseline=True)
    return teams


def tick():
    """Run the master's scheduling steps once: start due tournaments, add jobs, finish
    tournaments.
    """
    run_due_actions()
    start_ready_tournaments()
    add_due_jobs()
    for tournament in completed_tournaments():
        finish_if_complete(tournament=tournament)


def play_jobs(limit=10_000, *, upset=False, crashes=(), line=35):
    """Claim up to `limit` jobs and store made-up results for them, as the master would.

    The older team wins, or the newer team if `upset` is true. A team in `crashes` loses all its
    matches by crashing at `line`.
    """
    for job in claim_jobs(owner="here", limit=limit):
        teams = [job.first.team, job.second.team]
        winner = int((teams[0].pk > teams[1].pk) != upset)
        crashing = [at for at, team in enumerate(teams) if team in crashes]
        winner = 1 - crashing[0] if crashing else winner
        sign = -1 if winner else 1
        result = made_up_result(job, winner=winner, scores=(3 * sign, -sign, 2 * sign))
        for match in result["matches"] if crashing else []:
            side = "blue" if match["red"] == winner else "red"
            fault = {"team": side, "agent": 0, "move": 36, "kind": "crash"}
            frame = {"file": "late.py", "line": line, "own": True, "function": "f", "code": ""}
            match["faults"].append(fault)
            match["logs"][side]["fault"] = {**fault, "message": "KeyError", "traceback": [frame]}
        assert assimilate(claim=Claim.of(job), result=result, seconds=1)


def play_quickly(jobs=Job.objects, *, upset=False):
    """Mark all waiting jobs as done without creating matches. This is fast for
    thousands of jobs.
    """
    waiting = jobs.filter(state="waiting", tournament__state="running")
    done = {"state": "done", "representative": 1, "seconds": 1, "finished_at": timezone.now()}
    won = waiting.filter(**{"first__team__gt" if upset else "first__team__lt": F("second__team")})
    won.update(outcome="first", first_wins=3, score=6, **done)
    waiting.update(outcome="second", second_wins=3, score=-6, **done)


def play_to_completion(play=play_jobs, **how):
    """Start all tournaments that are due, and play them to the end."""
    tick()
    while has_waiting_jobs():
        play(**how)
        add_due_jobs()
        for tournament in completed_tournaments():
            finish_if_complete(tournament=tournament)


def run_queued_rating_updates():
    """Run the rating updates that are queued now, but not those that they queue for the trends."""
    for key in Refresh.objects.filter(state="queued").values_list("pk", flat=True):
        work_queue.run(queue.KIND, key)


def update_ratings():
    """Run the queued rating updates and those that follow them, as a background worker would."""
    for _ in range(1 + MAX_TREND):
        run_queued_rating_updates()
    assert not Refresh.objects.exclude(state="done").values_list("error")


def finish_rechecks(*, fail=False):
    """Store made-up outcomes for the queued re-checks, as a background worker would."""
    fault = {"kind": "crash", "message": "AttributeError", "traceback": []}
    outcome = {"state": "done", "finished_at": timezone.now()} | ({"fault": fault} if fail else {})
    for key in Recheck.objects.filter(state="queued").order_by("pk").values_list("pk", flat=True):
        Recheck.objects.filter(pk=key).update(**outcome)


def notifications_of(user):
    return list(user.notices.order_by("pk").values_list("sentence", flat=True))
