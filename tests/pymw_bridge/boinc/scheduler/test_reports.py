"""Tests for processing client reports: results, progress, aborts and resending lost results.

A report is stored once and always acknowledged. It counts as a success only if its output was
uploaded.
"""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.protocol.request import InProgress, ReportedFile
from pymw_bridge.boinc.rows import EXIT_OUT_OF_MEMORY, Result, Workunit
from pymw_bridge.boinc.scheduler import handle
from pymw_bridge.boinc.states import (
    ClientState,
    ErrorMask,
    Outcome,
    ServerState,
    ValidateState,
)
from pymw_bridge.boinc.validation.transitioner import transition
from tests.pymw_bridge.boinc.fake_client import OUTPUT, md5, success_report
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject


@pytest.fixture
def job(world: SqliteProject, ada: Client) -> str:
    """The name of a result that ada's host is computing."""
    world.submit()
    (name,) = ada.fetch()
    world.now += 60
    return name


def test_an_uploaded_result_is_a_success(world: SqliteProject, ada: Client, job: str) -> None:
    world.upload(job)
    assert ada.report(job).acks == (job,)
    result = world.result(job)
    assert (result.server_state, result.outcome) == (ServerState.OVER, Outcome.SUCCESS)
    assert (result.output_md5, result.output_nbytes) == (md5(OUTPUT), len(OUTPUT))
    assert (result.received, result.elapsed, result.cpu_time) == (world.now, 12.0, 10.0)
    assert result.progress == 1.0


def test_a_report_makes_the_workunit_due_for_the_transitioner(
    world: SqliteProject, ada: Client, job: str
) -> None:
    world.upload(job)
    ada.report(job)
    assert [unit.id for unit in _due(world)] == [world.result(job).workunit]


@pytest.mark.parametrize(
    "report",
    [
        {"state": ClientState.COMPUTE_ERROR},  # clients report a missing output with exit status 0
        {"exit_status": 1},
        {"state": ClientState.UPLOAD_FAILED},
        {"files": ()},
        {"files": (ReportedFile("another_0", len(OUTPUT), md5(OUTPUT)),)},
    ],
)
def test_anything_but_a_complete_success_is_an_error(
    world: SqliteProject, ada: Client, job: str, report: dict[str, object]
) -> None:
    world.upload(job)
    assert ada.report(job, **report).acks == (job,)
    result = world.result(job)
    assert (result.outcome, result.validate_state) == (Outcome.CLIENT_ERROR, ValidateState.INVALID)


@pytest.mark.parametrize("uploaded", [None, b"something else here", b"short"])
def test_an_output_that_did_not_arrive_as_reported_is_an_error(
    world: SqliteProject, ada: Client, job: str, uploaded: bytes | None
) -> None:
    if uploaded is not None:
        world.upload(job, uploaded)
    assert ada.report(job).acks == (job,)
    assert world.result(job).outcome is Outcome.CLIENT_ERROR
    assert "output file is missing" in world.result(job).problem


