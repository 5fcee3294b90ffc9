"""Tests for the work in a scheduler reply: app versions, files, and their URLs and tokens."""

from __future__ import annotations

from collections import Counter

from pymw_bridge.boinc.scheduler.quota import Refusal
from pymw_bridge.boinc.scheduler.reply_builder import output_name
from pymw_bridge.boinc.transfer.tokens import download_token, upload_token
from tests.pymw_bridge.boinc.sqlite_project import IMAGE, SETTINGS, Client, SqliteProject, task_file


def test_a_reply_describes_everything_that_a_result_needs(
    world: SqliteProject, ada: Client
) -> None:
    (unit,) = world.submit(seconds_estimate=50.0, seconds_bound=5000.0, max_output=777)
    reply = ada.call(cpu_req_secs=1)
    (result,), (workunit,), (version,) = reply.results, reply.workunits, reply.app_versions
    assert (result.wu_name, workunit.name) == (unit.name, unit.name)
    assert (workunit.rsc_fpops_est, workunit.rsc_fpops_bound) == (50e9, 5000e9)
    assert (version.flops, version.api_version) == (1e9, "7.20.0")
    assert result.report_immediately
    files = {file.name: file for file in reply.files}
    named = {ref.file_name for ref in (*version.file_refs, *workunit.file_refs)}
    assert named == set(files)
    (output,) = reply.outputs
    assert (output.name, output.max_nbytes) == (f"{result.name}_0", 777)
    assert [ref.file_name for ref in result.file_refs] == [output.name]


def test_only_private_and_upload_urls_carry_tokens(world: SqliteProject, ada: Client) -> None:
    world.submit()
    reply = ada.call(cpu_req_secs=1)
    (name,) = (result.name for result in reply.results)
    files = {file.name: file for file in reply.files}
    private = task_file(1).name
    base, secret = SETTINGS.master_url, SETTINGS.secret
    token = download_token(secret, name)
    assert files[private].urls == (f"{base}download/{name}/{token}/{private}",)
    assert files[IMAGE.name].urls == (f"{base}download/{IMAGE.name}",)
    token = upload_token(secret, name)
    assert reply.outputs[0].upload_urls == (f"{base}file_upload_handler/{name}/{token}",)


def test_executables_are_signed_and_images_are_sticky(world: SqliteProject, ada: Client) -> None:
    world.submit()
    reply = ada.call(cpu_req_secs=1)
    files = {file.name: file for file in reply.files}
    program = files[reply.app_versions[0].file_refs[0].file_name]
    assert (program.executable, program.signature.strip()) == (True, "12ab\n.")
    assert files[IMAGE.name].sticky
    assert not files[task_file(1).name].sticky


def test_a_file_that_several_workunits_need_is_described_once(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(3, files=(task_file(9), IMAGE))
    reply = ada.call(cpu_req_secs=1e6)
    names = Counter(file.name for file in reply.files)
    assert set(names.values()) == {1}
    (private,) = (file for file in reply.files if file.name == task_file(9).name)
    assert len(private.urls) == 3  # downloadable while any of the three results is active


def test_an_empty_queue_produces_a_message(ada: Client) -> None:
    reply = ada.call(cpu_req_secs=100)
    assert [message.text for message in reply.messages] == [Refusal.QUEUE_EMPTY.value]
    assert not reply.messages[0].notice


def test_the_output_of_a_result_is_named_after_it() -> None:
    assert output_name("ctf_1_0") == "ctf_1_0_0"
