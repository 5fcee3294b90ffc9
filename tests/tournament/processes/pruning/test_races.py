"""Tests for pruning while other processes use the store. Each test fixes the order of events."""

from __future__ import annotations

import fcntl
import threading

import pytest
from django.core.management import CommandError
from django.db import connection

from pymw_bridge.boinc.rows import InputFile
from tests.tournament.processes.pruning.helpers import (
    AFTER_GRACE,
    refer_to,
    released,
    remove,
    run_prune,
)
from tests.tournament.simulated_term import DAY
from tournament.core.files import store
from tournament.domain.agents.models import Check
from tournament.domain.files.references import Reference
from tournament.processes.pruning import sweep
from tournament.volunteers import project

pytestmark = pytest.mark.django_db
DATA = b"content"


@pytest.fixture
def due(clock):
    """Return the digest of a file that the next run would delete."""
    digest = released(DATA)
    clock.shift(AFTER_GRACE)
    return digest


def after_the_scan(monkeypatch, action):
    make_plan = sweep.make_plan

    def plan_then_act(*arguments, **options):
        plan = make_plan(*arguments, **options)
        assert plan.due
        action()
        return plan

    monkeypatch.setattr(sweep, "make_plan", plan_then_act)


def test_a_file_that_was_stored_again_stays_however_late_its_row_is_committed(due, clock):
    store.put(DATA)
    clock.shift(30 * DAY)
    sweep.prune()
    assert store.get(due) == DATA


@pytest.mark.parametrize("how", ["plain", "compressed", "workunit"])
def test_a_file_that_is_stored_again_during_a_run_stays(due, monkeypatch, how):
    def store_again():
        if how == "workunit":
            project.stage(InputFile("p_1", "in_1", due, "0" * 32, len(DATA)), DATA)
        else:
            store.put(DATA, compress=how == "compressed")

    after_the_scan(monkeypatch, store_again)
    assert sweep.prune().deleted == []
    assert store.get(due) == DATA


def test_a_file_that_is_deleted_while_it_is_being_stored_again_is_rewritten(due, monkeypatch):
    flock = fcntl.flock

    def prune_first(file, operation):
        monkeypatch.setattr(fcntl, "flock", flock)
        assert sweep.prune().deleted
        flock(file, operation)

    monkeypatch.setattr(fcntl, "flock", prune_first)
    store.put(DATA)
    assert store.get(due) == DATA


def test_a_file_cannot_be_stored_again_between_its_last_check_and_its_deletion(due, monkeypatch):
    path = store.path(due)
    unlink = type(path).unlink

    def check_lock(file):
        with file.open("rb") as other, pytest.raises(BlockingIOError):
            fcntl.flock(other, fcntl.LOCK_SH | fcntl.LOCK_NB)
        unlink(file)

    monkeypatch.setattr(type(path), "unlink", check_lock)
    assert sweep.prune().deleted


def test_a_digest_can_be_copied_from_a_row_that_is_being_deleted(clock):
    digest = released(DATA)  # an earlier release, whose grace period has long ended
    source = refer_to(digest)
    clock.shift(30 * DAY)
    copied = source.get().sha256
    remove(source)
    sweep.prune()
    refer_to(copied)
    clock.shift(AFTER_GRACE)
    sweep.prune()
    assert store.get(digest) == DATA


@pytest.mark.database
@pytest.mark.django_db(transaction=True)
def test_a_reference_that_moves_to_a_table_that_was_already_read_is_seen(
    database_file, due, monkeypatch
):
    agent = refer_to(store.put(b"other"))
    Check.objects.create(agent=agent.get(), gif_sha256=due)
    read = Reference.read

    def move():
        agent.update(sha256=due)
        Check.objects.update(gif_sha256="")
        connection.close()

    def move_then_read(reference, rows=None):
        if reference.model == "agents.Check":
            thread = threading.Thread(target=move)
            thread.start()
            thread.join()
        return read(reference, rows)

    monkeypatch.setattr(Reference, "read", move_then_read)
    sweep.prune()
    assert agent.get().sha256 == due
    assert store.get(due) == DATA


def test_nothing_is_deleted_during_a_backup(due):
    with store.deletion_blocked():
        with pytest.raises(CommandError, match="backup"):
            run_prune()
        run_prune("--periodic")
        assert due in run_prune("--dry-run", "-v2")
        assert store.has(store.put(b"uploads still work"))
        assert store.has(due)
    run_prune()
    assert not store.has(due)


def test_a_second_run_does_not_start_during_the_first(due, monkeypatch):
    def second_run():
        with pytest.raises(store.DeletionBlocked):
            sweep.prune()

    after_the_scan(monkeypatch, second_run)
    assert [file.name for file in sweep.prune().deleted] == [due]
