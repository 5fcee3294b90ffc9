"""Work that meets a full disk or the like: it waits, says why, and goes on by itself."""

from __future__ import annotations

import errno
from datetime import timedelta

import pytest
from django.db import OperationalError
from django.utils import timezone

from tests.tournament.core.background.conftest import Chores
from tests.tournament.core.background.fake_work import Chore
from tournament.core.background import work
from tournament.core.background.stalled import Backlog, backlogs
from tournament.core.background.transient_errors import trouble, trouble_elsewhere
from tournament.core.background.work import WorkState

pytestmark = pytest.mark.django_db
FULL = OSError(errno.ENOSPC, "No space left on device")


def break_down(error: Exception):
    def runner(row: Chore) -> None:
        raise error

    return runner


def time_passes() -> None:
    Chore.objects.filter(rests_until__isnull=False).update(rests_until=timezone.now())


def test_a_full_disk_uses_up_no_attempt_and_the_work_goes_on_by_itself(chores: Chores):
    chore = Chore.objects.create()
    chores.are(break_down(FULL))
    for _ in range(work.MAX_ATTEMPTS + 1):
        work.run("chores", chore.pk)
        time_passes()
    chore.refresh_from_db()
    assert (chore.state, chore.attempt, chore.error) == ("queued", 0, "The disk is full.")
    chores.are(work.finish)
    assert work.sweep() == 1
    work.run("chores", chores.woken.pop())
    chore.refresh_from_db()
    assert (chore.state, chore.error, chore.rests_until) == ("done", "", None)


def test_while_one_piece_waits_for_the_disk_no_other_of_its_kind_tries(chores: Chores):
    first, second = Chore.objects.create(), Chore.objects.create()
    chores.are(break_down(FULL))
    work.run("chores", first.pk)
    chores.are(work.finish)
    work.run("chores", second.pk)
    assert work.sweep(everything=True) == 0
    assert set(Chore.objects.values_list("state", flat=True)) == {WorkState.QUEUED}
    time_passes()
    assert work.sweep() == 2


def test_a_clock_that_is_set_back_makes_no_rest_and_no_lease_longer(chores: Chores, time_machine):
    chores.are(work.finish)
    work.claim(Chore, Chore.objects.create().pk)
    work.rest(work.claim(Chore, Chore.objects.create().pk), "The disk is full.")
    assert work.sweep() == 0
    time_machine.move_to(timezone.now() - timedelta(hours=1))
    assert work.sweep() == 2


def test_a_cause_is_known_wherever_it_stands_in_a_text():
    text = f"cannot start a worker with python: {OSError(errno.EMFILE, 'Too many open files')}"
    assert trouble_elsewhere(text) == "Too many files are open."


def test_who_looks_after_the_site_sees_what_waits_and_what_failed(chores: Chores):
    chores.are(work.finish)
    assert backlogs() == []
    work.rest(work.claim(Chore, Chore.objects.create().pk), "The disk is full.")
    work.fail(work.claim(Chore, Chore.objects.create().pk), "broken", for_good=True)
    assert backlogs() == [Backlog("chores", "chores", 1, 1, "The disk is full.")]


def test_all_that_failed_can_be_tried_again_at_once(chores: Chores):
    chores.are(work.finish)
    for _ in range(3):
        work.fail(work.claim(Chore, Chore.objects.create().pk), "broken", for_good=True)
    assert work.retry_all("chores") == 3
    assert len(chores.woken) == 3
    assert set(Chore.objects.values_list("state", "attempt")) == {("queued", 0)}


def test_a_fault_is_traced_back_to_the_surroundings():
    wrapped = RuntimeError("the picture cannot be kept")
    wrapped.__cause__ = FULL
    assert trouble(wrapped) == trouble_elsewhere(str(FULL)) == "The disk is full."
    assert "memory" in trouble(MemoryError())
    assert trouble(OperationalError("gone away")) == "Database error: gone away"
    assert trouble(ValueError("our own")) == trouble_elsewhere("our own") == ""
