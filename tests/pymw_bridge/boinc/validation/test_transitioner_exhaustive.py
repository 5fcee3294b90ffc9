"""Exhaustive tests of the transitioner's invariants over all states of up to four results.

With four results, only the common states are combined.
"""

from __future__ import annotations

from copy import deepcopy
from itertools import combinations_with_replacement, product

import pytest

from pymw_bridge.boinc.states import (
    RESULT_TRANSITIONS,
    AssimilateState,
    ErrorMask,
    FileDeleteState,
    Outcome,
    ServerState,
    ValidateState,
)
from pymw_bridge.boinc.validation.transitioner import has_ended, is_unchecked, transition
from tests.pymw_bridge.boinc.validation.factories import (
    NOW,
    SETTINGS,
    a_result,
    a_success,
    a_workunit,
    after,
)

OVER, IN_PROGRESS = ServerState.OVER, ServerState.IN_PROGRESS
KINDS = [
    {},
    {"for_trusted": True},
    {"server_state": IN_PROGRESS, "deadline": NOW + 50},
    {"server_state": IN_PROGRESS, "deadline": NOW - 50},
    {"server_state": IN_PROGRESS, "deadline": NOW + 50, "for_trusted": True},
    {"server_state": IN_PROGRESS, "deadline": NOW, "for_trusted": True},
    {"server_state": OVER, "outcome": Outcome.COULDNT_SEND},
    {"server_state": OVER, "outcome": Outcome.CLIENT_ERROR},
    {"server_state": OVER, "outcome": Outcome.CLIENT_ERROR, "exit_status": 203},
    {"server_state": OVER, "outcome": Outcome.NO_REPLY},
    {"server_state": OVER, "outcome": Outcome.DIDNT_NEED},
    {"server_state": OVER, "outcome": Outcome.VALIDATE_ERROR},
    {"server_state": OVER, "outcome": Outcome.CLIENT_DETACHED},
    *({"outcome": Outcome.SUCCESS, "validate_state": state} for state in ValidateState),
]
FEW_KINDS = [KINDS[0], KINDS[3], KINDS[7], KINDS[9], KINDS[13], KINDS[17]]
LIMITS = [
    {"target_nresults": target, "max_total_results": total, "max_error_results": errors}
    for target, total, errors in product((1, 2, 4), (3, 5), (0, 2))
]
ENDS = [
    {},
    {"needs_trusted": True},
    {"error_mask": ErrorMask.CANCELLED},
    {"canonical": 1, "assimilate_state": AssimilateState.READY},
    {"canonical": 1, "assimilate_state": AssimilateState.DONE},
    {
        "canonical": 1,
        "assimilate_state": AssimilateState.DONE,
        "file_delete_state": FileDeleteState.DONE,
    },
    {"error_mask": ErrorMask.TOO_MANY_TOTAL, "assimilate_state": AssimilateState.DONE},
]


def the_results(kinds):
    return [
        a_success(number, **kind)
        if kind.get("outcome") == Outcome.SUCCESS
        else a_result(number, host=number, owner=number, **kind)
        for number, kind in enumerate(kinds, start=1)
    ]


@pytest.mark.parametrize("end", ENDS, ids=lambda end: "-".join(end) or "open")
@pytest.mark.parametrize("limits", LIMITS, ids=lambda limits: "-".join(map(str, limits.values())))
def test_invariants_hold_for_all_states_of_up_to_two_results(limits, end):
    for count in range(3):
        for kinds in combinations_with_replacement(KINDS, count):
            check(a_workunit(**limits, **end), the_results(kinds))


@pytest.mark.parametrize("end", ENDS[:4], ids=lambda end: "-".join(end) or "open")
def test_invariants_hold_for_all_states_of_three_results(end):
    for kinds in combinations_with_replacement(KINDS, 3):
        check(a_workunit(max_total_results=4, max_error_results=1, **end), the_results(kinds))


@pytest.mark.parametrize("end", ENDS[:2], ids=lambda end: "-".join(end) or "open")
def test_invariants_hold_for_common_states_of_four_results(end):
    for kinds in combinations_with_replacement(FEW_KINDS, 4):
        for limits in LIMITS:
            check(a_workunit(**limits, **end), the_results(kinds))


def check(workunit, results):
    given = deepcopy((workunit, results))
    step = transition(workunit, results, now=NOW, settings=SETTINGS)
    assert (workunit, results) == given, "arguments stay as they are"
    then = after(results, step)
    check_workunit(workunit, step, then)
    check_results(results, step, then)
    check_new(workunit, results, step, then)
    again = transition(step.workunit, then, now=NOW, settings=SETTINGS)
    assert (again.workunit, again.changed, again.new, again.host_updates) == (
        step.workunit,
        (),
        (),
        (),
    )


def check_workunit(before, step, then):
    now = step.workunit
    assert not (now.canonical and now.error_mask)
    assert now.canonical == before.canonical
    assert now.error_mask & before.error_mask == before.error_mask
    assert now.assimilate_state >= before.assimilate_state
    assert now.assimilate_state - before.assimilate_state <= 1
    assert (now.assimilate_state == AssimilateState.INIT) is not has_ended(now)
    pending = [result for result in then if result.server_state != OVER]
    assert has_ended(now) or now.need_validate or pending, "it would wait for nothing"
    assert now.need_validate == any(map(is_unchecked, then))
    assert now.transition_time > NOW
    deadlines = [result.deadline for result in pending if result.server_state == IN_PROGRESS]
    assert all(now.transition_time <= deadline for deadline in deadlines)


def check_results(before, step, then):
    for old, new in zip(before, then, strict=False):
        if old.server_state != new.server_state:
            assert new.server_state in RESULT_TRANSITIONS[old.server_state]
        assert new.server_state != IN_PROGRESS or new.deadline > NOW
        if old.server_state == OVER:
            assert old.outcome == new.outcome
        assert old == new or step.was[old.id] == (old.server_state, old.outcome)
    if has_ended(step.workunit):
        assert all(result.server_state != ServerState.UNSENT for result in then)


def check_new(workunit, results, step, then):
    assert not (step.new and has_ended(step.workunit))
    assert not step.new or len(then) <= workunit.max_total_results
    assert len({result.name for result in then}) == len(then)
    waiting = [result for result in then if result.for_trusted and result.server_state != OVER]
    asked = [result for result in step.new if result.for_trusted]
    assert not asked or (workunit.needs_trusted and waiting == [then[-1]])
    overdue = [r.host for r in results if r.server_state == IN_PROGRESS and r.deadline <= NOW]
    blamed = [] if has_ended(workunit) else overdue
    assert [mark.host for mark in step.host_updates if mark.missed] == blamed
