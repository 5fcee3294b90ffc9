"""Tests for claiming, finishing, retrying and sweeping rows of background work."""

from __future__ import annotations

import os
import subprocess
import sys
import threading
from datetime import timedelta

import pytest
from django.utils import timezone

from tests.timeouts import LONG_TIMEOUT
from tests.tournament.core.background.conftest import Chores
from tests.tournament.core.background.fake_work import Chore
from tournament.core.background import lease_owner, wakeups, work, work_queue
from tournament.core.background.work import WorkState

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def dead_owner() -> str:
    """Return a lease owner ID that identifies a local process that has already exited."""
    code = "from tournament.core.background import lease_owner; print(lease_owner.new_owner())"
    return subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True
    ).stdout.strip()


def abandon(chore: Chore, **fields: object) -> None:
    """Put the `Chore` row in the state that a worker leaves behind when it is killed mid-task."""
    Chore.objects.filter(pk=chore.pk).update(
        state=WorkState.RUNNING,
        attempt=1,
        owner=dead_owner(),
        lease_until=timezone.now() + work.LEASE,
    )
    if fields:
        Chore.objects.filter(pk=chore.pk).update(**fields)


def test_a_waiting_row_is_claimed_by_one_worker_only():
    chore = Chore.objects.create()
    first, second = work.claim(Chore, chore.pk), work.claim(Chore, chore.pk)
    assert first is not None
    assert first.state == WorkState.RUNNING
    assert first.attempt == 1
    assert second is None


def test_a_row_that_does_not_exist_is_not_claimed():
    assert work.claim(Chore, 404) is None


def test_finishing_stores_the_result_and_the_time():
    row = work.claim(Chore, Chore.objects.create().pk)
    work.finish(row, note="swept")
    kept = Chore.objects.get()
    assert (kept.state, kept.note, kept.lease_until) == (WorkState.DONE, "swept", None)
    assert kept.finished_at >= kept.started_at


def test_a_finished_row_is_never_claimed_again():
    row = work.claim(Chore, Chore.objects.create().pk)
    work.finish(row)
    assert work.claim(Chore, row.pk) is None


def test_the_lease_of_a_killed_worker_expires_at_once():
    chore = Chore.objects.create()
    abandon(chore)
    assert [row.pk for row in work.abandoned_rows(Chore)] == [chore.pk]
    assert work.claim(Chore, chore.pk).attempt == 2


def test_the_lease_of_a_live_worker_lasts_until_its_deadline():
    row = work.claim(Chore, Chore.objects.create().pk)
    assert work.abandoned_rows(Chore) == []
    Chore.objects.update(lease_until=timezone.now() - timedelta(seconds=1))
    assert [lost.pk for lost in work.abandoned_rows(Chore)] == [row.pk]


def test_a_worker_that_lost_its_lease_cannot_store_its_result():
    slow = work.claim(Chore, Chore.objects.create().pk)
    Chore.objects.update(lease_until=timezone.now() - timedelta(seconds=1))
    quick = work.claim(Chore, slow.pk)
    work.finish(quick, note="quick")
    with pytest.raises(work.LeaseLost):
        work.finish(slow)
    assert Chore.objects.get().note == "quick"


def test_a_runner_error_requeues_the_row_and_the_third_fails_it(fake_queue: Chores):
    def breaks(row: Chore) -> None:
        raise OSError("no more disk")

    fake_queue.set_runner(breaks)
    chore = Chore.objects.create()
    states = []
    for _ in range(work.MAX_FAILURES):
        work_queue.run("chores", chore.pk)
        chore.refresh_from_db()
        states.append(chore.state)
    assert states == [WorkState.QUEUED, WorkState.QUEUED, WorkState.FAILED]
    assert chore.error == "OSError: no more disk"


def test_a_runner_that_forgets_to_finish_its_row_is_an_error(fake_queue: Chores):
    fake_queue.set_runner(lambda row: None)
    chore = Chore.objects.create()
    work_queue.run("chores", chore.pk)
    chore.refresh_from_db()
    assert "did not finish its row" in chore.error


def test_a_failed_row_can_be_retried(fake_queue: Chores):
    row = work.claim(Chore, Chore.objects.create().pk)
    work.fail(row, "broken", permanent=True)
    assert work.retry(row)
    fake_queue.set_runner(work.finish)
    work_queue.run("chores", row.pk)
    assert Chore.objects.get().state == WorkState.DONE


