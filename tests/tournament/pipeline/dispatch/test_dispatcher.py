"""Tests for the master's dispatch loop, with workers that forge results, fail or hang."""

from __future__ import annotations

import socket
import threading
import time
from concurrent.futures import Future
from types import SimpleNamespace

import pytest
from django.db import IntegrityError

from pymw_bridge import Master, get_interface
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.core.files import store
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.models import Job, Match
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls, job_controls
from tournament.pipeline.dispatch import claims, job_tasks
from tournament.pipeline.dispatch import dispatcher as dispatch
from tournament.pipeline.dispatch.dispatcher import Dispatcher
from tournament.pipeline.dispatch.heartbeat import MasterStopped
from tournament.pipeline.dispatch.result_storage import assimilate
from tournament.pipeline.dispatch.validation import Validation, Validator
from tournament.results.replays.models import Gif

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.database]
FAULTY_WORKERS = "tests.tournament.pipeline.dispatch.faulty_workers"
STEP_TIMEOUT = 60.0


@pytest.fixture
def machine(monkeypatch):
    """Return a function that makes the workers run the named function from `faulty_workers`."""
    return lambda name: monkeypatch.setattr(job_tasks, "PLAY_JOB_TASK", f"{FAULTY_WORKERS}:{name}")


@pytest.fixture
def dispatcher():
    """Yield a dispatcher with one real worker. The test calls `step()` itself."""
    owner = master_lease.acquire(interface="multicore", workers=1)
    checker = Validator()
    with Master(get_interface("multicore", workers=1)) as pymw:
        made = Dispatcher(pymw=pymw, checker=checker, owner=owner, workers=1)
        yield made
        made.abandon()
        pymw.leave()
    checker.close()


def step_until(dispatcher, condition):
    """Step the dispatcher until `condition()` is true. A single step never blocks."""
    end = time.monotonic() + STEP_TIMEOUT
    while not condition():
        assert time.monotonic() < end, "it never came to that"
        dispatcher.step()
        dispatcher.wait(0.1)


class InstantMaster:
    """A fake PyMW master whose tasks are all finished at once, so that results arrive
    in a burst.
    """

    progress = 1.0
    times = SimpleNamespace(execution=1.0)

    def submit_task(self, *_, **__):
        return self

    def done(self):
        return True

    def result(self):
        return {}

    def cancel(self):
        return False

    def add_done_callback(self, call):
        pass


class ManualValidator:
    """A fake validator whose checks finish only when the test completes their futures."""

    def __init__(self):
        self.begun = []

    def submit(self, spec, result):
        self.begun.append(Future())
        return self.begun[-1]


def test_a_burst_of_results_is_validated_in_limited_batches():
    started_tournament(make_builtin_teams("baseline", "greedy", "wanderer"), rounds=10)
    checks, owner = ManualValidator(), master_lease.acquire(interface="boinc", workers=1)
    made = Dispatcher(
        pymw=InstantMaster(), checker=checks, owner=owner, workers=1, computed_by=lambda key: []
    )
    for _ in range(3):
        made.step()
    assert made.in_flight == 30
    assert len(checks.begun) == dispatch.MAX_VALIDATIONS
    for check in checks.begun:
        check.set_result(Validation(["refused"]))
    made.step()
    assert len(checks.begun) == 30
    made.abandon()


@pytest.mark.parametrize(
    ("lie", "words"),
    [
        ("wrong_score", "score"),
        ("forged_replay", "seed"),
        ("another_job", "job"),
        ("swapped_winner", "outcome"),
        ("nonsense", "result"),
    ],
)
def test_a_forged_result_is_rejected_retried_and_finally_undecided(machine, lie, words):
    machine(lie)
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    run_master(workers=1)
    job = tournament.jobs.get()
    assert (job.state, job.failures, job.attempt) == (JobState.UNDECIDED, 3, 3)
    assert "failed validation" in job.reason
    assert words in job.reason
    assert not Match.objects.exists()
    tournament.refresh_from_db()
    assert tournament.state == TournamentState.PAUSED


