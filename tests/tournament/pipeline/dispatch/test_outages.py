"""Tests that the master outlasts the site's and the lab's troubles, and blames no pairing."""

from __future__ import annotations

import errno
import logging
import threading
import time
from concurrent.futures import Future
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.db import OperationalError
from django.utils import timezone

from pymw_bridge import Master, get_interface
from pymw_bridge.errors import TaskError
from pymw_bridge.task import Worker, Workers
from tests.tournament.pipeline.dispatch.test_auto_pause import status_of
from tests.tournament.pipeline.dispatch.test_dispatcher import (
    FAULTY_WORKERS,
    EndlessMaster,
    InstantMaster,
    step_until,
)
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.core.failures import blame, duty, folders, outages, self_test
from tournament.core.files import store
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.models import HIDDEN, Failure, Job, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls, job_controls
from tournament.pipeline.dispatch import auto_pause, heartbeat, job_tasks, starter
from tournament.pipeline.dispatch import dispatcher as dispatch
from tournament.pipeline.dispatch.dispatcher import Dispatcher
from tournament.pipeline.dispatch.validation import Validator
from tournament.pipeline.planning import start
from tournament.processes import master, periodic_tasks
from tournament.web.stalls.report import site_stalls, tournament_stalls

pytestmark = pytest.mark.django_db(transaction=True)
DISK_FULL = OSError(errno.ENOSPC, "No space left on device")
GONE = OperationalError(2002, "Can't connect to server")


@pytest.fixture(autouse=True)
def _no_delays(monkeypatch):
    monkeypatch.setattr(duty, "MAX_DELAY", 0.0)
    monkeypatch.setattr(heartbeat, "INTERVAL", 0.0)
    monkeypatch.setattr(dispatch, "BACKOFF_SECONDS", 0.0)
    monkeypatch.setattr(periodic_tasks, "INTERVAL", 0.0)


@pytest.fixture
def service():
    """Yield a function that returns the dispatcher of a master that runs until it is stopped."""
    checker, pymw = Validator(), Master(get_interface("multicore", workers=1), remember=0)

    def make(**options):
        owner = master_lease.acquire(interface="multicore", workers=1)
        made = Dispatcher(**{"pymw": pymw, "checker": checker, **options}, owner=owner, workers=1)
        stopped = threading.Event()
        stopped.set()
        made.run(stopped)
        return made

    make.pymw = pymw
    yield make
    pymw.leave()
    checker.close()


@pytest.fixture
def cup():
    return started_tournament(make_builtin_teams("baseline", "greedy"), length=12)


def raising(error):
    def fail(*arguments, **options):
        raise error

    return fail


def is_finished(cup):
    return status_of(cup)[0] == TournamentState.FINISHED


def errors():
    return [stall.sentence for stall in site_stalls() if stall.is_error]


def test_a_job_whose_files_vanish_with_the_store_is_not_charged(service, cup, tmp_path):
    def submit_and_unmount(*arguments, **options):
        store.root().rename(tmp_path / "away")
        return failed

    failed = Future()
    failed.progress = 0.0
    failed.set_exception(FileNotFoundError(errno.ENOENT, "No such file"))
    store.note_usage()
    loop = service(pymw=SimpleNamespace(submit_task=submit_and_unmount))
    step_until(loop, lambda: outages.current() and not loop.in_flight)
    assert (status_of(cup)[0], Failure.objects.count()) == (TournamentState.RUNNING, 0)
    assert "mounted" in outages.current()[0].sentence


def test_a_job_whose_temporary_folder_is_removed_while_it_runs_is_not_charged(
    service, cup, monkeypatch
):
    archive = str(store.path(store.put(b"code")))
    loop = service()
    with monkeypatch.context() as patch:
        patch.setattr(job_tasks, "PLAY_JOB_TASK", f"{FAULTY_WORKERS}:loses_its_folder")
        patch.setattr(job_tasks, "_data_files", lambda spec: [(archive, "team.zip")])
        step_until(loop, lambda: errors() or Failure.objects.exists())
    assert not Failure.objects.exists()
    assert "temporary folder" in errors()[0]
    step_until(loop, lambda: is_finished(cup))
    assert not Failure.objects.exists()


