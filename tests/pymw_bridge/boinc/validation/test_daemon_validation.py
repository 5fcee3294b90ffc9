"""Tests for the daemon's validator on a real store, with failing judges and dishonest hosts.

A judge is the object that examines output files.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from pymw_bridge.boinc.rows import Host
from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.states import Outcome, Reach, ServerState, ValidateState
from pymw_bridge.boinc.validation.output_check import DocumentJudge, Finding
from tests.pymw_bridge.boinc.validation.factories import SETTINGS

TRUST_ALL = replace(SETTINGS, believe_all=True)


class BusyJudge(DocumentJudge):
    """An output validator that writes to the store while it examines outputs, as a web process
    might.
    """

    store = None

    def examine(self, jobs):
        for _, result, _ in jobs:
            self.store.record_outcomes(result.host, credit=1000)
        return super().examine(jobs)


def test_web_processes_can_write_while_the_judge_examines(project):
    judge = BusyJudge()
    running = project(judge=judge, settings=TRUST_ALL)
    judge.store = SqliteStore(running.folder / "project.sqlite3", wait=0.1)
    running.submit()
    running.step()
    running.compute(running.host(1))
    running.step()
    judge.store.close()
    assert running.workunit().canonical
    assert running.hosts()[0].credit > 1000


class FailingJudge(DocumentJudge):
    """An output validator that raises an exception on the results of the workunits
    named in `bad`.
    """

    bad = frozenset()

    def examine(self, jobs):
        for workunit, _, _ in jobs:
            if workunit.name in self.bad:
                raise RuntimeError("no judge can do this")
        return super().examine(jobs)


def test_a_judge_failure_on_one_result_does_not_block_others(project, caplog):
    judge = FailingJudge()
    judge.bad = {"app_2"}
    running = project(judge=judge, settings=TRUST_ALL)
    running.submit(3, target_nresults=1)
    running.step()
    running.compute(running.host(1))
    running.step()
    assert [bool(workunit.canonical) for workunit in running.all_workunits()] == [True, False, True]
    assert running.step().validated == 0, "it waits a minute"
    judge.bad = set()
    running.step(61)
    assert running.workunit(2).canonical
    assert "validator crashed" in caplog.text


def test_a_result_on_which_the_judge_fails_every_time_is_refused(project):
    judge = FailingJudge()
    judge.bad = {"app_1"}
    running = project(judge=judge, settings=TRUST_ALL)
    running.submit(2, target_nresults=1)
    running.step()
    other, bad = sorted(running.take(running.host(1)), key=lambda result: -result.workunit)
    running.report(bad)
    running.step()
    running.report(other)
    for _ in range(4):
        assert running.results()[0].outcome == Outcome.SUCCESS
        running.step(61)
    assert running.results()[0].outcome == Outcome.VALIDATE_ERROR
    assert running.results()[1].server_state == ServerState.UNSENT


def test_a_judge_that_fails_on_everything_invalidates_no_result_at_first(project):
    judge = FailingJudge()
    judge.bad = {"app_1", "app_2"}
    running = project(judge=judge, settings=TRUST_ALL)
    running.submit(2, target_nresults=1)
    running.step()
    running.compute(running.host(1))
    for _ in range(20):
        running.step(61)
    judge.bad = set()
    running.step(61)
    assert all(workunit.canonical for workunit in running.all_workunits())


def test_a_result_is_eventually_rejected_if_the_judge_stays_broken(project):
    judge = FailingJudge()
    judge.bad = {"app_1"}
    running = project(judge=judge, settings=TRUST_ALL)
    running.submit(target_nresults=1)
    running.step()
    running.compute(running.host(1))
    for _ in range(60):
        running.step(61)
    assert running.results()[0].outcome == Outcome.VALIDATE_ERROR


class ForgeryJudge(DocumentJudge):
    """An output validator that reports any output containing "forged" as a forgery."""

    def examine(self, jobs):
        return [
            Finding(problem="it is forged", forged=True) if b"forged" in path.read_bytes() else one
            for one, (_, _, path) in zip(super().examine(jobs), jobs, strict=True)
        ]


def a_liar_is_caught(running, *, seen):
    """Simulate a trusted host that is caught forging an output, and return the host.

    The host's result for the first workunit is accepted without confirmation. The host then forges
    its output for the second workunit.
    """
    liar = running.host(1, trusted=True, valid=1000)
    running.submit(2, target_nresults=1, min_quorum=1, reach=Reach.TRUSTED)
    running.step()
    first, second = running.take(liar)
    running.report(first)
    running.step()
    assert running.workunit(1).canonical
    running.report(second, content=b"forged")
    running.step()
    return liar


def test_a_lying_host_is_distrusted_and_affected_workunits_are_reported(project):
    seen = []
    running = project(
        judge=ForgeryJudge(), on_distrust=lambda host, why, work: seen.append((host, why, work))
    )
    liar = a_liar_is_caught(running, seen=seen)
    ((host, why, work),) = seen
    assert host == liar.id
    assert "it is forged" in why
    assert [workunit.name for workunit in work] == ["app_1"]
    known = running.hosts()[0]
    assert (known.distrusted, known.trusted, known.consecutive_valid) == (why, False, 0)


def test_distrust_is_rolled_back_if_the_callback_fails(project):
    attempts = []

    def on_distrust(host, why, work):
        attempts.append(host)
        if len(attempts) == 1:
            raise RuntimeError("the site cannot hear it now")

    running = project(judge=ForgeryJudge(), on_distrust=on_distrust)
    a_liar_is_caught(running, seen=attempts)
    assert not running.hosts()[0].distrusted
    running.step(60)
    running.step()
    assert running.hosts()[0].distrusted
    assert len(attempts) == 2


def test_a_host_caught_twice_is_reported_once(project):
    seen = []
    running = project(judge=ForgeryJudge(), on_distrust=lambda *news: seen.append(news))
    liar = running.host(1)
    running.submit(2)
    running.step()
    for result in running.take(liar):
        running.report(result, content=b"forged")
    running.step()
    assert len(seen) == 1


def test_the_server_settles_a_disagreement_and_the_liar_is_distrusted(project):
    running = project()
    honest, liar = running.host(1), running.host(2, valid=50)
    server = running.store.server_host()
    running.submit()
    running.step()
    running.compute(honest)
    running.compute(liar, lambda result: "lie")
    running.step()
    assert running.compute(server) == 1
    running.step()
    canonical = running.workunit().canonical
    assert next(r for r in running.results() if r.id == canonical).host == server.id
    assert [bool(host.distrusted) for host in running.hosts()] == [False, True, False]


def test_hosts_of_people_who_are_not_admitted_decide_nothing(project):
    running = project(admitted=lambda owners: owners - {2})
    running.submit()
    running.step()
    running.compute(running.host(1, valid=1))
    running.compute(running.host(2, valid=1))
    running.step()
    assert not running.workunit().canonical
    assert len(running.results()) == 3


def test_a_result_from_an_unknown_host_is_invalid(project):
    running = project(settings=TRUST_ALL)
    running.submit(target_nresults=1)
    running.step()
    (result,) = running.take(Host(77, 5, 1))
    running.report(result)
    running.step()
    assert running.results()[0].validate_state == ValidateState.INVALID
    assert not running.workunit().canonical


def late_disagreement(project, lying, late, *, dismissed=frozenset(), meanwhile=frozenset()):
    """Let two hosts agree on the value `lying`, and a third host report `late` after its deadline.

    Owners in `dismissed` are not admitted. Owners in `meanwhile` lose their admission just before
    the late report. Return the project and a list of `(distrusted host ID, affected workunits)`.
    """
    caught = []
    running = project(
        on_distrust=lambda host, _, units: caught.append((host, units)),
        admitted=lambda owners: owners - dismissed,
    )
    running.submit()
    running.step()
    known, new, slow = running.host(1, valid=1), running.host(2), running.host(3)
    running.take(slow, limit=1)
    running.compute(known, lambda result: lying)
    running.step(601)
    running.compute(new, lambda result: lying)
    running.step()
    assert running.workunit().canonical
    running.assimilate()
    running.step()
    if meanwhile:
        dismissed.update(meanwhile)
    (missed,) = [result for result in running.results() if result.host == slow.id]
    running.report(missed, late)
    running.step()
    return running, caught


def test_a_late_honest_result_exposes_colluding_hosts(project):
    running, caught = late_disagreement(project, "a lie", None)
    assert not caught
    running.compute(running.store.server_host())
    running.step()
    assert [bool(host.distrusted) for host in running.hosts()[:3]] == [True, True, False]
    assert [unit.id for _, units in caught for unit in units] == [1, 1]
    canonical = {result.id: result for result in running.results()}[running.workunit().canonical]
    assert canonical.owner == 0


@pytest.mark.parametrize("meanwhile", [{1, 2}, set()], ids=["before the truth", "after it"])
def test_a_lie_is_detected_even_if_its_owners_lose_their_admission(project, meanwhile):
    dismissed = set()
    running, caught = late_disagreement(
        project, "a lie", None, dismissed=dismissed, meanwhile=meanwhile
    )
    dismissed |= {1, 2}
    running.compute(running.store.server_host())
    running.step()
    assert sorted(host for host, _ in caught) == [1, 2]
    assert [unit.id for _, units in caught for unit in units] == [1, 1]


class FaultyJudge(DocumentJudge):
    """A faulty output validator that reports every output as forged while `confused` is true."""

    confused = True

    def examine(self, jobs):
        if self.confused:
            return [Finding(problem="it has one move too many", forged=True) for _ in jobs]
        return super().examine(jobs)


def test_a_faulty_judge_does_not_make_the_server_distrusted(project, caplog):
    judge = FaultyJudge()
    running = project(judge=judge)
    running.submit(2, needs_trusted=True, min_quorum=1, target_nresults=1)
    running.step()
    server, waiting = running.store.server_host(), running.store.unsent(trusted=True, limit=2)
    first, second = (running.send(each.result, server, 600.0) for each in waiting)
    running.report(first)
    running.step()
    assert "server's own results" in caplog.text
    judge.confused = False
    running.report(second)
    running.step()
    assert not running.store.server_host().distrusted
    assert running.workunit(2).canonical


def test_a_late_wrong_result_does_not_change_the_canonical_result(project):
    running, caught = late_disagreement(project, None, "a lie")
    before = running.workunit().canonical
    running.compute(running.store.server_host())
    running.step()
    assert [host for host, units in caught] == [3]
    assert caught[0][1] == []
    assert running.workunit().canonical == before


def test_a_disagreement_ends_even_if_the_server_cannot_resolve_it(project):
    running, caught = late_disagreement(project, None, "another")
    server = running.store.server_host()
    for _ in range(20):
        for result in running.take(server):
            running.end(result, Outcome.CLIENT_ERROR)
        running.step(4000)
    assert running.workunit().file_delete_state
    assert not caught
