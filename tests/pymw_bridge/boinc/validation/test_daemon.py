"""Tests for the BOINC daemon on a real store: batching, error handling and file deletion."""

from __future__ import annotations

import logging
from dataclasses import replace

import pytest

from pymw_bridge.boinc.rows import InputFile, Result
from pymw_bridge.boinc.states import (
    AssimilateState,
    ErrorMask,
    FileDeleteState,
    Outcome,
    ServerState,
    ValidateState,
)
from pymw_bridge.boinc.validation.daemon import Workload
from pymw_bridge.boinc.validation.transitioner import cancelled
from tests.pymw_bridge.boinc.validation.factories import SETTINGS

TRUST_ALL = replace(SETTINGS, believe_all=True)


def test_a_workunit_goes_from_first_result_to_file_deletion(project):
    running = project()
    old, new = running.host(1, valid=1), running.host(2)
    running.submit()
    running.step()
    assert running.compute(old) == 1
    running.step()
    assert not running.workunit().canonical
    assert running.compute(new) == 1
    running.step()
    assert running.workunit().canonical
    assert [host.valid for host in running.hosts()] == [2, 1]
    assert running.assimilate() == ["app_1"]
    running.step()
    assert running.output(running.results()[0]).exists()
    running.step(SETTINGS.delete_delay)
    running.step()
    assert not any(running.output(result).exists() for result in running.results())
    assert running.workunit().file_delete_state == FileDeleteState.DONE
    assert {result.file_delete_state for result in running.results()} == {FileDeleteState.DONE}


def test_a_step_that_finds_nothing_to_do_does_nothing(project):
    running = project()
    running.submit()
    running.step()
    progress = running.step()
    assert (progress.transitioned, progress.validated, progress.deleted) == (0, 0, 0)
    assert not progress.more


def test_a_step_does_a_bounded_amount_of_work(project):
    running = project(workload=Workload(batch=10, batches=3, validations=5), settings=TRUST_ALL)
    running.submit(100)
    progress = running.step()
    assert (progress.transitioned, progress.more) == (30, True)
    assert running.store.counts()["unsent"] == 60
    while running.step().more:
        pass
    running.compute(running.host(1))
    assert running.step().validated == 5


def test_work_is_done_in_few_transactions(project):
    running = project()
    running.submit(300)
    begun = []
    atomically = running.store.atomically
    running.store.atomically = lambda work: begun.append(1) or atomically(work)
    assert running.step().transitioned == 300
    assert len(begun) <= 4


def test_a_missed_deadline_is_noticed_without_any_report(project):
    running = project()
    vanishing = running.host(1)
    running.submit()
    running.step()
    (gone,) = running.take(vanishing)
    assert running.step(601).expired == 1
    assert running.results()[0].outcome == Outcome.NO_REPLY
    assert len(running.results()) == 3
    assert running.workunit().delay_bound == 1200
    assert running.hosts()[0].missed == 1
    running.report(replace(gone, server_state=ServerState.OVER, outcome=Outcome.NO_REPLY))
    running.step()
    assert running.results()[0].validate_state == ValidateState.INCONCLUSIVE


def test_a_failing_transition_does_not_block_other_workunits(project, caplog):
    running = project()
    running.submit(3)
    running.store.add_results([Result(0, "a name without a number", 2, running.now)])
    running.step()
    assert [len(running.results(number)) for number in (1, 2, 3)] == [2, 1, 2]
    assert running.workunit(2).transition_time == running.now + 60
    assert "could not process" in caplog.text


def test_a_cancelled_workunit_ends_and_its_late_result_is_not_validated(project):
    running = project(settings=TRUST_ALL)
    running.submit()
    running.step()
    (result,) = running.take(running.host(1))
    running.store.save_workunits([cancelled(running.workunit(), now=running.now)])
    running.step()
    assert running.workunit().assimilate_state == AssimilateState.READY
    running.report(result)
    running.step()
    assert running.workunit().error_mask == ErrorMask.CANCELLED
    assert running.results()[0].validate_state == ValidateState.NO_CHECK


def test_a_transition_is_retried_after_a_concurrent_change(project):
    running = project()
    running.submit()
    running.step()
    save, refused = running.store.save_results, []

    def save_but_once(results, *, was):
        if not refused:
            refused.append(results)
            return set()
        return save(results, was=was)

    running.store.save_workunits([cancelled(running.workunit(), now=running.now)])
    running.store.save_results = save_but_once
    running.step()
    running.step()
    assert refused
    assert {result.outcome for result in running.results()} == {Outcome.DIDNT_NEED}
    assert running.workunit().assimilate_state == AssimilateState.READY


def files_are_due(running, **fields):
    running.submit(target_nresults=1, **fields)
    running.step()
    running.compute(running.host(1))
    running.step()
    running.assimilate()
    running.step(SETTINGS.delete_delay)
    running.step()


def test_input_files_are_passed_to_the_delete_callback(project):
    gone = []
    running = project(settings=TRUST_ALL, delete=gone.append)
    file = InputFile("task_1", "task", "0" * 64, "0" * 32, 1)
    files_are_due(running, files=(file,))
    assert gone == [running.output(running.results()[0]), file]


def test_files_that_cannot_be_deleted_stop_nothing(project, caplog):
    def refuse(file):
        raise PermissionError("not yours")

    running = project(settings=TRUST_ALL, delete=refuse)
    files_are_due(running)
    assert running.workunit().file_delete_state == FileDeleteState.ERROR
    assert running.step().deleted == 0
    assert [record.levelno for record in caplog.records] == [logging.ERROR]


@pytest.mark.parametrize("waiting", [0, 2000])
def test_a_step_reads_a_bounded_number_of_rows(project, waiting):
    running = project(workload=Workload(batch=10, batches=1))
    running.submit(waiting)
    running.store.save_workunits(
        [replace(each, transition_time=running.now + 1e6) for each in running.all_workunits()]
    )
    running.submit(10)
    calls = []
    rows = running.store._db.rows
    running.store._db.rows = lambda *given, **more: (
        calls.append(len(found := rows(*given, **more))) or found
    )
    assert running.step().transitioned == 10
    assert sum(calls) <= 20