@pytest.mark.parametrize(
    ("seconds", "number", "is_the_sites"),
    [(59, errno.ENOENT, True), (61, errno.ENOENT, False), (0, errno.EINVAL, False)],
)
def test_a_file_that_was_missing_just_before_the_store_returned_is_the_sites_error(
    tmp_path, monkeypatch, seconds, number, is_the_sites
):
    monkeypatch.setattr(self_test, "failure", lambda wait: None)
    store.put(b"code")
    store.note_usage()
    clock = SimpleNamespace(monotonic=lambda: 0.0)
    monkeypatch.setattr(store, "time", clock)
    away = store.root().rename(tmp_path / "away")
    assert folders.absent_store()
    away.rename(store.root())
    clock.monotonic = lambda: seconds
    code = errno.errorcode[number]
    for error in (OSError(number, "Failed"), TaskError("Failed", code=code)):
        assert bool(blame.site_cause(error)) is is_the_sites


def test_a_full_store_stops_no_other_duty_and_is_named_and_logged_once(
    service, cup, monkeypatch, caplog, time_machine
):
    loop = service(loop_tasks=[periodic_tasks.PeriodicTasks()])
    with monkeypatch.context() as patch:
        patch.setattr(store, "put", raising(DISK_FULL))
        step_until(loop, outages.current)
        now = timezone.now()
        controls.set_visibility(tournament=cup, actor=None, shown_until=HIDDEN, public_at=now)
        time_machine.move_to(now + timedelta(hours=1))
        for _ in range(5):
            loop.step()
        assert not Tournament.objects.filter(public_at__isnull=False).exists()
        assert master_lease.current_master()
        assert errors() == [one.sentence for one in tournament_stalls(cup)] == ["The disk is full."]
    step_until(loop, lambda: is_finished(cup))
    loop.step()
    assert (errors(), Job.objects.get().attempt) == ([], 1)
    assert [one.levelno for one in caplog.records if "outages" in one.name] == [logging.WARNING] * 2


def test_a_bug_in_one_duty_is_reported_once_and_play_goes_on(service, cup, caplog):
    loop = service(loop_tasks=[SimpleNamespace(activity="idling", step=raising(KeyError("x")))])
    step_until(loop, lambda: is_finished(cup))
    (record,) = [one for one in caplog.records if one.levelno >= logging.ERROR]
    assert isinstance(record.exc_info[1], KeyError)
    assert "KeyError" in errors()[0]


def test_each_duty_backs_off_by_itself(monkeypatch):
    now, calls = [0.0], []
    monkeypatch.setattr(duty, "MAX_DELAY", 10.0)
    monkeypatch.setattr(duty, "time", SimpleNamespace(monotonic=lambda: now[0]))
    failing = duty.Duty("failing", lambda: calls.append(now[0]) or raising(DISK_FULL)())
    steps = []
    working = duty.Duty("working", lambda: steps.append(now[0]))
    for now[0] in range(40):
        failing.run()
        working.run()
    assert (calls, len(steps)) == ([0, 1, 3, 7, 15, 25, 35], 40)


def test_an_outage_that_nobody_meets_any_more_ends(monkeypatch):
    outages.report_error("playing", DISK_FULL)
    later = time.monotonic() + outages.MEMORY_SECONDS
    monkeypatch.setattr(outages, "time", SimpleNamespace(monotonic=lambda: later))
    assert outages.current() == []


def test_a_scheduled_action_whose_query_fails_blocks_no_other(cup, monkeypatch):
    failing = {"failing": (raising(KeyError()), None)}
    monkeypatch.setattr(periodic_tasks, "_ACTIONS", failing | periodic_tasks._ACTIONS)
    monkeypatch.setattr(periodic_tasks.staging, "delete_expired", raising(DISK_FULL))
    controls.set_visibility(
        tournament=cup, actor=None, shown_until=HIDDEN, public_at=timezone.now()
    )
    periodic_tasks.run_due_actions()
    assert not Tournament.objects.filter(public_at__isnull=False).exists()


def test_an_unknown_error_is_the_sites_if_the_server_cannot_play_at_all(service, cup, monkeypatch):
    loop = service()
    with monkeypatch.context() as patch:
        for module, name in ((job_tasks, "PLAY_JOB_TASK"), (self_test, "TASK")):
            patch.setattr(module, name, "a_module_that_an_upgrade_has_removed:play")
        step_until(loop, lambda: Job.objects.get().attempt > 5 and errors())
        assert "a_module_that_an_upgrade_has_removed" in errors()[0]
    step_until(loop, lambda: is_finished(cup))
    assert not Failure.objects.exists()


def test_a_slow_self_test_does_not_hold_up_the_loop(service, cup, monkeypatch):
    monkeypatch.setattr(job_tasks, "PLAY_JOB_TASK", f"{FAULTY_WORKERS}:overloaded")
    monkeypatch.setattr(blame, "_WAIT_SECONDS", 0.0)
    step_until(service(), lambda: Job.objects.get().state == JobState.UNDECIDED)
    assert Failure.objects.count() == 3


