"""Tests for trials whose process, master, disk or code fails, and for those of earlier releases."""

from __future__ import annotations

import errno
from datetime import timedelta

import pytest
from django.db import OperationalError, connection

from pacman_engine.trials.plan import MAX_MATCHES
from pymw_bridge.errors import WorkerDied
from pymw_bridge.task import Worker
from tests.pacman_engine.trials.trial_results import earlier_trial, ended, released_trial
from tournament.core.background import work, work_queue
from tournament.core.failures import blame, outages
from tournament.core.failures.causes import Cause, Kind
from tournament.domain.agents.models import Check, Trial
from tournament.pipeline.submissions import trials
from tournament.pipeline.trial_matches import tasks
from tournament.web.stalls.report import site_stalls

pytestmark = pytest.mark.django_db


def fail_running_match(site, error):
    site.runner.step()
    site.playing()[0].set_exception(error)
    site.runner.step()


def page_of(trial, client_of):
    return client_of(trial.agent.team.members.get()).get(trial.agent.get_absolute_url()).text


def test_a_killed_process_costs_only_its_match(site):
    trial = site.submit()
    for _ in range(work.MAX_FAILURES + 1):
        site.run(1)
        fail_running_match(site, WorkerDied("killed"))
    site.finish(trial)
    assert len(site.tasks) == MAX_MATCHES + work.MAX_FAILURES + 1


def test_a_match_that_always_kills_its_process_ends_the_trial(site):
    trial = site.submit()
    for _ in range(work.MAX_ATTEMPTS + work.MAX_FAILURES - 1):
        fail_running_match(site, WorkerDied("killed"))
    assert site.seconds_until(trial, state="failed") == 0


@pytest.mark.database
def test_a_new_master_goes_on_once_the_old_one_is_gone(site):
    trial, old = site.submit(), site.runner
    site.run(5)
    left_behind = site.tasks.pop()
    site.start_master(1)
    site.run(3)
    assert len(site.tasks) == 5, "the match of a living master is not played beside it"
    Trial.objects.update(lease_until=None)
    assert site.finish(trial) == MAX_MATCHES - 5
    left_behind.set_result({**left_behind.match, "state": "played", "score": 99, "cpu_seconds": 1})
    old.step()
    assert Trial.objects.get().report == trial.report


def test_a_long_match_keeps_its_lease(site, clock):
    site.submit(10_000)
    for _ in range(5):
        site.run(1)
        clock.shift(work.LEASE / 2)
        assert not work.abandoned_rows(Trial)


def test_a_stopped_master_gives_its_trials_back(site):
    site.submit(100)
    site.run(10)
    site.runner.close()
    assert Trial.objects.values_list("state", "attempt", "worker_seconds").get() == (
        "queued",
        0,
        10,
    )


def test_a_deleted_trial_frees_its_core(site):
    site.submit(100)
    site.run(2)
    Trial.objects.all().delete()
    assert site.finish(site.submit()) == MAX_MATCHES


def test_a_server_error_is_not_blamed_on_the_agent_and_can_be_retried(site, client_of, ada):
    trial = site.submit()
    for _ in range(work.MAX_FAILURES):
        fail_running_match(site, RuntimeError("a fault of ours"))
    page = page_of(trial, client_of)
    assert "because of a server error" in page
    assert "a fault of ours" not in page
    assert "trial matches" in client_of(ada).get("/instructor/").text
    assert work_queue.retry_all(trials.KIND) == 1
    assert site.finish(trial) == MAX_MATCHES


def test_a_full_disk_pauses_trials_without_using_up_attempts(site, clock, monkeypatch):
    def full(*arguments):
        raise OSError(errno.ENOSPC, "No space left on device")

    trial = site.submit()
    with monkeypatch.context() as patch:
        patch.setattr(tasks.MatchTask, "stored", full)
        for _ in range(work.MAX_FAILURES + 1):
            site.run(3)
            clock.shift(work.BACKOFF)
    assert len(site.tasks) == work.MAX_FAILURES + 1
    assert site.finish(trial) == MAX_MATCHES


def test_a_trial_is_skipped_if_its_backend_is_not_allowed(site):
    trial = site.submit()
    Check.objects.update(report={"verdict": "ready", "plays_in": ["native"]})
    site.finish(trial)
    assert site.tasks == []


def test_a_trial_from_before_the_ladder_plays_its_own_matches(site, client_of):
    trial = site.submit()
    Trial.objects.update(report=released_trial())
    assert (site.finish(trial), trial.level) == (4, None)
    assert "Against itself on glowworm" in page_of(trial, client_of)


def test_a_half_done_trial_of_the_previous_release_is_finished(site):
    trial, begun = site.submit(), earlier_trial("WWWWW WLW L", is_over=False)
    Trial.objects.update(report=begun, level=begun["level"], worker_seconds=9)
    site.finish(trial)
    assert trial.report["matches"][:9] == begun["matches"][:9]
    assert trial.level["is_final"]
    assert len(trial.report["matches"]) <= MAX_MATCHES


def test_a_message_of_the_previous_release_does_not_disturb_the_trial(site):
    trial = site.submit()
    work_queue.run(trials.KIND, trial.pk)
    assert (work_queue.sweep(), Trial.objects.get().attempt) == (0, 0)


def test_waiting_trials_are_blamed_on_the_master_and_not_on_the_worker(site, clock):
    site.submit(10_000)
    assert site_stalls() == []
    clock.shift(timedelta(minutes=2))
    (stall,) = site_stalls()
    assert "manage.py master" in stall.hint
    site.run(1)
    assert site_stalls() == []


def test_errors_of_a_server_that_cannot_play_at_all_cost_no_attempt(site, clock):
    trial, site.server_trouble = site.submit(), Cause(Kind.SANDBOX, "No match can be played.")
    for _ in range(work.MAX_ATTEMPTS + 1):
        fail_running_match(site, RuntimeError("a fault of the server"))
        clock.shift(work.BACKOFF)
    assert outages.current() == [site.server_trouble]
    assert site.finish(trial) == MAX_MATCHES
    assert outages.current() == []


@pytest.mark.django_db(transaction=True)
def test_a_match_outlasts_an_outage_of_the_database(site):
    def gone(*arguments):
        raise OperationalError(2006, "Server has gone away")

    trial = site.submit()
    site.runner.step()
    (task,) = site.tasks
    task.set_result({**ended(task.match, "W"), "cpu_seconds": 1})
    with connection.execute_wrapper(gone), pytest.raises(OperationalError):
        site.runner.step()
    site.runner.step()
    trial.refresh_from_db()
    assert trial.report["matches"][0]["state"] == "played"


def test_a_lab_machine_is_not_blamed_for_the_time_that_the_database_took(site, settings):
    def slow(execute, *arguments):
        site.now = max(site.now, 100.0)
        return execute(*arguments)

    settings.PYMW_INTERFACE = "celery"
    site.submit(seconds=5)
    with connection.execute_wrapper(slow):
        site.runner.step()
    taken = next(task for task in site.tasks if not task.pause_file)
    taken.workers.current = Worker("worker", "lab-1")
    site.runner.step()
    assert not taken.done()
    assert not blame.lab_machines.is_failing("worker")