def test_an_error_counts_against_the_host_but_an_abort_does_not(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(4)
    first, second, third, fourth = ada.fetch()
    ada.report(first, state=ClientState.COMPUTE_ERROR, exit_status=1)
    ada.report(second, state=ClientState.ABORTED, exit_status=203)
    ada.report(third, state=ClientState.ABORTED, exit_status=202)
    ada.report(fourth, state=ClientState.FILES_UPLOADING)  # observed with a real client
    host = world.store.host(ada.hostid)
    assert host is not None
    assert (host.errors, host.max_jobs_per_day) == (1, world.settings.daily_quota - 1)


def test_a_success_updates_the_hosts_average_run_time(
    world: SqliteProject, ada: Client, job: str
) -> None:
    ada.compute(job)
    host = world.store.host(ada.hostid)
    assert host is not None
    assert host.elapsed == 12.0


def test_impossible_run_times_are_clamped(world: SqliteProject, ada: Client, job: str) -> None:
    world.upload(job)
    ada.report(job, elapsed=1e9, cpu_time=1e12)
    assert (world.result(job).elapsed, world.result(job).cpu_time) == (60.0, 240.0)


def test_only_the_end_of_long_stderr_is_kept(world: SqliteProject, ada: Client, job: str) -> None:
    ada.report(job, exit_status=1, stderr="x" * 31_000 + "the reason")
    assert world.result(job).stderr.endswith("the reason")
    assert len(world.result(job).stderr) == 16_000


class CountingOutputs:
    """An upload folder stub that accepts every output and records each (expensive) read."""

    def __init__(self) -> None:
        self.read: list[str] = []

    def has_output(self, result_name: str, nbytes: int, md5: str) -> bool:
        self.read.append(result_name)
        return True


@pytest.mark.parametrize(("key", "reads"), [(None, 1), ("0" * 40, 0)], ids=["own", "no"])
def test_an_output_is_read_once_and_only_with_a_valid_account_key(
    world: SqliteProject, ada: Client, job: str, key: str | None, reads: int
) -> None:
    request = ada.request(results=(success_report(job),) * 50, authenticator=key or ada.key)
    outputs = CountingOutputs()
    body = write_request(request)
    handle(world.store, world.settings, body, now=world.now, ip="192.0.2.1", outputs=outputs)
    assert len(outputs.read) == reads


def test_unknown_names_are_acknowledged(ada: Client) -> None:
    ada.call()
    assert ada.call(results=(success_report("nobody_knows_0"),)).acks == ("nobody_knows_0",)


def test_a_report_of_another_hosts_result_is_acknowledged_and_changes_nothing(
    world: SqliteProject, ada: Client, bob: Client, job: str
) -> None:
    world.upload(job)
    assert bob.call(results=(success_report(job),)).acks == (job,)
    assert world.result(job).server_state is ServerState.IN_PROGRESS


def test_a_report_of_an_unsent_result_changes_nothing(world: SqliteProject, ada: Client) -> None:
    (unit,) = world.submit()
    name = f"{unit.name}_0"
    ada.call()
    assert ada.call(results=(success_report(name),)).acks == (name,)
    assert world.result(name).server_state is ServerState.UNSENT


def test_a_duplicate_report_counts_once(world: SqliteProject, ada: Client, job: str) -> None:
    world.upload(job)
    assert ada.report(job).acks == (job,)
    before = world.result(job)
    world.now += 5
    again = ada.call(
        results=(success_report(job, exit_status=1), success_report(job, exit_status=1))
    )
    assert again.acks == (job,)
    assert world.result(job) == before


def test_a_success_after_the_deadline_is_still_a_success(
    world: SqliteProject, ada: Client, job: str
) -> None:
    _end(world, world.result(job), Outcome.NO_REPLY)
    ada.compute(job)
    assert world.result(job).outcome is Outcome.SUCCESS


def test_an_error_after_the_deadline_changes_nothing(
    world: SqliteProject, ada: Client, job: str
) -> None:
    _end(world, world.result(job), Outcome.NO_REPLY)
    before = world.result(job)
    assert ada.report(job, exit_status=1).acks == (job,)
    assert world.result(job) == before


def test_a_report_from_a_distrusted_host_is_still_recorded(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    (name,) = ada.fetch()
    world.store.distrust_host(ada.hostid, reason="it lied")
    assert ada.compute(name).acks == (name,)
    assert world.result(name).outcome is Outcome.SUCCESS


# Progress.


def test_progress_is_derived_from_time_remaining_and_never_decreases(
    world: SqliteProject, ada: Client, job: str
) -> None:
    """The job was estimated at 60 s and sent 60 s ago."""
    for remaining, progress in ((60.0, 0.0), (45.0, 0.25), (15.0, 0.75), (30.0, 0.75), (0, 0.99)):
        ada.call(in_progress=(InProgress(job, remaining),))
        assert world.result(job).progress == pytest.approx(progress)


def test_a_job_that_takes_longer_than_estimated_makes_progress_too(
    world: SqliteProject, ada: Client, job: str
) -> None:
    ada.call(in_progress=(InProgress(job, 540.0),))
    assert world.result(job).progress == pytest.approx(0.1)
    world.now += 240
    ada.call(in_progress=(InProgress(job, 300.0),))
    assert world.result(job).progress == pytest.approx(0.5)


def test_a_fast_hosts_progress_is_not_overestimated(
    world: SqliteProject, ada: Client, job: str
) -> None:
    world.now -= 50  # it was sent 10 s ago
    ada.call(in_progress=(InProgress(job, 10.0),))
    assert world.result(job).progress == pytest.approx(0.5)


def test_progress_for_another_hosts_result_is_ignored(
    world: SqliteProject, ada: Client, bob: Client, job: str
) -> None:
    bob.call(in_progress=(InProgress(job, 1.0),))
    assert world.result(job).progress == 0.0


# Aborting results on the client.


def test_an_unknown_result_on_the_client_is_aborted(ada: Client) -> None:
    ada.call()
    assert ada.call(other_results=("nobody_knows_0",)).aborts == ("nobody_knows_0",)


def test_a_cancelled_workunit_is_aborted(world: SqliteProject, ada: Client, job: str) -> None:
    _change(world, job, error_mask=ErrorMask.CANCELLED)
    assert ada.call().aborts == (job,)


def test_an_unneeded_result_is_aborted_only_if_not_started(
    world: SqliteProject, ada: Client, job: str
) -> None:
    _change(world, job, canonical=99)
    reply = ada.call()
    assert (reply.aborts, reply.aborts_if_not_started) == ((), (job,))


def test_a_result_that_timed_out_is_aborted_even_if_it_has_started(
    world: SqliteProject, ada: Client, job: str
) -> None:
    _end(world, world.result(job), Outcome.NO_REPLY)
    assert ada.call().aborts == (job,)


@pytest.mark.parametrize("canonical", [0, 99])
def test_an_overdue_result_is_aborted_without_waiting_for_the_transitioner(
    world: SqliteProject, ada: Client, job: str, canonical: int
) -> None:
    _change(world, job, canonical=canonical)
    world.now = world.result(job).deadline - 1
    assert ada.call().aborts == ()
    world.now += 1
    assert ada.call(other_results=(job,)).aborts == (job,)


def test_a_job_returned_for_lack_of_swap_is_explained_and_reissued(
    world: SqliteProject, ada: Client, job: str
) -> None:
    reply = ada.report(job, state=ClientState.COMPUTE_ERROR, exit_status=EXIT_OUT_OF_MEMORY)
    assert any("swap" in message.text for message in reply.messages)
    assert not ada.call().messages
    (workunit,) = _due(world)
    workunit.max_error_results = 0
    after = transition(workunit, [world.result(job)], now=world.now, settings=world.settings)
    assert not after.workunit.error_mask
    assert after.new


def test_a_job_in_progress_is_not_aborted(ada: Client, job: str) -> None:
    reply = ada.call()
    assert (reply.aborts, reply.aborts_if_not_started) == ((), ())


def test_a_distrusted_host_stops_computing(world: SqliteProject, ada: Client, job: str) -> None:
    world.store.distrust_host(ada.hostid, reason="it lied")
    assert ada.call().aborts == (job,)


def test_a_copied_client_is_told_to_abort_the_copied_jobs(
    world: SqliteProject, ada: Client, job: str
) -> None:
    copy = Client(ada.key, ada.host, hostid=ada.hostid, seqno=0, jobs=[job], world=world)
    ada.send(ada.request(rpc_seqno=5))
    assert copy.call().aborts == (job,)
    assert world.result(job).server_state is ServerState.IN_PROGRESS


def test_only_results_that_the_client_lists_are_aborted(
    world: SqliteProject, ada: Client, job: str
) -> None:
    _change(world, job, error_mask=ErrorMask.CANCELLED)
    reply = ada.call(other_results=(), results=())
    assert (reply.aborts, reply.aborts_if_not_started) == ((), ())


# Resending results that the client never received.


def test_a_lost_result_is_resent_unchanged(world: SqliteProject, ada: Client) -> None:
    world.submit(2)
    ada.call()
    lost = ada.send(ada.request(cpu_req_secs=1))
    world.now += 10
    again = ada.call(cpu_req_secs=1)
    assert again.results == lost.results  # the same names and deadlines
    assert again.workunits == lost.workunits
    assert again.files == lost.files


def test_a_lost_result_is_sent_again_without_being_asked_for(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    ada.call()
    (lost,) = ada.send(ada.request(cpu_req_secs=1)).results
    assert ada.call().results == (lost,)


def test_nothing_is_resent_to_a_client_that_declines_work(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    ada.call()
    ada.send(ada.request(cpu_req_secs=1))
    assert ada.call(dont_send_work=True).results == ()


def test_a_lost_result_that_is_no_longer_needed_is_not_resent(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    ada.call()
    (lost,) = ada.send(ada.request(cpu_req_secs=1)).results
    _change(world, lost.name, canonical=99)
    assert ada.call().results == ()
    assert world.result(lost.name).outcome is Outcome.DIDNT_NEED


def test_a_lost_result_is_not_sent_again_after_its_deadline(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(delay_bound=100.0)
    ada.call()
    ada.send(ada.request(cpu_req_secs=1))
    world.now += 100
    assert ada.call().results == ()


def _due(world: SqliteProject) -> list[Workunit]:
    return world.store.atomically(lambda: world.store.due(now=world.now, limit=10))


def _end(world: SqliteProject, result: Result, outcome: Outcome) -> None:
    was = {result.id: (int(result.server_state), int(result.outcome))}
    result.server_state, result.outcome = ServerState.OVER, outcome
    assert world.store.save_results([result], was=was) == {result.id}


def _change(world: SqliteProject, result_name: str, **fields: object) -> None:
    """Set fields on a result's workunit, as the master would."""
    unit = world.store.workunit(world.result(result_name).workunit)
    assert unit is not None
    for name, value in fields.items():
        setattr(unit, name, value)
    world.store.save_workunits([unit])


def test_a_result_uploaded_but_lost_by_its_client_is_computed_again(
    world: SqliteProject, ada: Client, job: str
) -> None:
    world.upload(job, b"played in 11 seconds")
    ada.jobs = []  # as after "Reset project"
    ada.call()
    assert ada.jobs == [job]
    world.upload(job, b"played in 12 seconds")
    ada.report(job, b"played in 12 seconds")
    assert world.result(job).outcome is Outcome.SUCCESS


def test_a_key_revoked_during_an_rpc_gets_no_acks_and_no_work(
    world: SqliteProject, ada: Client, job: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    world.submit()
    world.upload(job)
    device = world.store.device(ada.key)
    assert device is not None
    monkeypatch.setattr(
        world.uploads, "has_output", lambda *_: world.store.revoke_device(device.id)
    )
    reply = ada.call(results=(success_report(job),), other_results=(), cpu_req_secs=1e6)
    assert not reply.acks
    assert not reply.results


def test_outputs_are_read_only_for_reports_that_can_change_something(
    world: SqliteProject, ada: Client, bob: Client, job: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    read: list[str] = []
    holds = world.uploads.has_output
    monkeypatch.setattr(
        world.uploads, "has_output", lambda name, *about: read.append(name) or holds(name, *about)
    )
    world.upload(job)
    bob.report(job)
    ada.report(job)
    ada.report(job)
    assert read == [job]