def test_a_failing_worker_costs_no_team_a_point(machine):
    machine("failing")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    run_master(workers=1)
    job = tournament.jobs.get()
    assert (job.state, job.failures) == (JobState.UNDECIDED, 3)
    assert "no memory left" in job.reason
    lost = [(one.attempt, one.host) for one in job.lost_attempts.all()]
    assert lost == [(n, socket.gethostname()) for n in (1, 2, 3)]
    assert all("no memory left" in one.message for one in job.lost_attempts.all())


def test_an_overloaded_worker_yields_no_result_and_the_job_is_retried(machine):
    machine("overloaded")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    run_master(workers=1)
    job = tournament.jobs.get()
    assert (job.state, job.failures) == (JobState.UNDECIDED, 3)
    assert "far longer than its fuel" in job.lost_attempts.first().message
    assert not Match.objects.exists()


@pytest.mark.parametrize("lie", ["other_image", "other_backend", "forged_fuel"])
def test_a_result_from_a_different_runtime_is_rejected(machine, lie, light_isolation):
    machine(lie)
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    run_master(workers=1)
    job = tournament.jobs.get()
    assert (job.state, job.failures) == (JobState.UNDECIDED, 3)
    assert "failed validation" in job.reason
    assert not Match.objects.exists()


def test_a_job_that_failed_once_is_retried_and_counts_once(machine, tmp_path):
    machine("lies_once")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    job = tournament.jobs.get()
    job.spec["teams"][0]["options"] = {"mark": str(tmp_path / "lied")}
    job.save()
    run_master(workers=1)
    job.refresh_from_db()
    assert (job.state, job.attempt, job.reason) == (JobState.DONE, 2, "")
    assert (Match.objects.count(), Gif.objects.count()) == (3, 1)


def test_a_result_that_cannot_be_stored_fails_the_job_but_not_the_master(monkeypatch):
    def refuse(**_):
        raise IntegrityError("no such row")

    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    monkeypatch.setattr(dispatch, "assimilate", refuse)
    run_master(workers=1)
    job = tournament.jobs.get()
    assert (job.state, job.failures) == (JobState.UNDECIDED, 3)
    assert "could not be stored" in job.reason


def test_a_full_disk_only_delays_storing_the_result(monkeypatch):
    full = [OSError(28, "No space left on device")] * 2

    def assimilate_at_last(**kwargs):
        if full:
            raise full.pop()
        return assimilate(**kwargs)

    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    monkeypatch.setattr(dispatch, "assimilate", assimilate_at_last)
    run_master(workers=1)
    job = tournament.jobs.get()
    assert (job.state, job.failures, job.attempt) == (JobState.DONE, 0, 1)


def test_a_full_disk_during_a_job_costs_no_attempt(machine, monkeypatch, tmp_path):
    machine("full_disk_once")
    monkeypatch.setattr(dispatch, "BACKOFF_SECONDS", 0.0)
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    job = tournament.jobs.get()
    job.spec["teams"][0]["options"] = {"mark": str(tmp_path / "full")}
    job.save()
    run_master(workers=1)
    job.refresh_from_db()
    assert (job.state, job.failures, job.reason) == (JobState.DONE, 0, "")
    assert not job.lost_attempts.exists()


def test_a_missing_submission_file_pauses_the_tournament(dispatcher):
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    store.path(tournament.entries.first().agent.sha256).unlink()
    dispatcher.step()
    tournament.refresh_from_db()
    assert (tournament.state, tournament.jobs.get().state) == ("paused", JobState.WAITING)
    assert "A submission is missing" in tournament.events.first().sentence


def test_four_jobs_per_worker_are_in_flight(machine, dispatcher):
    machine("endless")
    started_tournament(make_builtin_teams("baseline", "greedy", "wanderer", "homebound"), length=12)
    dispatcher.step()
    assert dispatcher.in_flight == 4
    assert Job.objects.filter(state=JobState.RUNNING).count() == 4
    assert Job.objects.filter(state=JobState.WAITING).count() == 2


def test_progress_of_a_running_job_is_shown(machine, dispatcher):
    machine("endless")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    step_until(dispatcher, lambda: tournament.jobs.get().progress == 0.5)


def test_cancelling_a_tournament_cancels_its_running_tasks(machine, dispatcher, ada):
    machine("endless")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    step_until(dispatcher, lambda: tournament.jobs.get().progress > 0)
    controls.cancel(tournament=tournament, actor=ada)
    dispatcher.step()
    assert dispatcher.in_flight == 0
    assert tournament.jobs.get().state == JobState.CANCELLED


