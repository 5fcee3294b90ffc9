"""Tests that background work backs off after a transient error, reports it, and resumes."""

from __future__ import annotations

import errno
from datetime import timedelta

import pytest
from django.db import OperationalError
from django.utils import timezone

from pacman_engine.teams.interface import BackendUnavailable
from pymw_bridge.boinc.tasks.outcome import outcome_of_document
from pymw_bridge.codec import ResultDocument
from pymw_bridge.errors import TaskError
from tests.tournament.core.background.conftest import Chores
from tests.tournament.core.background.fake_work import Chore
from tournament.core.background import work
from tournament.core.background.backlog import Backlog, unfinished
from tournament.core.background.transient_errors import (
    task_error_code,
    transient_cause,
    transient_cause_of_task,
)
from tournament.core.background.work import WorkState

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
        work.run("chores", chore.pk)
        end_back_off()
    chore.refresh_from_db()
    assert (chore.state, chore.attempt, chore.error) == ("queued", 0, "The disk is full.")
    fake_queue.set_runner(work.finish)
    assert work.sweep() == 1
    work.run("chores", fake_queue.woken.pop())
    chore.refresh_from_db()
    assert (chore.state, chore.error, chore.rests_until) == ("done", "", None)


def test_a_back_off_pauses_all_work_of_the_same_kind(fake_queue: Chores):
    first, second = Chore.objects.create(), Chore.objects.create()
    fake_queue.set_runner(runner_raising(DISK_FULL))
    work.run("chores", first.pk)
    fake_queue.set_runner(work.finish)
    work.run("chores", second.pk)
    assert work.sweep(everything=True) == 0
    assert set(Chore.objects.values_list("state", flat=True)) == {WorkState.QUEUED}
    end_back_off()
    assert work.sweep() == 2


def test_setting_the_clock_back_extends_no_back_off_or_lease(fake_queue: Chores, time_machine):
    fake_queue.set_runner(work.finish)
    work.claim(Chore, Chore.objects.create().pk)
    work.back_off(work.claim(Chore, Chore.objects.create().pk), "The disk is full.")
    assert work.sweep() == 0
    time_machine.move_to(timezone.now() - timedelta(hours=1))
    assert work.sweep() == 2


def test_a_worker_of_an_earlier_release_is_understood_without_a_code():
    def reported(kind, message):
        failure = {"type": kind, "message": message, "traceback": ""}
        outcome = outcome_of_document(ResultDocument(ok=False, error=failure))
        return TaskError(outcome.message, exc_type=outcome.exc_type, code=outcome.code)

    text = f"cannot start a worker with python: {OSError(errno.EMFILE, 'Too many open files')}"
    assert transient_cause_of_task(reported("HostFault", text)) == "Too many files are open."
    assert task_error_code(reported("BackendUnavailable", "")) == BackendUnavailable.task_error_code


def test_the_wording_of_an_error_with_a_code_decides_nothing():
    error = TaskError(f"a team printed {DISK_FULL}", exc_type="BackendUnavailable", code="")
    assert task_error_code(error) == transient_cause_of_task(error) == ""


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
    assert work.retry_all("chores") == 3
    assert len(fake_queue.woken) == 3
    assert set(Chore.objects.values_list("state", "attempt")) == {("queued", 0)}


def test_an_exception_is_traced_to_its_transient_cause():
    wrapped = RuntimeError("the picture cannot be kept")
    wrapped.__cause__ = DISK_FULL
    assert transient_cause(wrapped) == transient_cause_of_task(wrapped) == "The disk is full."
    assert "memory" in transient_cause(MemoryError())
    assert transient_cause(OperationalError("gone away")) == "Database error: gone away"
    assert transient_cause(ValueError("our own")) == transient_cause_of_task(ValueError()) == ""
