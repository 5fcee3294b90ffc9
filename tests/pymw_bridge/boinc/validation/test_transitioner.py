"""Tests for each rule of the BOINC transitioner."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.states import (
    AssimilateState,
    ErrorMask,
    FileDeleteState,
    Outcome,
    Reach,
    ServerState,
    ValidateState,
)
from pymw_bridge.boinc.validation.transitioner import (
    MAX_DELAY_BOUND,
    NEVER,
    assimilated,
    cancelled,
    transition,
)
from tests.pymw_bridge.boinc.validation.factories import (
    NOW,
    SETTINGS,
    a_result,
    a_success,
    a_workunit,
    after,
)


def move(workunit, results=(), now=NOW):
    return transition(workunit, list(results), now=now, settings=SETTINGS)


def in_progress(number, **fields):
    known = {"host": number, "owner": number, "sent": NOW - 600, "deadline": NOW + 100}
    return a_result(number, server_state=ServerState.IN_PROGRESS, **{**known, **fields})


def over(number, outcome, **fields):
    return a_result(number, server_state=ServerState.OVER, outcome=outcome, **fields)


def test_a_new_workunit_gets_all_its_target_results_at_once():
    new = move(a_workunit(target_nresults=3, priority=7, reach=Reach.TRUSTED)).new
    assert [result.name for result in new] == ["app_1_0", "app_1_1", "app_1_2"]
    assert {(result.priority, result.reach, result.created) for result in new} == {
        (7, Reach.TRUSTED, NOW)
    }
    assert not any(result.for_trusted for result in new)


def test_a_result_that_fails_is_replaced_under_a_new_name():
    failed = over(5, Outcome.CLIENT_ERROR)
    (new,) = move(a_workunit(), [in_progress(2), failed]).new
    assert new.name == "app_1_5"


def test_a_missed_deadline_ends_a_result_and_counts_against_its_host():
    step = move(a_workunit(), [in_progress(1), in_progress(2, deadline=NOW)])
    (missed,) = step.changed
    assert (missed.id, missed.server_state, missed.outcome) == (
        2,
        ServerState.OVER,
        Outcome.NO_REPLY,
    )
    assert step.was == {2: (ServerState.IN_PROGRESS, Outcome.INIT)}
    assert [(mark.host, mark.missed) for mark in step.host_updates] == [(2, 1)]
    assert len(step.new) == 1


def test_each_missed_deadline_doubles_the_delay_bound_up_to_a_limit():
    workunit, results = a_workunit(target_nresults=1, max_total_results=99), []
    now, bounds = NOW, []
    while len(bounds) < 15:
        step = move(workunit, results, now)
        workunit, results = step.workunit, after(results, step)
        bounds.append(workunit.delay_bound)
        last = results[-1]
        last.server_state = ServerState.IN_PROGRESS
        last.deadline = now = now + workunit.delay_bound
    assert bounds[:4] == [600, 1200, 2400, 4800]
    assert bounds[-1] == MAX_DELAY_BOUND


def test_a_delay_bound_above_the_limit_is_left_as_it_is():
    long = a_workunit(delay_bound=3 * MAX_DELAY_BOUND)
    assert (
        move(long, [in_progress(1, deadline=NOW - 1)]).workunit.delay_bound == 3 * MAX_DELAY_BOUND
    )


def test_a_missed_deadline_on_a_cancelled_workunit_is_not_penalised():
    step = move(a_workunit(error_mask=ErrorMask.CANCELLED), [in_progress(1, deadline=NOW - 1)])
    assert step.changed[0].outcome == Outcome.NO_REPLY
    assert not step.host_updates


def test_the_first_successful_result_triggers_validation():
    assert move(a_workunit(), [a_success(1), in_progress(2)]).workunit.need_validate


def test_an_already_validated_result_does_not_trigger_validation():
    seen = a_success(1, validate_state=ValidateState.INCONCLUSIVE)
    assert not move(a_workunit(need_validate=True), [seen, in_progress(2)]).workunit.need_validate


def test_too_many_errors_end_a_workunit():
    failures = [over(number, Outcome.CLIENT_ERROR) for number in (1, 2)]
    failures.append(over(3, Outcome.VALIDATE_ERROR))
    assert not move(a_workunit(max_error_results=3), failures).workunit.error_mask
    ended = move(a_workunit(max_error_results=2), failures).workunit
    assert ended.error_mask == ErrorMask.TOO_MANY_ERRORS
    assert ended.assimilate_state == AssimilateState.READY


@pytest.mark.parametrize("exit_status", [202, 203])
def test_an_abort_does_not_count_as_an_error(exit_status):
    aborted = [over(n, Outcome.CLIENT_ERROR, exit_status=exit_status) for n in (1, 2, 3)]
    step = move(a_workunit(max_error_results=0), aborted)
    assert not step.workunit.error_mask
    assert len(step.new) == 2


def test_a_result_that_could_not_be_sent_ends_a_workunit():
    ended = move(a_workunit(), [over(1, Outcome.COULDNT_SEND)]).workunit
    assert ended.error_mask == ErrorMask.COULDNT_SEND


def test_there_are_never_more_results_than_allowed():
    gone = [over(number, Outcome.NO_REPLY) for number in (1, 2)]
    assert len(move(a_workunit(max_total_results=3), gone).new) == 1
    step = move(a_workunit(max_total_results=2), gone)
    assert step.workunit.error_mask == ErrorMask.TOO_MANY_TOTAL
    assert not step.new


def test_a_pending_success_is_validated_before_a_workunit_fails():
    results = [over(number, Outcome.CLIENT_ERROR) for number in (1, 2)] + [a_success(3)]
    step = move(a_workunit(max_error_results=1, max_total_results=3), results)
    assert step.workunit.need_validate
    assert not step.workunit.error_mask


def test_unsent_results_of_a_finished_workunit_are_not_needed():
    unsent = a_result(3)
    step = move(a_workunit(canonical=1), [a_success(1, validate_state=ValidateState.VALID), unsent])
    assert [(r.id, r.outcome) for r in step.changed] == [(3, Outcome.DIDNT_NEED)]


def test_a_result_in_progress_stays_so_until_its_client_aborts_it():
    running = in_progress(2)
    step = move(a_workunit(error_mask=ErrorMask.CANCELLED), [a_result(1), running])
    assert [result.id for result in step.changed] == [1]
    assert step.workunit.transition_time == running.deadline


def test_a_cancelled_workunit_ends_and_a_finished_one_cannot_be_cancelled():
    ended = move(cancelled(a_workunit(), now=NOW), [a_result(1), a_success(2)])
    assert ended.workunit.error_mask == ErrorMask.CANCELLED
    assert ended.workunit.assimilate_state == AssimilateState.READY
    assert {result.id: result.validate_state for result in ended.changed} == {
        1: ValidateState.INIT,
        2: ValidateState.NO_CHECK,
    }
    finished = a_workunit(canonical=1)
    assert cancelled(finished, now=NOW + 1) == finished


def test_a_trusted_result_is_requested_only_once_after_validation():
    seen = [a_success(n, validate_state=ValidateState.INCONCLUSIVE) for n in (1, 2)]
    workunit = a_workunit(needs_trusted=True, target_nresults=3)
    first = move(workunit, seen)
    assert [result.for_trusted for result in first.new] == [True]
    assert not move(first.workunit, after(seen, first)).new


def test_no_other_result_is_created_while_a_trusted_one_is_pending():
    seen = a_success(1, validate_state=ValidateState.INCONCLUSIVE)
    asked = in_progress(2, for_trusted=True)
    workunit = a_workunit(needs_trusted=True, target_nresults=5)
    assert not move(workunit, [seen, asked]).new
    (again,) = move(workunit, [seen, over(2, Outcome.NO_REPLY, for_trusted=True)]).new
    assert again.for_trusted


def test_a_workunit_picked_for_a_rerun_goes_to_volunteers_first():
    assert not any(result.for_trusted for result in move(a_workunit(needs_trusted=True)).new)


def test_a_late_result_of_a_finished_workunit_is_validated():
    results = [a_success(1, validate_state=ValidateState.VALID), a_success(2)]
    assert move(a_workunit(canonical=1), results).workunit.need_validate


def test_a_result_is_marked_too_late_once_the_files_are_deleted():
    late = a_success(2, file_delete_state=FileDeleteState.DONE)
    gone = a_workunit(
        canonical=1,
        assimilate_state=AssimilateState.DONE,
        file_delete_state=FileDeleteState.DONE,
    )
    valid = a_success(1, validate_state=ValidateState.VALID, file_delete_state=FileDeleteState.DONE)
    step = move(gone, [valid, late])
    assert step.changed[0].validate_state == ValidateState.TOO_LATE
    assert not step.workunit.need_validate
    later = move(step.workunit, after([valid, late], step), step.workunit.transition_time)
    assert later.workunit.file_delete_state == FileDeleteState.READY
    assert [(r.id, r.file_delete_state) for r in later.changed] == [(2, FileDeleteState.READY)]


def test_files_are_deleted_after_the_delete_delay():
    valid = a_success(1, validate_state=ValidateState.VALID)
    finished = assimilated(a_workunit(canonical=1), now=NOW)
    waiting = move(finished, [valid])
    due = valid.received + SETTINGS.delete_delay
    assert waiting.workunit.file_delete_state == FileDeleteState.INIT
    assert waiting.workunit.transition_time == due
    ready = move(waiting.workunit, [valid], due)
    assert ready.workunit.file_delete_state == FileDeleteState.READY
    assert ready.changed[0].file_delete_state == FileDeleteState.READY
    assert ready.workunit.transition_time == NEVER


def test_files_are_kept_until_assimilation_and_all_results_are_over():
    valid = a_success(1, validate_state=ValidateState.VALID)
    much_later = NOW + 10 * SETTINGS.delete_delay
    wanted = a_workunit(canonical=1, assimilate_state=AssimilateState.READY)
    done = a_workunit(canonical=1, assimilate_state=AssimilateState.DONE)
    running = in_progress(2, deadline=much_later + 1)
    for workunit, results in ((wanted, [valid]), (done, [valid, running])):
        kept = move(workunit, results, much_later).workunit
        assert kept.file_delete_state == FileDeleteState.INIT
    assert move(wanted, [valid], much_later).workunit.transition_time == NEVER
