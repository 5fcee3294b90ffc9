"""Tests that background work backs off after a transient error, reports it, and resumes."""

from __future__ import annotations

import errno
from contextlib import ExitStack
from datetime import timedelta

import pytest
from django.db import OperationalError, connection, transaction
from django.utils import timezone

from pymw_bridge.errors import TaskError
from tests.tournament.core.background.conftest import Chores
from tests.tournament.core.background.fake_work import Chore
from tournament.core.background import work, work_queue
from tournament.core.background.backlog import Backlog, unfinished
from tournament.core.background.work import WorkState
from tournament.core.failures.causes import Kind, cause_of

pytestmark = pytest.mark.django_db
DISK_FULL = OSError(errno.ENOSPC, "No space left on device")


def runner_raising(error: Exception):
    def runner(row: Chore) -> None:
        raise error

    return runner


def end_back_off() -> None:
    Chore.objects.filter(rests_until__isnull=False).update(rests_until=timezone.now())


def test_a_full_disk_costs_no_attempt_and_the_work_resumes(fake_queue: Chores):
    chore = Chore.objects.create()
    fake_queue.set_runner(runner_raising(DISK_FULL))
    for _ in range(work.MAX_ATTEMPTS + 1):
        work_queue.run("chores", chore.pk)
        end_back_off()
    chore.refresh_from_db()
    assert (chore.state, chore.attempt, chore.error) == ("queued", 0, "The disk is full.")
    fake_queue.set_runner(work.finish)
    assert work_queue.sweep() == 1
    work_queue.run("chores", fake_queue.woken.pop())
    chore.refresh_from_db()
    assert (chore.state, chore.error, chore.rests_until) == ("done", "", None)


def test_a_back_off_pauses_all_work_of_the_same_kind(fake_queue: Chores):
    first, second = Chore.objects.create(), Chore.objects.create()
    fake_queue.set_runner(runner_raising(DISK_FULL))
    work_queue.run("chores", first.pk)
    fake_queue.set_runner(work.finish)
    work_queue.run("chores", second.pk)
    assert work_queue.sweep(everything=True) == 0
    assert set(Chore.objects.values_list("state", flat=True)) == {WorkState.QUEUED}
    end_back_off()
    assert work_queue.sweep() == 2


def test_setting_the_clock_back_extends_no_back_off_or_lease(fake_queue: Chores, time_machine):
    fake_queue.set_runner(work.finish)
    work.claim(Chore, Chore.objects.create().pk)
    work.back_off(work.claim(Chore, Chore.objects.create().pk), "The disk is full.")
    assert work_queue.sweep() == 0
    time_machine.move_to(timezone.now() - timedelta(hours=1))
    assert work_queue.sweep() == 2


@pytest.mark.parametrize("code", ["", None])
def test_the_wording_of_a_tasks_error_decides_nothing(code):
    error = TaskError(f"a team printed {DISK_FULL}", exc_type="BackendUnavailable", code=code)
    assert cause_of(error) is None


def test_the_backlog_lists_waiting_and_failed_work(fake_queue: Chores):
    fake_queue.set_runner(work.finish)
    assert [one for one in unfinished() if one.failed or one.reason] == []
    work.back_off(work.claim(Chore, Chore.objects.create().pk), "The disk is full.")
    work.fail(work.claim(Chore, Chore.objects.create().pk), "broken", permanent=True)
    assert unfinished() == [Backlog("chores", "chores", 1, 1, "The disk is full.")]


def test_all_failed_work_can_be_retried_at_once(fake_queue: Chores):
    fake_queue.set_runner(work.finish)
    for _ in range(3):
        work.fail(work.claim(Chore, Chore.objects.create().pk), "broken", permanent=True)
    assert work_queue.retry_all("chores") == 3
    assert len(fake_queue.woken) == 3
    assert set(Chore.objects.values_list("state", "attempt")) == {("queued", 0)}


def test_an_exception_is_traced_to_its_transient_cause():
    wrapped = RuntimeError("the picture cannot be kept")
    wrapped.__cause__ = DISK_FULL
    assert cause_of(wrapped) == (Kind.DISK, "The disk is full.")
    assert "memory" in cause_of(MemoryError()).sentence
    assert cause_of(OperationalError("gone away")).sentence == "Database error: gone away"
    assert cause_of(ValueError("our own")) is None


def test_a_task_whose_commit_fails_is_queued_again_as_soon_as_the_database_is_back(
    fake_queue: Chores, monkeypatch
):
    def gone(*arguments):
        raise OperationalError(2006, "Server has gone away")

    def runner(row):
        with transaction.atomic():
            work.finish(row)
            transaction.set_rollback(True)
        outage.enter_context(connection.execute_wrapper(gone))
        gone()

    threads = []
    monkeypatch.setattr(work_queue.threading.Thread, "start", lambda thread: threads.append(thread))
    monkeypatch.setattr(work_queue.connections, "close_all", lambda: None)
    monkeypatch.setattr(work_queue, "RELEASE_INTERVAL", 0.0)
    fake_queue.set_runner(runner)
    with ExitStack() as outage:
        work_queue.run("chores", Chore.objects.create().pk)
    connection.needs_rollback = False  # The test's own transaction is not the worker's.
    threads.pop().run()
    assert Chore.objects.values_list("state", "attempt").get() == ("queued", 0)
