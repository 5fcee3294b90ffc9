"""Stateful property test of a workunit's lifecycle, with hosts that fail, lie or report late."""

from __future__ import annotations

from dataclasses import replace

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from pymw_bridge.boinc.states import (
    RESULT_TRANSITIONS,
    AssimilateState,
    FileDeleteState,
    Outcome,
    Reach,
    ServerState,
)
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.boinc.validation.quorum import QuorumContext
from pymw_bridge.boinc.validation.transitioner import (
    assimilated,
    cancelled,
    has_ended,
    is_unchecked,
    transition,
)
from pymw_bridge.boinc.validation.validator import apply_findings
from tests.pymw_bridge.boinc.validation.factories import NOW, SETTINGS, a_host, a_workunit, after

SERVER, LIAR = 0, 1
HOSTS = {
    number: a_host(number, owner, trusted=trusted, consecutive_valid=streak)
    for number, owner, trusted, streak in [
        (1, LIAR, False, 0),
        (2, LIAR, False, 500),
        (3, 3, False, 0),
        (4, 4, True, 0),
        (5, 5, True, 20),
        (9, SERVER, True, 0),
    ]
}
ESTABLISHED = {LIAR, 3}
CAME_TOO_LATE = (Outcome.NO_REPLY, Outcome.CLIENT_DETACHED)


