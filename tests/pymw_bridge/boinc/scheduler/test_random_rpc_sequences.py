"""Stateful property test: no sequence of RPCs sends a result to two hosts or loses a report."""

from __future__ import annotations

import tempfile
from itertools import pairwise
from pathlib import Path

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, rule

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.rows import Result
from pymw_bridge.boinc.sqlite.store import SqliteStore
from pymw_bridge.boinc.states import LOST_OUTCOMES, Outcome, ServerState
from tests.pymw_bridge.boinc.fake_client import success_report
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject

CLIENTS = st.integers(0, 2)


class Histories(RuleBasedStateMachine):
    """Three clients of two owners, with lost replies and repeated or delayed requests."""

    def __init__(self) -> None:
        super().__init__()
        self.directory = tempfile.TemporaryDirectory()
        folder = Path(self.directory.name)
        self.world = SqliteProject(SqliteStore(folder / "boinc.sqlite"), folder)
        self.recipients: dict[str, int] = {}  # result name -> first host it was sent to
        self.reported: dict[str, bool] = {}  # acknowledged result name -> succeeded
        self.old: list[tuple[Client, SchedulerRequest]] = []

    @initialize()
    def begin(self) -> None:
        self.world.publish()
        ada = self.world.volunteer("ada")
        host = self.world.volunteer("x", domain_name="two").host
        other = Client(ada.key, host, world=self.world)
        self.clients = [ada, other, self.world.volunteer("bob")]

    def teardown(self) -> None:
        self.world.store.close()
        self.directory.cleanup()

    @rule(count=st.integers(1, 4), results=st.integers(1, 2))
    def submit(self, count: int, results: int) -> None:
        self.world.submit(count, results=results)

    @rule(which=CLIENTS, seconds=st.sampled_from([0.0, 1.0, 200.0]), heard=st.booleans())
    def ask(self, which: int, seconds: float, heard: bool) -> None:
        client = self.clients[which]
        self._talk(client, client.request(cpu_req_secs=seconds), heard)

    @rule(which=CLIENTS, well=st.booleans(), uploaded=st.booleans(), heard=st.booleans())
    def report(self, which: int, well: bool, uploaded: bool, heard: bool) -> None:
        client = self.clients[which]
        if not client.jobs:
            return
        name = client.jobs[0]
        if uploaded:
            self.world.upload(name)
        proven = well and self.world.uploads.path(name).exists()
        before = self.world.result(name)
        report = success_report(name, exit_status=0 if well else 1)
        request = client.request(results=(report,), other_results=client.rest(name))
        reply = self._talk(client, request, heard)
        assert name in reply.acks
        if before.host == (reply.hostid or request.hostid):
            assert self.world.result(name).outcome is _expected(before, proven)

    @rule(which=st.integers(0, 30))
    def repeat_an_old_request(self, which: int) -> None:
        if not self.old:
            return
        client, request = self.old[which % len(self.old)]
        reply = client.send(request)
        assert {report.name for report in request.results} == {*reply.acks}
        self._note(client, request, reply)

    @rule(which=CLIENTS)
    def miss_a_deadline(self, which: int) -> None:
        """Time out the client's first result, as the transitioner would."""
        for name in self.clients[which].jobs[:1]:
            result = self.world.result(name)
            if result.server_state is ServerState.IN_PROGRESS:
                was = {result.id: (int(result.server_state), int(result.outcome))}
                result.server_state, result.outcome = ServerState.OVER, Outcome.NO_REPLY
                self.world.store.save_results([result], was=was)

    @rule(which=CLIENTS)
    def attach_again(self, which: int) -> None:
        old = self.clients[which]
        self.clients[which] = Client(old.key, old.host, world=self.world)

    @rule(seconds=st.sampled_from([1.0, 60.0, 90_000.0]))
    def wait(self, seconds: float) -> None:
        self.world.now += seconds

    @invariant()
    def no_report_is_lost(self) -> None:
        for name, succeeded in self.reported.items():
            outcome = self.world.result(name).outcome
            if succeeded:
                assert outcome is Outcome.SUCCESS, name
            else:
                assert outcome is not Outcome.INIT, name

    @invariant()
    def no_owner_computes_a_workunit_twice_at_a_time(self) -> None:
        for results in self._by_owner():
            in_progress = [r for r in results if r.server_state is ServerState.IN_PROGRESS]
            assert len(in_progress) <= 1

    @invariant()
    def retries_respect_the_retake_delay(self) -> None:
        for results in self._by_owner():
            for before, after in pairwise(sorted(results, key=lambda result: result.sent)):
                late = before.outcome is Outcome.SUCCESS and before.received >= after.sent
                assert late or before.outcome in LOST_OUTCOMES
                lost = before.received or before.deadline
                assert late or after.sent >= lost + self.world.settings.retake_delay

    def _by_owner(self) -> list[list[Result]]:
        """Return the sent results, grouped by workunit and owner."""
        found: dict[tuple[int, int], list[Result]] = {}
        every = self.world.store.results_of(range(1, self.world.numbers + 1))
        for result in (result for results in every.values() for result in results):
            if result.host:
                found.setdefault((result.workunit, result.owner), []).append(result)
        return list(found.values())

    def _talk(self, client: Client, request: SchedulerRequest, heard: bool) -> SchedulerReply:
        reply = client.send(request)
        self.old.append((client, request))
        self._note(client, request, reply)
        return client.learn(reply) if heard else reply

    def _note(self, client: Client, request: SchedulerRequest, reply: SchedulerReply) -> None:
        for job in reply.results:
            host = self.world.result(job.name).host
            assert host == (reply.hostid or request.hostid)
            assert self.recipients.setdefault(job.name, host) == host
        for report in request.results:
            result = self.world.result(report.name)
            if report.name in reply.acks and result.outcome is not Outcome.INIT:
                succeeded = self.reported.get(report.name, False)
                self.reported[report.name] = succeeded or result.outcome is Outcome.SUCCESS


def _expected(before: Result, proven: bool) -> Outcome:
    if before.server_state is ServerState.IN_PROGRESS:
        return Outcome.SUCCESS if proven else Outcome.CLIENT_ERROR
    late = before.outcome in (Outcome.NO_REPLY, Outcome.CLIENT_DETACHED)
    return Outcome.SUCCESS if late and proven else before.outcome


TestHistories = Histories.TestCase
TestHistories.settings = settings(max_examples=40, stateful_step_count=30, deadline=None)