def test_requeueing_a_running_job_restarts_it(machine, dispatcher, ada):
    machine("endless")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    dispatcher.step()
    job_controls.requeue(job=tournament.jobs.get(), actor=ada)
    dispatcher.step()
    job = tournament.jobs.get()
    assert (job.state, job.attempt, dispatcher.in_flight) == (JobState.RUNNING, 2, 1)


def test_a_paused_tournament_finishes_running_jobs_and_starts_no_others(dispatcher, ada):
    tournament = started_tournament(
        make_builtin_teams("baseline", "greedy", "wanderer", "homebound"), length=12
    )
    dispatcher.step()
    controls.pause(tournament=tournament, actor=ada)
    step_until(dispatcher, lambda: dispatcher.in_flight == 0)
    dispatcher.step()
    states = sorted(tournament.jobs.values_list("state", flat=True))
    assert states == ["done"] * 4 + ["waiting"] * 2


def test_the_jobs_of_a_dead_master_are_played_by_the_next_one_once():
    tournament = started_tournament(make_builtin_teams("baseline", "greedy", "wanderer"), length=12)
    claims.claim_jobs(owner="host/boot/1/2/gone", limit=2)
    run_master(workers=2)
    jobs = tournament.jobs.all()
    assert {job.state for job in jobs} == {JobState.DONE}
    assert (Match.objects.count(), Gif.objects.count()) == (9, 3)
    assert [job.failures for job in jobs] == [0, 0, 0]


def test_a_stopped_master_requeues_all_its_jobs(machine, dispatcher):
    machine("endless")
    started_tournament(make_builtin_teams("baseline", "greedy", "wanderer"), length=12)
    dispatcher.step()
    stop = threading.Event()
    stop.set()
    dispatcher.run(stop)
    assert dispatcher.in_flight == 0
    assert {job.state for job in Job.objects.all()} == {JobState.WAITING}


def test_a_master_that_lost_its_lease_stops(dispatcher):
    master_lease.MasterSeat.objects.update(owner="elsewhere/boot/1/2/x")
    with pytest.raises(MasterStopped, match="taken over"):
        dispatcher.step()


def test_the_master_stops_if_it_has_no_backend_to_run_agents(light_isolation, monkeypatch):
    tournament = started_tournament(
        make_builtin_teams("baseline", "greedy"), length=12, backend="process"
    )
    monkeypatch.delenv("ALLOW_LIGHT_ISOLATION")
    with pytest.raises(Exception, match="ALLOW_LIGHT_ISOLATION") as raised:
        run_master(workers=1)
    assert raised.value.returncode == 2
    assert [job.state for job in tournament.jobs.all()] == [JobState.WAITING]


def test_an_unavailable_backend_is_recognised_whatever_its_exception_is_called(machine):
    machine("without_a_sandbox")
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    with pytest.raises(Exception, match="lacks a sandbox"):
        run_master(workers=1)
    assert list(tournament.jobs.values_list("state", "failures")) == [(JobState.WAITING, 0)]


def test_a_second_master_is_rejected(dispatcher):
    with pytest.raises(Exception, match="Another master is running") as raised:
        run_master(workers=1)
    assert raised.value.returncode == 2


class EndlessMaster(InstantMaster):
    """A fake PyMW master whose tasks run until they are cancelled."""

    def __init__(self):
        self.tasks = []

    def submit_task(self, *_, **__):
        self.tasks.append(EndlessMaster())
        return self.tasks[-1]

    def done(self):
        return False

    def cancel(self):
        self.cancelled = True
        return True

    cancelled = False


def test_requeueing_during_a_step_cancels_the_old_task(ada, monkeypatch):
    started_tournament(make_builtin_teams("baseline", "greedy"))
    pymw, owner = EndlessMaster(), master_lease.acquire(interface="boinc", workers=1)
    made = Dispatcher(pymw=pymw, checker=None, owner=owner, workers=1, computed_by=lambda key: [])
    made.step()
    job = Job.objects.get()
    monkeypatch.setattr(made, "_advance_all", lambda: job_controls.requeue(job=job, actor=ada))
    made.step()
    assert [task.cancelled for task in pymw.tasks] == [True, False]
    made.abandon()