class WorkunitLifecycle(RuleBasedStateMachine):
    """A Hypothesis state machine for one BOINC workunit.

    Its rules simulate the hosts and the clock, and `settle` simulates the server's daemon.
    """

    @initialize(
        wanted=st.integers(1, 3),
        total=st.integers(2, 9),
        errors=st.integers(0, 3),
        successes=st.integers(1, 5),
        drawn=st.booleans(),
        reach=st.sampled_from(Reach),
    )
    def create(self, wanted, total, errors, successes, drawn, reach):
        self.now = NOW
        self.hosts = {number: replace(host) for number, host in HOSTS.items()}
        self.results = []
        self.outputs = {}
        self.assimilations = 0
        self.workunit = a_workunit(
            target_nresults=wanted,
            max_total_results=total,
            max_error_results=errors,
            max_success_results=successes,
            needs_trusted=drawn,
            reach=reach,
        )
        self.settle()

    # Actions of the daemon.

    def settle(self):
        """Run the transitioner and the validator until nothing is due."""
        for _ in range(9):
            if self.workunit.transition_time <= self.now:
                self.write(transition(self.workunit, self.results, now=self.now, settings=SETTINGS))
            if not self.workunit.need_validate:
                break
            self.validate()
        else:
            raise AssertionError("it never settles")

    def validate(self):
        findings = {r.id: self.outputs[r.id] for r in self.results if is_unchecked(r)}
        voters = QuorumContext(self.hosts, ESTABLISHED)
        self.write(
            apply_findings(
                self.workunit, self.results, findings, voters, now=self.now, settings=SETTINGS
            )
        )

    def write(self, move):
        was_ready = self.workunit.assimilate_state
        for result in self.results:
            assert (result.server_state, result.outcome) == move.was.get(
                result.id, (result.server_state, result.outcome)
            )
        then = after(self.results, move)
        for old, new in zip(self.results, then, strict=False):
            moved = old.server_state != new.server_state
            assert not moved or new.server_state in RESULT_TRANSITIONS[old.server_state]
        for host, reason in move.distrusted:
            self.hosts[host].distrusted, self.hosts[host].trusted = reason, False
        self.workunit, self.results = move.workunit, then
        if was_ready == AssimilateState.INIT != self.workunit.assimilate_state:
            self.assimilations += 1

    # Actions of hosts.

    def takeable(self, host):
        owners = {result.owner for result in self.results if result.host} - {SERVER}
        if host.owner in owners or host.distrusted:
            return []
        return [
            result
            for result in self.results
            if result.server_state == ServerState.UNSENT
            and (result.for_trusted if host.owner == SERVER else self.may_take(host, result))
        ]

    def may_take(self, host, result):
        return host.trusted or (result.reach == Reach.VOLUNTEERS and not result.for_trusted)

    @rule(number=st.sampled_from(sorted(HOSTS)))
    def ask_for_work(self, number):
        host = self.hosts[number]
        for result in self.takeable(host)[:1]:
            result.server_state = ServerState.IN_PROGRESS
            result.host, result.owner, result.sent = number, host.owner, self.now
            result.deadline = self.now + self.workunit.delay_bound

    @precondition(lambda self: self.in_progress())
    @rule(data=st.data(), faults=st.booleans())
    def succeed(self, data, faults):
        self.report(data.draw(st.sampled_from(self.in_progress())), faults=faults)

    @precondition(lambda self: self.in_progress())
    @rule(data=st.data(), exit_status=st.sampled_from([1, 202, 203]))
    def fail(self, data, exit_status):
        result = data.draw(st.sampled_from(self.in_progress()))
        result.server_state, result.outcome = ServerState.OVER, Outcome.CLIENT_ERROR
        result.exit_status, result.received = exit_status, self.now
        self.wake()

    @precondition(lambda self: self.in_progress())
    @rule(data=st.data())
    def detach(self, data):
        result = data.draw(st.sampled_from(self.in_progress()))
        result.server_state, result.outcome = ServerState.OVER, Outcome.CLIENT_DETACHED
        self.wake()

    @precondition(lambda self: any(r.outcome in CAME_TOO_LATE for r in self.results))
    @rule(data=st.data(), faults=st.booleans())
    def come_late(self, data, faults):
        late = [result for result in self.results if result.outcome in CAME_TOO_LATE]
        self.report(data.draw(st.sampled_from(late)), faults=faults)

    @rule(seconds=st.sampled_from([1.0, 700.0, 90_000.0]))
    def wait(self, seconds):
        self.now += seconds
        if any(result.deadline <= self.now for result in self.in_progress()):
            self.workunit.transition_time = self.now  # as `wake_expired` would
        self.settle()

    @precondition(lambda self: self.workunit.assimilate_state == AssimilateState.READY)
    @rule()
    def assimilate(self):
        self.workunit = assimilated(self.workunit, now=self.now)
        self.settle()

    @precondition(lambda self: not has_ended(self.workunit))
    @rule(sure=st.integers(0, 9))
    def cancel(self, sure):
        if sure == 7:
            self.workunit = cancelled(self.workunit, now=self.now)
            self.settle()

    def in_progress(self):
        return [r for r in self.results if r.server_state == ServerState.IN_PROGRESS]

    def report(self, result, *, faults=False):
        lie = result.owner == LIAR
        if lie and self.hosts[result.host].consecutive_valid:  # this host returns garbage
            self.outputs[result.id] = Finding(problem="nonsense", forged=faults)
        else:
            self.outputs[result.id] = Finding("lie" if lie else "truth", faults=lie and faults)
        result.server_state, result.outcome = ServerState.OVER, Outcome.SUCCESS
        result.received = self.now
        self.wake()

    def wake(self):
        self.workunit.transition_time = min(self.workunit.transition_time, self.now)
        self.settle()

    # Invariants.

    @invariant()
    def it_waits_for_something(self):
        pending = any(result.server_state != ServerState.OVER for result in self.results)
        assert has_ended(self.workunit) or pending
        assert self.workunit.transition_time > self.now
        assert not self.workunit.need_validate

    @invariant()
    def it_ends_once_and_one_way(self):
        workunit = self.workunit
        assert not (workunit.canonical and workunit.error_mask)
        assert self.assimilations == int(has_ended(workunit))
        assert len(self.results) <= max(workunit.max_total_results, workunit.target_nresults)

    @invariant()
    def one_liar_never_wins(self):
        canonical = next((r for r in self.results if r.id == self.workunit.canonical), None)
        assert canonical is None or canonical.digest == "truth"
        assert not any(self.hosts[number].distrusted for number in (3, 4, 5, 9))

    def teardown(self):
        """Check that the workunit finishes when only the server computes and time passes."""
        for _ in range(60):
            if self.workunit.file_delete_state == FileDeleteState.READY:
                return
            self.advance_with_server_only()
        raise AssertionError(f"it never ends: {self.workunit}")

    def advance_with_server_only(self):
        unsent = [r for r in self.results if r.server_state == ServerState.UNSENT]
        self.ask_for_work(9)
        for result in self.in_progress():
            if result.host == 9:
                self.report(result)
        if unsent and not any(result.for_trusted for result in unsent):
            # as the `fallback` interface does
            self.workunit = cancelled(self.workunit, now=self.now)
        if self.workunit.assimilate_state == AssimilateState.READY:
            self.workunit = assimilated(self.workunit, now=self.now)
        self.now += self.workunit.delay_bound + SETTINGS.delete_delay
        self.workunit.transition_time = min(self.workunit.transition_time, self.now)
        self.settle()


TestWorkunitLifecycle = WorkunitLifecycle.TestCase
TestWorkunitLifecycle.settings = settings(max_examples=100, stateful_step_count=30, deadline=None)
