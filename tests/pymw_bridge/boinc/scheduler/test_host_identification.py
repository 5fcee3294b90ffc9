"""Tests for identifying the calling host: new, known, copied, merged and reattached hosts."""

from __future__ import annotations

from dataclasses import replace

import pytest

from pymw_bridge.boinc.protocol.request import HostInfo, SchedulerRequest
from pymw_bridge.boinc.rows import Device, Host
from pymw_bridge.boinc.scheduler.host_identification import Claim, check_claim
from pymw_bridge.boinc.states import Outcome, ServerState
from tests.pymw_bridge.boinc.fake_client import PC
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject


def test_a_new_host_gets_an_id_and_keeps_it(ada: Client) -> None:
    first = ada.call()
    second = ada.call()
    assert first.hostid > 0
    assert second.hostid == 0  # a client resets its state when it is sent a host ID


def test_the_host_record_stores_the_clients_details(world: SqliteProject, ada: Client) -> None:
    ada.call()
    world.now += 100
    ada.call(host=PC, rpc_seqno=1)
    host = world.store.host(ada.hostid)
    assert host is not None
    assert (host.domain_name, host.cpu_model, host.ncpus) == ("pc", "a processor", 4)
    assert (host.memory, host.disk_free, host.ip) == (16e9, 1e11, "192.0.2.1")
    assert (host.client_version, host.platform) == ("7.20.5", "x86_64-pc-linux-gnu")
    assert (host.last_rpc, host.rpc_seqno) == (world.now, 1)


def test_the_cpid_is_not_stored_verbatim(world: SqliteProject, ada: Client) -> None:
    ada.call()
    host = world.store.host(ada.hostid)
    assert host is not None
    assert host.cpid not in ("", PC.host_cpid)


def test_a_repeated_request_is_not_mistaken_for_a_copied_client(ada: Client) -> None:
    ada.call()
    request = ada.request(rpc_seqno=5)
    assert [ada.send(request).hostid for _ in range(3)] == [0, 0, 0]


def test_a_copied_client_state_becomes_a_separate_host(ada: Client) -> None:
    ada.call()
    number = ada.hostid
    ada.send(ada.request(rpc_seqno=7))
    assert ada.send(ada.request(rpc_seqno=6)).hostid not in (0, number)


def test_another_owners_host_id_is_not_accepted(ada: Client, bob: Client) -> None:
    ada.call()
    bob.hostid = ada.hostid
    assert bob.call().hostid not in (0, ada.hostid)


def test_an_unknown_host_id_is_replaced(ada: Client) -> None:
    ada.hostid = 4711
    assert ada.call().hostid not in (0, 4711)


@pytest.mark.parametrize(
    "changes",
    [{"domain_name": "renamed"}, {"host_cpid": "d" * 32}],
    ids=["by its cpid", "by the machine it is"],
)
def test_a_host_that_attaches_again_is_found_again(
    world: SqliteProject, ada: Client, changes: dict[str, object]
) -> None:
    number = _register(ada)
    again = Client(ada.key, _changed(changes), world=world)
    assert again.call().hostid == number


@pytest.mark.parametrize(
    "changes",
    [
        {"domain_name": "other", "host_cpid": "d" * 32},
        {"p_model": "another processor"},
        {"p_ncpus": 8, "m_nbytes": 8e9},
    ],
)
def test_another_machine_of_the_same_owner_is_another_host(
    world: SqliteProject, ada: Client, changes: dict[str, object]
) -> None:
    number = _register(ada)
    other = Client(ada.key, _changed(changes), world=world)
    assert other.call().hostid not in (0, number)


def test_several_clients_of_one_machine_are_several_hosts(
    world: SqliteProject, ada: Client
) -> None:
    number = _register(ada)
    other = Client(ada.key, ada.host, world=world)
    assert other.call(allow_multiple_clients=True).hostid not in (0, number)


def test_a_merged_host_gets_the_id_of_its_merge_target(world: SqliteProject, ada: Client) -> None:
    ada.call()
    other = Client(ada.key, _changed({"domain_name": "old", "host_cpid": "d" * 32}), world=world)
    old = other.call().hostid
    host = world.store.host(old)
    assert host is not None
    host.merged_into = ada.hostid
    world.store.save_host(host)
    assert other.call().hostid == ada.hostid


def test_hosts_merged_in_a_circle_do_not_hang_the_server(world: SqliteProject, ada: Client) -> None:
    ada.call()
    host = world.store.host(ada.hostid)
    assert host is not None
    host.merged_into = host.id
    world.store.save_host(host)
    assert ada.call().hostid > 0


def test_reattaching_marks_the_hosts_results_as_detached(world: SqliteProject, ada: Client) -> None:
    world.submit(2)
    _register(ada)
    jobs = ada.fetch()
    again = Client(ada.key, ada.host, world=world)
    again.call()
    assert {world.result(name).outcome for name in jobs} == {Outcome.CLIENT_DETACHED}


def test_a_host_without_an_id_but_with_jobs_is_not_detached(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(2)
    _register(ada)
    jobs = ada.fetch()
    again = Client(ada.key, ada.host, jobs=jobs, world=world)
    again.call()
    assert {world.result(name).server_state for name in jobs} == {ServerState.IN_PROGRESS}


def test_when_the_first_reply_is_lost_host_and_jobs_are_found_again(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(3)
    request = ada.request(cpu_req_secs=100)
    first, second, third = (ada.send(request) for _ in range(3))
    assert first.hostid == second.hostid == third.hostid > 0
    names = [{job.name for job in reply.results} for reply in (first, second, third)]
    assert names[0] == names[1] == names[2] != set()


def test_owner_and_sequence_number_decide_whether_a_host_id_is_genuine() -> None:
    device = Device(1, 7, "ada", "ada@example.com", True)
    host = Host(3, 7, 1, rpc_seqno=10)

    def claim(owner: int = 7, seqno: int = 10, linked: bool = False) -> Claim:
        host.owner = owner
        request = SchedulerRequest("key", hostid=3, rpc_seqno=seqno)
        return check_claim(host, device, request, linked=linked)

    assert claim() is Claim.GENUINE
    assert claim(seqno=11) is Claim.GENUINE
    assert claim(seqno=9) is Claim.COPIED
    assert claim(seqno=9, linked=True) is Claim.GENUINE
    assert claim(owner=8) is Claim.NONE


def _register(client: Client) -> int:
    """Register the client, make a second RPC with its new host ID, and return that ID."""
    client.call()
    client.world.now += 60
    client.call()
    return client.hostid


def _changed(changes: dict[str, object]) -> HostInfo:
    return replace(PC, **changes)


@pytest.mark.parametrize(("admitted", "most"), [(False, 50), (True, 2000)])
def test_new_hosts_per_owner_and_day_are_limited(
    world: SqliteProject, admitted: bool, most: int
) -> None:
    eve = world.volunteer("eve", admitted=admitted)
    first = eve.call(allow_multiple_clients=True).hostid
    (host,) = world.store.hosts([first]).values()
    for _ in range(most - 1):
        world.store.add_host(host)
    stranger = replace(eve, hostid=0)
    reply = stranger.call(allow_multiple_clients=True)
    assert (reply.hostid, reply.results) == (0, ())
    assert "Too many new computers" in reply.messages[0].text
    assert eve.call().messages != reply.messages, "hosts that are known go on"
    world.now += 86_401
    assert stranger.call(allow_multiple_clients=True).hostid > first
