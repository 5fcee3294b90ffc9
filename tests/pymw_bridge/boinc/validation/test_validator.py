"""Tests for the validator's updates to workunits, results, and hosts' credit and trust."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.states import (
    AssimilateState,
    ErrorMask,
    Outcome,
    ServerState,
    ValidateState,
)
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.boinc.validation.quorum import QuorumContext
from pymw_bridge.boinc.validation.trust import credit
from pymw_bridge.boinc.validation.validator import apply_findings
from tests.pymw_bridge.boinc.validation.factories import (
    NOW,
    SETTINGS,
    a_host,
    a_result,
    a_success,
    a_workunit,
    after,
)

SERVER = 0


def run_validator(workunit, results, findings=(), *, trusted=(), established=()):
    """Run `apply_findings` on the results and return the transition.

    `findings` maps the ID of each result that has no digest yet to a digest or a `Finding`.
    """
    found = {
        number: finding if isinstance(finding, Finding) else Finding(finding)
        for number, finding in dict(findings).items()
    }
    hosts = {
        result.host: a_host(
            result.host, result.owner, trusted=result.host in trusted or result.owner == SERVER
        )
        for result in results
        if result.host
    }
    voters = QuorumContext(hosts, established)
    return apply_findings(workunit, results, found, voters, now=NOW, settings=SETTINGS)


def states(move, results):
    return {result.id: result.validate_state for result in after(results, move)}


def test_agreement_makes_a_result_canonical_and_ready_to_assimilate():
    results = [a_success(1, ""), a_success(2, "")]
    move = run_validator(a_workunit(), results, {1: "x", 2: "x"}, established={1})
    assert move.workunit.canonical == 1
    assert move.workunit.assimilate_state == AssimilateState.READY
    assert not move.workunit.need_validate
    assert set(states(move, results).values()) == {ValidateState.VALID}
    assert {result.digest for result in move.changed} == {"x"}


def test_equal_results_earn_equal_credit():
    slow, fast = a_success(1, "", cpu_time=5000.0), a_success(2, "", cpu_time=1.0)
    move = run_validator(a_workunit(), [slow, fast], {1: "x", 2: "x"}, established={1})
    assert {mark.credit for mark in move.host_updates} == {60.0 * 200 / 86_400}
    assert [(mark.host, mark.valid) for mark in move.host_updates] == [(1, 1), (2, 1)]


def test_a_day_of_one_gigaflops_is_two_hundred_cobblestones():
    assert credit(a_workunit(seconds_estimate=86_400.0), a_success(1)) == 200


def test_credit_for_cpu_time_is_capped_by_the_time_bound():
    workunit = a_workunit(seconds_estimate=0.0, seconds_bound=432.0)
    assert credit(workunit, a_success(1, cpu_time=216.0)) == pytest.approx(0.5)
    assert credit(workunit, a_success(1, cpu_time=1e9)) == pytest.approx(1)


def test_an_unconfirmed_result_earns_credit_but_no_trust():
    workunit, results = a_workunit(canonical=1), [a_success(1, validate_state=ValidateState.VALID)]
    results.append(a_success(2, "", owner=1))
    (mark,) = run_validator(workunit, results, {2: "truth"}, trusted={1}).host_updates
    assert (mark.host, mark.valid) == (2, 0)
    assert mark.credit > 0


def test_the_server_earns_no_credit():
    (mark,) = run_validator(a_workunit(), [a_success(1, "", owner=SERVER)], {1: "x"}).host_updates
    assert (mark.valid, mark.credit) == (1, 0)


def test_nothing_is_credited_twice():
    results = [a_success(1, ""), a_success(2, "")]
    move = run_validator(a_workunit(), results, {1: "x", 2: "x"}, established={1})
    again = run_validator(move.workunit, after(results, move), {1: "x"}, established={1})
    assert (again.host_updates, again.changed) == ((), ())
    assert again.workunit == move.workunit


def test_a_finding_that_comes_after_the_decision_changes_nothing():
    results = [a_success(n, validate_state=ValidateState.VALID) for n in (1, 2)]
    second_look = {1: Finding(problem="it is gone now")}
    move = run_validator(a_workunit(canonical=1), results, second_look, established={1})
    assert (move.changed, move.host_updates) == ((), ())


def test_an_output_that_cannot_be_read_is_an_error_of_its_host_and_is_replaced():
    results = [a_success(1, ""), a_result(2)]
    move = run_validator(a_workunit(), results, {1: Finding(problem="no gzip")})
    (refused,) = move.changed
    assert (refused.outcome, refused.problem) == (Outcome.VALIDATE_ERROR, "no gzip")
    assert [(mark.host, mark.errors) for mark in move.host_updates] == [(1, 1)]
    assert not move.distrusted
    assert len(move.new) == 1


def test_a_forged_result_costs_its_host_all_trust():
    forged = Finding(problem="the moves are illegal", forged=True)
    move = run_validator(a_workunit(), [a_success(1, "")], {1: forged})
    assert [(mark.host, mark.invalid) for mark in move.host_updates] == [(1, 1)]
    ((host, reason),) = move.distrusted
    assert host == 1
    assert "app_1_0 was forged: the moves are illegal" in reason


def test_a_host_refuted_by_the_server_is_distrusted():
    results = [a_success(1), a_success(2, ""), a_success(3, "", owner=SERVER)]
    move = run_validator(a_workunit(), results, {2: "lie", 3: "truth"})
    ((host, reason),) = move.distrusted
    assert host == 2
    assert reason.endswith("the server or a trusted host")
    assert states(move, results) == {
        1: ValidateState.VALID,
        2: ValidateState.INVALID,
        3: ValidateState.VALID,
    }


def test_a_host_that_contradicts_only_volunteers_awaits_the_servers_result():
    results = [a_success(n, validate_state=ValidateState.VALID) for n in (1, 2)]
    results.append(a_success(3, ""))
    move = run_validator(a_workunit(canonical=1), results, {3: "other"}, established={1})
    assert not move.host_updates
    assert not move.distrusted
    assert [result.for_trusted for result in move.new] == [True]
    assert states(move, results)[3] == ValidateState.INCONCLUSIVE


def test_a_canonical_result_that_the_server_refutes_costs_its_hosts_their_trust():
    lies = [a_success(n, "lie", validate_state=ValidateState.VALID) for n in (1, 2)]
    late = a_success(3, validate_state=ValidateState.INCONCLUSIVE)
    results = [*lies, late, a_success(4, "", owner=SERVER, for_trusted=True)]
    unit = a_workunit(canonical=1, needs_trusted=True, assimilate_state=AssimilateState.DONE)
    move = run_validator(unit, results, {4: "truth"}, established={1})
    assert [host for host, _ in move.distrusted] == [1, 2]
    assert (move.workunit.canonical, move.workunit.assimilate_state) == (4, AssimilateState.DONE)
    assert list(states(move, results).values()) == [
        ValidateState.INVALID,
        ValidateState.INVALID,
        ValidateState.VALID,
        ValidateState.VALID,
    ]
    assert not move.new


def test_a_disagreement_requests_one_trusted_result():
    results = [a_success(1, ""), a_success(2, "")]
    move = run_validator(a_workunit(), results, {1: "x", 2: "y"}, established={1, 2})
    assert [result.for_trusted for result in move.new] == [True]
    assert set(states(move, results).values()) >= {ValidateState.INCONCLUSIVE}
    assert not move.workunit.need_validate
    assert not move.host_updates


def test_a_reported_fault_requests_a_trusted_result_immediately():
    running = a_result(2, server_state=ServerState.IN_PROGRESS, deadline=NOW + 9)
    charge = {1: Finding("x", faults=True)}
    move = run_validator(a_workunit(), [a_success(1, ""), running], charge)
    assert [result.for_trusted for result in move.new] == [True]


def test_the_first_of_two_results_waits_for_the_second():
    running = a_result(2, server_state=ServerState.IN_PROGRESS, deadline=NOW + 9)
    move = run_validator(a_workunit(), [a_success(1, ""), running], {1: "x"})
    assert not move.new
    assert move.workunit.target_nresults == 2


def test_two_results_from_one_owner_request_another_result():
    results = [a_success(1, "", owner=5), a_success(2, "", owner=5)]
    move = run_validator(a_workunit(), results, {1: "x", 2: "x"}, established={5})
    assert [result.for_trusted for result in move.new] == [False]


def test_too_many_successes_without_a_consensus_end_a_workunit():
    results = [a_success(number, f"digest {number}") for number in range(1, 5)]
    move = run_validator(a_workunit(max_success_results=3), results)
    assert move.workunit.error_mask == ErrorMask.TOO_MANY_SUCCESSES
    assert move.workunit.assimilate_state == AssimilateState.READY
    assert set(states(move, results).values()) == {ValidateState.NO_CHECK}


def test_a_workunit_that_was_cancelled_gets_no_canonical_result():
    workunit = a_workunit(error_mask=ErrorMask.CANCELLED)
    move = run_validator(workunit, [a_success(1, "", owner=SERVER)], {1: "x"})
    assert not move.workunit.canonical
    assert move.changed[0].validate_state == ValidateState.NO_CHECK


def test_a_result_that_arrives_during_validation_is_validated_next_time():
    results = [a_success(1, ""), a_success(2, "")]
    move = run_validator(a_workunit(), results, {1: "x"})
    assert move.workunit.need_validate


def test_unsent_results_are_not_needed_once_there_is_a_canonical_one():
    results = [a_success(1, "", owner=SERVER), a_result(2)]
    move = run_validator(a_workunit(), results, {1: "x"})
    assert after(results, move)[1].outcome == Outcome.DIDNT_NEED


def test_results_of_a_distrusted_host_are_replaced():
    workunit, results = a_workunit(), [a_success(1), a_success(2)]
    voters = QuorumContext({1: a_host(1), 2: a_host(2, distrusted="lied")}, {1, 2})
    move = apply_findings(workunit, results, {}, voters, now=NOW, settings=SETTINGS)
    assert states(move, results)[2] == ValidateState.INVALID
    assert len(move.new) == 1
    assert not move.host_updates


OBSOLETE = Finding(problem="replaced", obsolete=True)


def test_a_late_output_of_a_replaced_task_is_dropped_without_blame():
    results = [
        a_success(1, "x", validate_state=ValidateState.VALID),
        a_success(2, "y", validate_state=ValidateState.INCONCLUSIVE),
        a_success(3, ""),
    ]
    move = run_validator(a_workunit(canonical=1, needs_trusted=True), results, {3: OBSOLETE})
    assert (move.host_updates, move.distrusted, move.new) == ((), (), ())
    assert (move.workunit.canonical, move.workunit.need_validate) == (1, False)
    assert states(move, results)[1] == ValidateState.VALID
    assert states(move, results)[3] == ValidateState.NO_CHECK


def test_an_unfinished_workunit_of_a_replaced_task_is_cancelled():
    move = run_validator(a_workunit(), [a_success(1, "")], {1: OBSOLETE})
    assert (move.workunit.error_mask, move.host_updates, move.new) == (ErrorMask.CANCELLED, (), ())