def test_a_duplicate_wake_up_runs_the_work_once(fake_queue: Chores):
    runs = []

    def count(row: Chore) -> None:
        runs.append(row.pk)
        work.finish(row)

    fake_queue.set_runner(count)
    chore = Chore.objects.create()
    work_queue.run("chores", chore.pk)
    work_queue.run("chores", chore.pk)
    assert runs == [chore.pk]


def test_the_sweeper_wakes_only_abandoned_and_queued_rows(fake_queue: Chores):
    fake_queue.set_runner(work.finish)
    waiting, lost, running, done = (Chore.objects.create() for _ in range(4))
    abandon(lost)
    work.claim(Chore, running.pk)
    work.finish(work.claim(Chore, done.pk))
    assert work_queue.sweep() == 2
    assert sorted(fake_queue.woken) == [waiting.pk, lost.pk]


def test_a_sweep_is_capped_unless_it_is_a_full_sweep(fake_queue: Chores):
    fake_queue.set_runner(work.finish)
    Chore.objects.bulk_create([Chore() for _ in range(work_queue.WAKEUPS_PER_SWEEP + 5)])
    assert work_queue.sweep() == work_queue.WAKEUPS_PER_SWEEP
    assert work_queue.sweep(everything=True) == work_queue.WAKEUPS_PER_SWEEP + 5


def test_a_row_that_kills_every_worker_finally_fails(fake_queue: Chores):
    fake_queue.set_runner(work.finish)
    chore = Chore.objects.create()
    abandon(chore, attempt=work.MAX_ATTEMPTS)
    assert work_queue.sweep() == 0
    chore.refresh_from_db()
    assert chore.state == WorkState.FAILED
    assert "after 10 attempts" in chore.error


def test_an_invalid_state_transition_is_rejected():
    row = work.claim(Chore, Chore.objects.create().pk)
    work.finish(row)
    with pytest.raises(ValueError, match="cannot go from done to queued"):
        work.fail(row, "too late")


def test_an_owner_is_dead_only_after_its_process_exits():
    assert not lease_owner.is_dead(lease_owner.new_owner())
    assert lease_owner.is_dead(dead_owner())


@pytest.mark.parametrize("token", ["", "nonsense", "another-host/boot/1/2/aa", "a/b/c"])
def test_remote_or_malformed_owners_are_not_considered_dead(token):
    assert not lease_owner.is_dead(token)


def test_a_reused_pid_does_not_keep_an_owner_alive():
    host, boot, _, started, nonce = lease_owner.new_owner().split("/")
    assert lease_owner.is_dead(f"{host}/{boot}/{os.getpid()}/{int(started) + 1}/{nonce}")


def test_owners_from_before_a_reboot_are_dead():
    host, _, pid, started, nonce = lease_owner.new_owner().split("/")
    assert lease_owner.is_dead(f"{host}/otherone/{pid}/{started}/{nonce}")


def test_the_lease_of_long_running_work_is_renewed_while_it_runs(fake_queue, monkeypatch):
    renewed = threading.Event()
    monkeypatch.setattr(wakeups, "_long_running", set())
    monkeypatch.setattr(work, "LEASE", timedelta(seconds=0.06))
    monkeypatch.setattr(work, "renew_lease", lambda row: renewed.set())

    def runner(row):
        assert renewed.wait(LONG_TIMEOUT)
        work.finish(row)

    work_queue.register("chores", Chore, runner, is_long_running=True)
    work_queue.run("chores", Chore.objects.create().pk)
    assert Chore.objects.get().state == WorkState.DONE


def test_only_work_with_its_own_limits_may_outlast_a_lease(monkeypatch, settings):
    limits = {}

    def send_task(name, arguments, *, queue, soft_time_limit, **options):
        limits[queue] = soft_time_limit or settings.CELERY_TASK_SOFT_TIME_LIMIT

    monkeypatch.setattr(wakeups.app, "send_task", send_task)
    wakeups._publish((kind.name, 1) for kind in work_queue.kinds())
    long = {kind for kind, seconds in limits.items() if seconds > work.LEASE.total_seconds()}
    assert long == {"checks", "rechecks", "timeouts", "similarity", "statistics"}