def test_a_master_without_a_sandbox_waits_instead_of_exiting(service, cup, monkeypatch):
    loop = service()
    with monkeypatch.context() as patch:
        patch.setattr(job_tasks, "PLAY_JOB_TASK", f"{FAULTY_WORKERS}:without_a_sandbox")
        step_until(loop, errors)
        assert errors() == ["This system lacks a sandbox."]
    step_until(loop, lambda: is_finished(cup))
    assert not Failure.objects.exists()


def test_a_job_that_was_claimed_but_not_submitted_is_not_left_running(service, cup, monkeypatch):
    loop = service(pymw=EndlessMaster())
    with monkeypatch.context() as patch:
        patch.setattr(dispatch, "submit", raising(DISK_FULL))
        loop.step()
    loop.step()
    assert loop.in_flight == 1


def test_a_wrong_result_from_the_lab_is_the_machines_and_not_the_pairings(service, cup):
    lab = InstantMaster()
    lab.workers = Workers(Worker("worker", "lab-7"))
    loop = service(pymw=lab, server=service.pymw)
    step_until(loop, lambda: is_finished(cup))
    loop.step()
    (stall,) = site_stalls()
    assert ("lab-7" in stall.sentence, "validation" in stall.sentence) == (True, True)
    assert (stall.is_error, Failure.objects.exists()) == (False, False)


def test_a_validator_that_cannot_start_costs_no_attempt(service, cup):
    refused = Future()
    refused.set_exception(OSError(errno.EAGAIN, "Resource temporarily unavailable"))
    loop = service(pymw=InstantMaster(), checker=SimpleNamespace(submit=lambda *_: refused))
    step_until(loop, lambda: Job.objects.get().attempt > 4)
    assert not Failure.objects.exists()


def test_a_lab_that_takes_no_jobs_is_a_warning(service, settings):
    settings.PYMW_INTERFACE = "celery"
    loop = service(remote_trouble=lambda: "no worker is connected")
    loop.step()
    assert site_stalls() == []
    loop.step()
    (stall,) = site_stalls()
    assert ("no worker is connected" in stall.sentence, stall.is_error) == (True, False)


def test_a_tournament_in_which_nothing_was_played_is_not_finished(cup, monkeypatch, ada):
    with monkeypatch.context() as patch:
        patch.setattr(job_tasks, "PLAY_JOB_TASK", f"{FAULTY_WORKERS}:failing")
        run_master(workers=1)
    state, _, _, message = status_of(cup)
    assert (state, "no memory left" in message) == (TournamentState.PAUSED, True)
    job_controls.annul_job(job=Job.objects.get(), actor=ada)
    run_master(workers=1)
    assert is_finished(cup)


def test_a_tournament_with_one_failed_pairing_among_played_ones_is_finished():
    cup = started_tournament(make_builtin_teams("baseline", "greedy", "wanderer"), length=12)
    Job.objects.filter(pk=cup.jobs.first().pk).update(state=JobState.UNDECIDED)
    run_master(workers=1)
    assert is_finished(cup)


def test_a_tournament_resumes_when_its_file_is_back_unless_staff_paused_it(cup, time_machine, ada):
    def state_later():
        time_machine.move_to(timezone.now() + 2 * auto_pause.MIN_PAUSE)
        periodic_tasks.run_due_actions()
        return status_of(cup)[0]

    file = store.path(cup.entries.first().agent.sha256)
    content = file.read_bytes()
    file.unlink()
    run_master(workers=1)
    assert state_later() == TournamentState.PAUSED
    store.put(content)
    assert state_later() == TournamentState.RUNNING
    controls.pause(tournament=cup, actor=ada)
    assert state_later() == TournamentState.PAUSED


@pytest.mark.parametrize("error", [DISK_FULL, GONE])
def test_an_outage_does_not_turn_a_starting_tournament_into_a_draft(cup, monkeypatch, error):
    Tournament.objects.update(state=TournamentState.STARTING, start_asked_at=timezone.now())
    monkeypatch.setattr(start, "_start", raising(error))
    thread = starter.Starter()
    thread.poll()
    thread.join()
    assert Tournament.objects.get().state == TournamentState.STARTING
    assert outages.current()


def test_a_master_that_starts_before_the_database_waits_for_it(monkeypatch):
    acquire, outcomes = master_lease.acquire, [GONE, GONE]
    stop = SimpleNamespace(wait=lambda seconds: False, is_set=lambda: True)

    def connect(**options):
        return raising(outcomes.pop())() if outcomes else acquire(**options)

    monkeypatch.setattr(master_lease, "acquire", connect)
    master.run_master(stop=stop, workers=1)
    assert (outcomes, outages.current()) == ([], [])
