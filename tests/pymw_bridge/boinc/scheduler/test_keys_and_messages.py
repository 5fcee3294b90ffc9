"""Tests for the parts of a scheduler reply other than work: project details, keys and messages."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.protocol.request import GpuRequest
from tests.pymw_bridge.boinc.fake_client import success_report
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.sqlite_project import KEY_TEXT, Client, SqliteProject


def test_the_first_reply_has_the_project_details_and_signing_key(ada: Client) -> None:
    reply = ada.call()
    assert (reply.project_name, reply.user_name) == ("A project", "ada")
    assert reply.code_sign_key.strip() == KEY_TEXT.strip()
    assert (reply.request_delay, reply.next_rpc_delay) == (2.0, 30.0)
    assert reply.send_full_workload
    assert reply.scheduler_version >= 507
    assert reply.master_url == ""  # a different URL would redirect newer clients


def test_a_client_that_has_the_key_does_not_get_it_again(ada: Client) -> None:
    ada.call()
    assert ada.call().code_sign_key == ""


def test_a_new_signing_key_is_sent_with_the_old_keys_signature(
    world: SqliteProject, ada: Client
) -> None:
    ada.call()
    world.configure(public_key="1024\nnew\n.", key_signatures={KEY_TEXT + "\n": "5167\n."})
    reply = ada.call()
    assert reply.code_sign_key.strip() == "1024\nnew\n."
    assert reply.code_sign_key_signature.strip() == "5167\n."


def test_a_new_signing_key_without_a_signature_is_not_sent(
    world: SqliteProject, ada: Client
) -> None:
    ada.call()
    world.configure(public_key="1024\nnew\n.")
    reply = ada.call()
    assert (reply.code_sign_key, reply.messages[0].notice) == ("", True)
    assert "attach again" in reply.messages[0].text


@pytest.mark.parametrize("key", ["", "0" * 32, "x" * 255, "' OR 1=1 --", "é☃"])
def test_an_invalid_account_key_gets_only_a_message(
    world: SqliteProject, ada: Client, key: str
) -> None:
    reply = ada.send(
        ada.request(authenticator=key, results=(success_report("some_0"),), cpu_req_secs=9)
    )
    assert (reply.messages[0].notice, reply.request_delay) == (True, 240.0)
    assert "account key" in reply.messages[0].text
    assert (reply.userid, reply.hostid, reply.acks) == (0, 0, ())
    assert world.store.counts()["hosts"] == 0


def test_a_revoked_key_is_refused(world: SqliteProject, ada: Client) -> None:
    ada.call()
    device = world.store.device(ada.key)
    assert device is not None
    world.store.revoke_device(device.id)
    assert "account key" in ada.call().messages[0].text


def test_an_unapproved_volunteer_can_attach_but_gets_no_work(world: SqliteProject) -> None:
    world.submit()
    stranger = world.volunteer("eve", admitted=False)
    reply = stranger.call(cpu_req_secs=100)
    assert (reply.hostid > 0, reply.results) == (True, ())
    assert (reply.messages[0].notice, reply.next_rpc_delay) == (True, 240.0)
    assert "until an instructor approves" in reply.messages[0].text


@pytest.mark.parametrize("version", [(5, 10, 45), (6, 12, 34), (7, 0, 65)])
def test_an_outdated_client_gets_no_work_and_is_asked_to_upgrade(
    world: SqliteProject, ada: Client, version: tuple[int, int, int]
) -> None:
    world.submit()
    reply = ada.call(cpu_req_secs=100, client_version=version)
    assert (reply.results, reply.next_rpc_delay) == ((), 240.0)
    assert "too old" in reply.messages[0].text
    assert "version 7.2" in reply.messages[0].text
    assert ada.call(cpu_req_secs=100, client_version=(7, 2, 0)).results


def test_a_gpu_work_request_is_declined_with_no_apps_for(world: SqliteProject, ada: Client) -> None:
    world.submit()
    gpus = (GpuRequest("NVIDIA", 3600.0), GpuRequest("intel_gpu"))
    reply = ada.call(gpus=gpus)
    assert reply.no_apps_for == ("NVIDIA", "intel_gpu")
    assert "not for GPUs" in reply.messages[0].text
    reply = ada.call(gpus=(GpuRequest("NVIDIA"),), cpu_req_secs=1.0)
    assert (reply.no_apps_for, reply.messages, len(reply.results)) == (("NVIDIA",), (), 1)


def test_trickles_are_acknowledged(ada: Client) -> None:
    ada.call()
    body = write_request(ada.request()).replace(
        b"</scheduler_request>",
        b"<msg_from_host><result_name>r</result_name><time>1</time><variety>x</variety>text"
        b"</msg_from_host></scheduler_request>",
    )
    assert read_reply(ada.post(body)).message_ack
